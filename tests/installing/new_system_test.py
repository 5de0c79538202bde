"""The files of ./lab release in new Debian roots without a compiler, for a user who is not root.

KRAFTLAB_PACKAGES names their folder. Without it, they are packed from the programs that are built already.
`pytest -s` shows the times.
"""

import contextlib
import os
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path

import pytest

from support.debian_root import System, skip_without_debootstrap
from support.engine import Engine, Unavailable
from support.fixed_ports import fixed_ports
from support.folders import BUILD, ROOT
from support.grading import LABS
from support.security import Keys
from support.tokens import BEARER, VALIDATOR, Provider

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]

SOLUTION = ROOT / "labs/01_first_message/author/reference_console/run"
FIRST_STEPS = """
    for compiler in cc c++ gcc g++ clang cmake; do if command -v $compiler; then exit 1; fi; done
    mkdir kafka && cd kafka
    $kraftlab up | tee ../up.txt
    eval "$(grep '^  ' ../up.txt)"
    $kraftlab start 01
    cat /tmp/run >work/01-first-message/run
    $kraftlab grade 01
    $kraftlab down
"""
DRILL = """
    . venv/bin/activate && cd kafka
    kraftlab drill start porto
    eval "$(kraftlab env)"
    if kraftlab drill check; then exit 1; fi
    eval "$(kraftlab drill review --give-up --json | python -c 'import json, sys
[repair] = [section for section in json.load(sys.stdin)["sections"] if section["id"] == "repair"]
print(*repair["commands"], sep=";")')"
    timeout 120 sh -c 'until kraftlab drill check; do :; done'
    kraftlab drill end
"""
# A broker fetches its keys by HTTPS (libcurl), kcat uses it, a tool prepares Kerberos, and a teacher opens an archive.
WITH_SYSTEM_LIBRARIES = f"""
    PATH=$root/build/kafka/bin:$PATH url=https://127.0.0.1:8443/jwks.json
    export LOG_DIR=~/logs SSL_CERT_FILE=/tmp/ca.pem KAFKA_OPTS=-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=$url
    (cd /tmp; exec openssl s_server -quiet -WWW -accept 127.0.0.1:8443 -cert broker.pem -key broker.key) &
    cp $root/build/kafka/config/server.properties .
    cat >>server.properties <<END
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093,SASL_PLAINTEXT://127.0.0.1:9094
sasl.enabled.mechanisms=OAUTHBEARER
sasl.oauthbearer.jwks.endpoint.url=$url
sasl.oauthbearer.allow.unverified.audience=true
sasl.oauthbearer.allow.unverified.issuer=true
listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config={BEARER};
listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class={VALIDATOR}
END
    kafka-storage.sh format --standalone -t "$(kafka-storage.sh random-uuid)" -c server.properties
    kafka-server-start.sh server.properties &
    kafka-topics.sh --bootstrap-server 127.0.0.1:9092 --create --topic greetings
    echo hello | kcat -P -b 127.0.0.1:9092 -t greetings -z zstd
    kcat -C -b 127.0.0.1:9092 -t greetings -e -f 'kcat read %s'
    printf '%s\\n' security.protocol=SASL_PLAINTEXT sasl.kerberos.service.name=kafka >kerberos \\
        'sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;'
    if kafka-topics.sh --bootstrap-server 127.0.0.1:9094 --command-config kerberos --list 2>&1; then exit 1; fi
    mkdir class && tar -czf class/anna.tar.gz -C "$(dirname "$(find ~ -path '*/runs/01*/evidence')")" evidence
    $kraftlab verify class
"""


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    skip_without_debootstrap()
    if "VERSION_CODENAME=bookworm" not in Path("/etc/os-release").read_text():
        pytest.skip("only a release that was built on Debian 12 runs on Debian 12")
    if "KRAFTLAB_PACKAGES" in os.environ:
        return Path(os.environ["KRAFTLAB_PACKAGES"])
    folder = tmp_path_factory.mktemp("release")
    variables = os.environ | {"KRAFTLAB_BUILD": str(folder)}
    subprocess.run([ROOT / "labs/packaging/release", "--build", BUILD], env=variables, check=True)
    return folder / "release"


@pytest.fixture(params=["bookworm", "trixie"])
def system(request, release, tmp_path):
    made = System(request.param, tmp_path)
    made.receive(SOLUTION)
    yield made
    shutil.rmtree(made.root)


def timed(what, step, script):
    began = time.monotonic()
    output = step(script)
    print(f"\n{what}: {time.monotonic() - began:.1f} s")
    return output


def take_first_steps(system, command):
    began = time.monotonic()
    said = timed("up, a first message, lab 01", system.as_learner, f"kraftlab={command}{FIRST_STEPS}")
    assert time.monotonic() - began < 60
    for text in ("\nHello, Kafka\n", "PASS  01", f"{command} up starts it again"):
        assert text in said


def use_system_libraries(system, command, root):
    """After the first steps, which need none of them."""
    packages = "kcat openssl libcurl4 libarchive13 libgssapi-krb5-2"
    system.as_root(f"apt-get update; apt-get install -y --no-install-recommends {packages}")
    Keys(system.root / "tmp")
    Provider(system.root / "tmp")
    (system.root / "tmp/broker.key").chmod(0o644)
    said = system.as_learner(f"kraftlab=$(echo {command}) root=$(echo {root}){WITH_SYSTEM_LIBRARIES}")
    assert "kcat read hello" in said and re.search(r"anna +PASS", said)
    assert "'GSSAPI' not enabled in the server" in said  # the tool connects only after it has loaded Kerberos


def assert_work_is_kept(system):
    home = system.root / "home/learner/kafka"
    assert (home / "work/01-first-message/run").read_text() == SOLUTION.read_text()
    assert "01" in (home / ".lab/progress.tsv").read_text()


def test_the_debian_package(system, release):
    package = system.receive(next(release.glob("*.deb")))
    timed("apt-get install", system.as_root, f"apt-get install -y {package}")
    take_first_steps(system, "kraftlab")
    use_system_libraries(system, "kraftlab", "/usr/lib/kraftlab")
    assert system.as_root("dpkg --verify kraftlab") == ""
    system.as_root("cd /usr/share; test -s man/man1/kraftlab.1.gz -a -s bash-completion/completions/kraftlab")
    system.as_root("apt-get purge -y kraftlab; test ! -e /usr/lib/kraftlab -a ! -e /usr/bin/kraftlab")
    assert_work_is_kept(system)


def test_the_wheel(system, release):
    wheel = system.receive(next(release.glob("*.whl")))
    system.install_micromamba()
    system.as_root("HOME=/root micromamba create --yes --prefix /opt/python --channel conda-forge python=3.15")
    system.as_learner("/opt/python/bin/python -m venv venv")
    timed("pip install", system.as_learner, f"venv/bin/pip install --no-index {wheel}")
    take_first_steps(system, "/home/learner/venv/bin/kraftlab")
    assert "  kraftlab start 01" in system.as_learner(". venv/bin/activate; kraftlab")
    assert "python -m kraftlab start 01" in system.as_learner("venv/bin/python -m kraftlab")
    system.as_learner(DRILL)

    subprocess.run([sys.executable, "-m", "pip", "download", "-q", "-d", system.root / "tmp", "pytest"], check=True)
    own_test = "def test_new(kafka_broker): assert kafka_broker.requests('Produce') == []"
    system.as_learner(f'venv/bin/pip install --no-index -f /tmp pytest; echo "{own_test}" >own_test.py')
    assert "1 passed" in system.as_learner("venv/bin/python -B -m pytest own_test.py; test ! -e .lab")

    use_system_libraries(system, "venv/bin/kraftlab", "~/venv/lib/*/site-packages/kraftlab/_tree/lib/kraftlab")
    system.as_learner("venv/bin/pip uninstall -y kraftlab; test ! -e venv/lib/*/site-packages/kraftlab")
    assert_work_is_kept(system)


def test_the_archive(system, release):
    archive = system.receive(next(release.glob("*.tar.gz")))
    steps = FIRST_STEPS.replace("mkdir kafka && cd kafka", "cd kraftlab-*")
    assert "PASS  01" in system.as_learner(f"tar xf {archive}; kraftlab=./lab{steps}")
    use_system_libraries(system, "kraftlab-*/lab", "~/kraftlab-*")


@pytest.fixture(scope="module")
def unpacked(release, tmp_path_factory):
    """The environment for the archive's programs on this machine, which has the compilers and the clients."""
    root = tmp_path_factory.mktemp("archive")
    subprocess.run(["tar", "-xf", next(release.glob("*.tar.gz")), "--strip-components=1"], cwd=root, check=True)
    folders = {"ROOT": root, "BUILD": root / "build", "DIST": root / "build/kafka", "STATE": root / ".lab"}
    folders |= {"OPTIMIZED_DIST": folders["DIST"], "PACKAGES": release}
    return (
        os.environ | {f"KRAFTLAB_{name}": str(path) for name, path in folders.items()} | {"LAB_PYTHON": sys.executable}
    )


@pytest.mark.timeout(0)  # each test of the suite has its own
@pytest.mark.parametrize("suite", ["clients/round_trip_test.py", "released", "faults/hostile_table_test.py"])
def test_the_packed_programs_pass(suite, unpacked):
    subprocess.run([sys.executable, "-m", "pytest", "-q", suite], cwd=ROOT / "tests", env=unpacked, check=True)


@pytest.mark.parametrize(("folder", "lab"), LABS, ids=[lab["id"] for _, lab in LABS])
def test_the_packed_grader_passes_a_reference(folder, lab, unpacked):
    reference = next(one["path"] for one in lab["solutions"] if one["expect"] == "pass")
    command = [Path(unpacked["KRAFTLAB_ROOT"], "lab"), "grade", lab["id"], "--solution", folder / reference]
    with fixed_ports():
        subprocess.run(command, env=unpacked, check=True)


def test_the_image_is_built_from_the_archive_without_compiling(release, tmp_path):
    subprocess.run(["tar", "-xf", next(release.glob("*.tar.gz")), "--strip-components=1"], cwd=tmp_path, check=True)
    (tmp_path / "CMakeLists.txt").unlink()  # so that no compiler can have made the programs
    image = "kraftlab:of-release"
    try:
        with contextlib.closing(Engine()) as engine:
            engine.have_base()
            began = time.monotonic()
            engine.docker("build", "--no-cache", "-t", image, "-f", "compose/Dockerfile", ".", cwd=tmp_path)
            print(f"\ndocker build: {time.monotonic() - began:.1f} s")
            script = """/etc/kafka/docker/run >/tmp/log 2>&1 &
                timeout 60 bin/kafka-topics.sh --bootstrap-server localhost:9092 --create --topic hello"""
            assert "Created topic hello" in engine.docker("run", "--rm", image, "sh", "-c", script).stdout
            engine.docker("rmi", image)
    except Unavailable as reason:
        pytest.skip(f"Docker: {reason}")


def test_a_build_by_pip_names_all_missing_packages(system):
    """CMake's first lines, as pip's backend runs them; the backend brings CMake if there is none."""
    system.install_gcc_and_cmake()
    for part in ("CMakeLists.txt", "lab", "labs/cli", "labs/packaging", "labs/runtime"):
        subprocess.run(["cp", "-r", "--parents", part, system.root / "opt"], cwd=ROOT, check=True)
    said = system.as_learner("if cmake -S /opt -B build -DSKBUILD=2 2>&1; then exit 1; fi")
    advice = next(line for line in said.splitlines() if "apt-get install" in line)
    packages = advice.partition("apt-get install")[2]
    assert {"ninja-build", "libfmt-dev", "libssl-dev"} <= set(packages.split())
    system.as_root(f"apt-get install --simulate {packages}")
