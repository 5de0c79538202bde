@rem Runs the script in bin that has this file's name, in WSL 2 or in Docker.
@rem Without CALL, which would expand percent signs and double the carets in the arguments.
@setlocal DisableDelayedExpansion
@"%~dp0hand-over.cmd" %~n0 %*
