"""The builder of ./lab on a small project of its own, with the real CMake, ninja and compiler."""

import json
import os
import re
import shutil
import subprocess
import time

import pytest

from support import nodes
from support.folders import BUILD, ROOT

FILES = [f"broker/core/part_{number}.cc" for number in range(12)]


class Project:
    def __init__(self, root):
        self.root = root
        for name in ("lab", "CMakePresets.json"):
            shutil.copy(ROOT / name, root)
        for folder in ("labs/cli", "labs/packaging", "labs/runtime"):
            shutil.copytree(ROOT / folder, root / folder, ignore=shutil.ignore_patterns("*.cc"))
        for name in ("protocol", "tests", "broker/core"):
            (root / name).mkdir(parents=True)
        for name in FILES:
            self.edit(name)
        # Its options, its warnings, its rooms and the files that compile alone are the real ones.
        real = (ROOT / "CMakeLists.txt").read_text()
        head = real[: real.index("include(labs/packaging/dependencies")]
        rooms = "include(labs/packaging/units.cmake)\nadd_subdirectory(broker/core)\n"
        (root / "CMakeLists.txt").write_text(head + rooms)
        (root / "broker/core/CMakeLists.txt").write_text("add_room(core)\n")

    def edit(self, name, text=""):
        time.sleep(0.02)  # longer than a tick of the file system's clock
        (self.root / name).write_text(f"// {time.time_ns()}\n{text}\n")

    def lab(self, *words):
        variables = {name: value for name, value in os.environ.items() if not name.startswith("KRAFTLAB_")}
        done = subprocess.run([self.root / "lab", *words], env=variables, text=True, capture_output=True, check=False)
        assert done.returncode == 0, done
        return done

    def build(self):
        """The sources that were compiled, and what the build complained of."""
        self.lab("_configure")
        said = self.lab("_build", "core").stderr
        return re.findall(r"Building CXX object \S*/(\w+)\.", (self.root / ".lab/build.log").read_text()), said


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_an_edited_file_compiles_alone_with_warnings_and_an_update_in_its_unit(project):
    unit, unused = "core", "void work() { int unused = 0; }"
    project.edit(FILES[0], unused)
    assert project.build() == ([unit], "")
    project.edit(FILES[1])
    assert sorted(project.build()[0]) == [unit, "part_1"]
    project.edit(FILES[1], unused)
    compiled, said = project.build()
    assert compiled == ["part_1"] and "unused variable" in said
    for name in FILES:
        project.edit(name)
    assert sorted(project.build()[0]) == [unit, "part_1"]


def test_a_file_with_the_name_of_its_target_compiles_alone(project):
    project.edit("broker/core/core.cc")
    project.build()
    project.edit("broker/core/core.cc")
    assert sorted(project.build()[0]) == ["core", "core_unit"]


def test_a_build_keeps_its_preset_and_each_preset_has_its_compiler(project):
    def command_after(*words):
        project.lab(*words)
        return json.loads((project.root / "build/compile_commands.json").read_text())[0]["command"]

    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write("add_custom_target(distribution)\nadd_custom_target(kraftlab)\n")
    earlier = ["cmake", "-G", "Ninja", "-B", "build", "-DCMAKE_CXX_FLAGS=-DMINE", "-DCMAKE_BUILD_TYPE=Release"]
    subprocess.run(earlier, cwd=project.root, check=True)
    quick = command_after("build")
    assert "clang++" in quick and "-DMINE" in quick
    release = command_after("build", "--release")
    assert "clang++" not in release and "-DMINE" in release
    assert command_after("build") == release
    assert command_after("build", "--quick") == quick


def test_the_quick_build_has_the_library_of_the_gcc_on_the_path(project):
    """Clang finds the newest GCC below /usr/lib by itself, which need not be that one."""
    own = subprocess.check_output(["g++", "-print-libgcc-file-name"], text=True)
    project.edit(FILES[0], "#include <version>\nstatic_assert(__clang_major__ >= 22 && _GLIBCXX_RELEASE >= 16);")
    project.build()
    command = json.loads((project.root / "build/compile_commands.json").read_text())[0]["command"]
    assert f"--gcc-install-dir={os.path.realpath(os.path.dirname(own))} " in command


def test_cmake_alone_refuses_an_old_library(project):
    (project.root / "old").mkdir()
    (project.root / "old/version").write_text("#define _GLIBCXX_RELEASE 14\n")
    variables = os.environ | {"CXX": f"g++ -I{project.root}/old"}
    done = subprocess.run(["cmake", "-B", "build"], cwd=project.root, env=variables, text=True, capture_output=True)
    assert done.returncode == 1 and "uses the library of GCC 14" in done.stderr, done.stderr


@pytest.mark.parametrize(
    "cores, gigabytes, is_merged", [(2, 32, False), (3, 32, False), (4, 32, True), (8, 32, True), (8, 6, False)]
)
def test_up_builds_the_first_two_stages_together_if_four_jobs_fit(project, cores, gigabytes, is_merged):
    """Each target copies a stand-in to its program. The stand-in prints its command, and which programs exist."""
    stand_in = project.root / "stand-in"
    stand_in.write_text('#!/bin/sh\ncd "${0%/*}" && echo "$1:" kraftlab*\n')
    stand_in.chmod(0o755)
    programs = {"kraftlab-first": "kraftlab-first", "first-lab": "kraftlab-first-lab", "kraftlab": "kraftlab"}
    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write("add_custom_target(first-message)\nadd_custom_target(distribution)\n")
        file.writelines(f'add_custom_target({one} cp "{stand_in}" ./{program})\n' for one, program in programs.items())
    with open(project.root / "labs/cli/build.sh", "a") as file:
        file.write(f"nproc() {{ echo {cores}; }}\nmemory_for_building() {{ echo {gigabytes}000000; }}\n")
    said = project.lab("up", "--port", str(nodes.free_block(2))).stdout
    assert re.findall(r"(?m)^_.*", said) == [
        "_up: kraftlab-first" + (" kraftlab-first-lab" if is_merged else ""),
        "_show-console: kraftlab-first kraftlab-first-lab",
        "_show-console: kraftlab kraftlab-first kraftlab-first-lab",
    ]


def test_plain_cmake_makes_the_quick_build_and_lab_continues_it(project):
    said = subprocess.check_output("cmake -B build && cmake --build build", shell=True, cwd=project.root, text=True)
    assert re.findall(r"Building CXX object \S*/(\w+)\.", said) == ["core"]
    assert project.build() == ([], "")
    project.edit(FILES[1])
    assert sorted(project.build()[0]) == ["core", "part_1"]


def test_a_build_follows_sources_that_have_moved(tmp_path):
    (tmp_path / "old").mkdir()
    project = Project(tmp_path / "old")
    project.build()
    project.root = project.root.rename(tmp_path / "new")
    project.lab("_configure")
    assert str(tmp_path / "old") not in (project.root / "build/compile_commands.json").read_text()


def test_a_build_looks_for_boost_again_if_its_library_is_gone(project):
    old, new = project.root / "old.a", project.root / "new.a"
    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write("find_file(BOOST_URL_LIBRARY NAMES old.a new.a PATHS ${CMAKE_SOURCE_DIR})\n")
    old.touch()
    project.lab("_configure")
    old.rename(new)
    project.lab("_configure")
    assert f"BOOST_URL_LIBRARY:FILEPATH={new}\n" in (project.root / "build/CMakeCache.txt").read_text()


def test_make_finds_a_chain_of_precompiled_headers_from_a_subfolder(project):
    (project.root / "first.h").write_text("constexpr int first = 1;\n")
    (project.root / "second.h").write_text("constexpr int second = first + 1;\n")
    (project.root / FILES[0]).write_text("static_assert(second == 2);\n")
    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write(f"""find_package(fmt)
            include("{ROOT}/labs/packaging/precompiled_headers.cmake")
            add_precompiled_header(first first.h)
            add_precompiled_header(second second.h)
            use_precompiled_header(second first)
            use_precompiled_header(core second)""")
    assert subprocess.run("cmake -B build && cmake --build build", shell=True, cwd=project.root).returncode == 0


def test_another_checkout_takes_the_precompiled_headers_from_the_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("CCACHE_DIR", str(tmp_path / "cache"))
    for name in ("one", "other"):
        (tmp_path / name).mkdir()
        project = Project(tmp_path / name)
        (project.root / "library.h").write_text("#pragma once\nconstexpr auto file = __FILE__;\n")
        (project.root / "first.h").write_text("#include <library.h>\n")
        (project.root / "second.h").write_text("#include <library.h>\n")
        project.edit(FILES[0], "#include <library.h>\nstatic_assert(file[0] == 'l');")
        with open(project.root / "CMakeLists.txt", "a") as file:
            file.write("""find_package(fmt)
                include(labs/packaging/precompiled_headers.cmake)
                add_precompiled_header(first first.h)
                add_precompiled_header(second second.h)
                use_precompiled_header(second first)
                use_precompiled_header(core second)""")
        assert project.build() == (["first", "second", "core"], "")
    assert "direct_cache_hit\t2\n" in subprocess.check_output(["ccache", "--print-stats"], text=True)
    assert project.build() == ([], "")
    project.edit("library.h", '#pragma once\nconstexpr auto file = "l";')
    assert project.build() == (["first", "second", "core"], "")


@pytest.fixture
def library(project):
    """A system's header that the project precompiles."""
    (project.root / "library.h").write_text("constexpr int version = 9;\n")
    (project.root / "first.h").write_text('#include "library.h"\n')
    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write(f"""find_package(fmt)
            include("{ROOT}/labs/packaging/precompiled_headers.cmake")
            add_precompiled_header(first first.h)
            use_precompiled_header(core first)""")
    return project.root / "library.h"


def test_the_build_survives_an_upgrade_of_a_header_that_was_precompiled(project, library):
    project.build()
    library.write_text("constexpr int version = 10;\n")
    os.utime(library, (1e9, 1e9))  # as dpkg does
    project.edit(FILES[0], "static_assert(version == 10);")
    assert "first" in project.build()[0]


def test_the_build_survives_an_upgrade_while_the_header_is_precompiled(project, library, monkeypatch):
    """The upgrade comes after the compiler has read the header, and before ccache has."""
    upgrade = project.root / "upgrade"
    upgrade.write_text(f"""#!/bin/sh
        "$@" || exit
        case "$*" in *-xc++-header*) ;; *) exit ;; esac
        echo 'constexpr int version = 10;' >{library}
        touch -d @1000000000 {library}
        """)
    upgrade.chmod(0o755)
    monkeypatch.setenv("CCACHE_DIR", str(project.root / "cache"))
    monkeypatch.setenv("CCACHE_PREFIX", str(upgrade))
    project.edit(FILES[0], "static_assert(version == 10);")
    assert project.build()[0].count("first") == 2


def test_cmake_names_the_command_that_installs_every_missing_library(tmp_path):
    hidden = [f"-DCMAKE_FIND_ROOT_PATH={tmp_path}"]
    hidden += [f"-DCMAKE_FIND_ROOT_PATH_MODE_{kind}=ONLY" for kind in ("INCLUDE", "LIBRARY", "PACKAGE")]
    variables = os.environ | {"PKG_CONFIG_LIBDIR": str(tmp_path)}
    done = subprocess.run(["cmake", "-S", ROOT, "-B", tmp_path, *hidden], env=variables, text=True, capture_output=True)
    assert done.returncode == 1
    named = re.search(r"apt-get install (.*)", done.stderr)[1].split()
    needed = re.findall(r"(?m)^(\S+-dev) +(?:build|checkout)", (ROOT / "labs/packaging/packages.txt").read_text())
    assert [re.sub(r"1\.\d+-dev", "1.81-dev", name) for name in named] == needed


@pytest.mark.parametrize(
    "variable, value",
    [
        ("CMAKE_PREFIX_PATH", "{}"),
        ("CMAKE_INCLUDE_PATH", "{}/include"),
        ("CXXFLAGS", "-I{}/include"),
        ("CPPFLAGS", "-isystem {}/include"),
    ],
)
def test_the_compiler_gets_a_header_from_where_the_user_says(project, monkeypatch, variable, value):
    (project.root / "prefix/include").mkdir(parents=True)
    (project.root / "prefix/include/only_here.h").write_text("constexpr int only_here = 1;\n")
    project.edit(FILES[0], "#include <only_here.h>\nstatic_assert(only_here == 1);")
    lists, rooms = project.root / "CMakeLists.txt", "include(labs/packaging/units.cmake)"
    finding = """include(labs/packaging/dependencies.cmake)
        require_header(ONLY_HERE only_here.h only-here)
        if(missing_packages)
          message(FATAL_ERROR ${missing_packages})
        endif()
        """
    lists.write_text(lists.read_text().replace(rooms, finding + rooms))
    monkeypatch.setenv(variable, value.format(project.root / "prefix"))
    assert project.build() == (["core"], "")


def test_a_long_build_says_how_far_it_is_and_names_a_note(project):
    (project.root / "labs/cli/build_seconds.txt").write_text("300 slow_step\n")
    with open(project.root / "CMakeLists.txt", "a") as file:
        file.write("add_custom_command(OUTPUT slow_step COMMAND sleep 5)\nadd_custom_target(slow DEPENDS slow_step)\n")
    project.lab("_configure")
    said = project.lab("_build", "slow").stdout
    assert re.search(r"(?m)^\d % built, about 5 min left$", said), said
    assert (ROOT / re.search(r"read (notes/\S+\.md)", said)[1]).exists()


def test_the_estimate_follows_the_pace_of_the_machine(tmp_path):
    (tmp_path / "table").write_text("240 first\n240 second\n")
    (tmp_path / "plan").write_text("1\n[1/2] Building first.o\n[2/2] Building second.o\n")
    (tmp_path / "log").write_text("0\t9000\t0\tsecond.o\t0\n0\t540000\t0\tfirst.o\t0\n")
    command = ["awk", "-v", "jobs=1", "-v", "elapsed=540", "-f", ROOT / "labs/cli/build_progress.awk"]
    said = subprocess.check_output([*command, "table", "plan", "log"], cwd=tmp_path, text=True)
    assert said == "480 52 % built, about 8 min left\n"


def test_the_percentage_does_not_fall_when_the_estimate_rises(tmp_path):
    (tmp_path / "table").write_text("240 first\n240 second\n")
    (tmp_path / "plan").write_text("0\n[1/2] Building first.o\n[2/2] Building second.o\n")

    def said(elapsed, log):
        (tmp_path / "log").write_text(log)
        command = ["awk", "-v", "jobs=1", "-v", f"elapsed={elapsed}", "-f", ROOT / "labs/cli/build_progress.awk"]
        return subprocess.check_output([*command, "table", "plan", "log"], cwd=tmp_path, text=True)

    assert said(360, "") == "120 75 % built, about 2 min left\n"
    assert said(540, "0\t540000\t0\tfirst.o\t0\n") == "480 75 % built, about 8 min left\n"
    assert said(900, "0\t540000\t0\tfirst.o\t0\n") == "120 88 % built, about 2 min left\n"


def test_each_unit_of_the_table_is_one_of_the_build():
    commands = json.loads((BUILD / "compile_commands.json").read_text())
    rows = [line.split() for line in (ROOT / "labs/cli/build_seconds.txt").read_text().splitlines() if line[0] != "#"]
    assert [unit for _, unit in rows if not any(unit in one["command"] for one in commands)] == []


def test_script_program_broker_and_module_have_one_version():
    [version] = re.findall(r'__version__ = "(.*?)"', (ROOT / "labs/python/kraftlab/__init__.py").read_text())
    for program in (ROOT / "lab", BUILD / "kraftlab", BUILD / "kafka/libs/kafka-server"):
        assert f"kraftlab {version}" in subprocess.check_output([program, "--version"], text=True)
