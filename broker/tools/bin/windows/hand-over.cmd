@echo off
rem hand-over.cmd NAME [ARGUMENT...]: runs ./lab or a Kafka tool on Linux, through from-windows.
rem No shell reads the arguments on the way. They stand in no block, which a bracket would end.
setlocal EnableExtensions DisableDelayedExpansion
set NoDefaultCurrentDirectoryInExePath=1
if /i "%KRAFTLAB_WINDOWS%"=="wsl" goto wsl
if /i "%KRAFTLAB_WINDOWS%"=="docker" goto docker
if defined KRAFTLAB_WINDOWS goto bad_choice

rem wsl.exe is also there without a distribution, and that of Docker Desktop has no bash.
wsl.exe --exec bash -c true <nul >nul 2>&1
if not "%errorlevel%"=="0" goto docker

:wsl
wsl.exe --cd "%~dp0." --exec bash ./from-windows --wsl "%cd%\." %*
exit /b %errorlevel%

:docker
docker.exe info <nul >nul 2>&1
if not "%errorlevel%"=="0" goto neither
rem This file is four folders below the checkout, among the sources and in build\kafka.
for %%f in ("%~dp0..\..\..\..") do set "checkout=%%~ff"
if not exist "%checkout%\compose\workbench.yml" goto no_checkout
rem The container stays, and with it the broker of "lab up". It starts no broker by itself.
set "WORKBENCH_COMMAND=--version"
docker.exe compose -f "%checkout%\compose\workbench.yml" exec -T workbench true <nul >nul 2>&1
if "%errorlevel%"=="0" goto in_container
docker.exe compose -f "%checkout%\compose\workbench.yml" up -d workbench <nul 1>&2
if not "%errorlevel%"=="0" exit /b 1

:in_container
rem timeout.exe fails if its input is no console.
set "terminal="
"%SystemRoot%\System32\timeout.exe" /t 0 >nul 2>&1
if not "%errorlevel%"=="0" set "terminal=-T"
docker.exe compose -f "%checkout%\compose\workbench.yml" exec %terminal% workbench bash /kraftlab/broker/tools/bin/windows/from-windows --docker "%checkout%\." "%cd%\." %*
exit /b %errorlevel%

:neither
echo kraftlab runs on Linux, and neither WSL 2 nor Docker answers here.>&2
echo Run "wsl --install", or start Docker Desktop. Then run this command again.>&2
exit /b 1

:no_checkout
echo With Docker, this file works only inside a clone of kraftlab. Use that, or run "wsl --install".>&2
exit /b 1

:bad_choice
echo Set KRAFTLAB_WINDOWS to wsl or docker, or to nothing.>&2
exit /b 1
