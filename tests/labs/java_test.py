"""lab-java: where its jars come from, how it starts a program, and what it says when a machine lacks something."""

import json
import os
import shutil
import subprocess

import pytest

from support import nodes
from support.folders import BUILD, DIST, ROOT
from support.grading import LABS, grade, skip_without, skip_without_sandbox
from support.learner import environment_of

LAB_JAVA = ROOT / "labs/runtime/bin/lab-java"
STARTER = ROOT / "labs/02_first_program/app/java"
SPRING = ROOT / "labs/runtime/java/SpringWarmup.java"
LISTS = [ROOT / f"labs/runtime/java/{name}.txt" for name in ("jars", "spring", "streams")]
JARS = [line.split()[1] for listed in LISTS for line in listed.read_text().splitlines()[1:]]
FIRST_BATCH_IS_REFUSED = 3  # With this seed, lab 08 refuses the batch that has record 3.


def run(*command, variables, folder=None):
    variables = {name: str(value) for name, value in variables.items()}
    return subprocess.run(command, env=variables, cwd=folder, capture_output=True, text=True, timeout=240)


@pytest.fixture
def new_machine(tmp_path):
    """The variables of a machine that has no jars, and whose mirror is an empty folder."""
    skip_without("java")
    skip_without("curl")
    return environment_of(tmp_path) | {
        "HOME": tmp_path,
        "KRAFTLAB_KAFKA_LIBS": tmp_path,
        "LAB_CACHE": tmp_path / "compiled",
        "LAB_MAVEN_URL": (tmp_path / "mirror").as_uri(),
    }


@pytest.fixture
def ready_machine(tmp_path, compiled):
    skip_without("java")
    return environment_of(tmp_path) | {"LAB_CACHE": compiled}


def fill_mirror(folder, ready_machine):
    fetched = run(LAB_JAVA, "--classpath", SPRING, variables=ready_machine)
    assert fetched.returncode == 0, fetched.stderr
    for path, jar in zip(JARS, fetched.stdout.strip().split(":"), strict=True):
        if not (folder / path).exists():
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).symlink_to(jar)


@pytest.mark.long
def test_all_starters_and_references_compile_without_a_warning(ready_machine, tmp_path):
    classpath = run(LAB_JAVA, "--classpath", SPRING, variables=ready_machine).stdout.strip()
    sources = [*ROOT.glob("labs/*/app/java/*.java"), *ROOT.glob("labs/*/author/*/*.java")]
    assert STARTER / "Main.java" in sources
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
    done = run(*java, ROOT / "tests/lint/CompileEach.java", classpath, tmp_path, *sources, variables=ready_machine)
    assert done.returncode == 0 and (tmp_path / "Main.class").exists(), done.stderr


@pytest.mark.long
def test_the_jars_come_from_mavens_mirror_once_if_maven_fails(new_machine, ready_machine, tmp_path):
    (tmp_path / "mvn").symlink_to("/bin/false")
    new_machine["PATH"] = f"{tmp_path}:{os.environ['PATH']}"
    fill_mirror(tmp_path / "mirror", ready_machine)
    (tmp_path / ".m2").mkdir()
    (tmp_path / ".m2/settings.xml").write_text(f"""<settings><mirrors>
      <!-- <mirror><mirrorOf>*</mirrorOf><url>file:///in/a/comment</url></mirror> -->
      <mirror><mirrorOf>snapshots</mirrorOf><url>file:///of/another/repository</url></mirror>
      <mirror>
        <url>{new_machine.pop("LAB_MAVEN_URL")}/</url>
        <mirrorOf>central</mirrorOf>
      </mirror>
    </mirrors></settings>""")
    first = run(LAB_JAVA, "--classpath", SPRING, variables=new_machine)
    assert first.returncode == 0 and first.stderr.count("fetching") == len(JARS), first.stderr
    assert sorted(first.stdout.strip().split(":")) == sorted(map(str, tmp_path.glob("compiled/java/jars/*")))
    shutil.rmtree(tmp_path / "mirror")
    second = run(LAB_JAVA, "--classpath", SPRING, variables=new_machine)
    assert (second.stdout, second.stderr) == (first.stdout, "")


@pytest.mark.long
def test_maven_reads_its_own_settings(new_machine, ready_machine, tmp_path):
    """The exact mirror wins over an earlier wildcard, and its URL comes from a variable."""
    mirror = shutil.copytree(nodes.libs().with_name("maven"), tmp_path / "mirror", copy_function=os.symlink)
    fill_mirror(mirror, ready_machine)
    (tmp_path / ".m2").mkdir()
    (
        tmp_path / ".m2/settings.xml"
    ).write_text(f"""<settings><localRepository>{tmp_path}/empty</localRepository><mirrors>
      <mirror><id>any</id><mirrorOf>*</mirrorOf><url>file://{tmp_path}/nowhere</url></mirror>
      <mirror><id>exact</id><mirrorOf>central</mirrorOf><url>${{env.MIRROR}}</url></mirror>
    </mirrors></settings>""")
    new_machine["MIRROR"] = new_machine.pop("LAB_MAVEN_URL")
    done = run(LAB_JAVA, "--classpath", SPRING, variables=new_machine)
    assert done.returncode == 0 and "fetching" not in done.stderr, done.stderr


def test_the_copy_for_connect_has_the_same_files():
    """The class archive's name depends on these files, and a worker in the sandbox cannot make a second archive."""

    def files(runtime):
        return {file.name: file.read_bytes() for file in (runtime / "java").iterdir()}

    assert files(DIST / "bin/runtime") == files(ROOT / "labs/runtime")


@pytest.mark.parametrize(
    ("fetched", "source", "has_spring"),
    [(LISTS[::2], "", False), (LISTS, "", True), (LISTS[::2], "import org.springframework.kafka.*;", None)],
    ids=["without Spring", "Spring is fetched", "Spring is needed"],
)
def test_the_class_path_needs_spring_only_for_a_source_that_imports_it(
    fetched, source, has_spring, new_machine, tmp_path
):
    (tmp_path / "compiled/java/jars").mkdir(parents=True)
    for listed in fetched:
        for line in listed.read_text().splitlines()[1:]:
            (tmp_path / "compiled/java/jars" / line.rpartition("/")[2]).touch()
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop/Listener.java").write_text(source)
    done = run(LAB_JAVA, "--classpath", "Main.java", variables=new_machine, folder=tmp_path)
    if has_spring is None:
        assert done.returncode == 1 and "could not be fetched" in done.stderr
    else:
        assert "kafka-clients" in done.stdout and "kafka-streams" in done.stdout, done.stderr
        assert ("spring-kafka" in done.stdout) == has_spring
        assert run(LAB_JAVA, "--classpath", variables=new_machine, folder=ROOT).stdout == done.stdout


def test_a_jar_with_a_wrong_checksum_is_not_kept(new_machine, tmp_path):
    jar = tmp_path / "mirror" / JARS[0]
    jar.parent.mkdir(parents=True)
    jar.write_text("<html>Log in to use this network</html>")
    done = run(LAB_JAVA, "--classpath", variables=new_machine)
    assert done.returncode == 1 and f"{jar.name} has a wrong checksum" in done.stderr
    assert not list(tmp_path.glob("compiled/**/*.jar"))


@pytest.mark.parametrize("options", [[], ["--sandbox"]], ids=["plain", "sandbox"])
def test_a_first_run_without_a_network_is_inconclusive(options, new_machine):
    if options:
        skip_without_sandbox()
    done = run(BUILD / "kraftlab", "grade", "02", "--json", "--solution", STARTER, *options, variables=new_machine)
    trouble = json.loads(done.stdout)["trouble"]
    assert done.returncode == 2 and "kafka-clients-4.4.0.jar" in trouble and "LAB_MAVEN_URL" in trouble


@pytest.mark.parametrize(
    ("version", "programs", "said"),
    [
        (None, [], "JDK 25 or later"),
        ("25.0.1", ["java"], "only a JRE"),
        ("21.0.4", ["java", "javac"], "this machine has Java 21"),
        ("1.8.0_422", ["java", "javac"], "this machine has Java 8"),
    ],
)
def test_a_machine_without_a_recent_jdk_is_told_what_to_install(version, programs, said, tmp_path):
    tools = tmp_path / "bin"
    tools.mkdir()
    for tool in ("grep", "readlink"):
        (tools / tool).symlink_to(shutil.which(tool))
    for program in programs:
        (tools / program).touch(0o755)
    if version:
        (tmp_path / "release").write_text(f'JAVA_VERSION="{version}"\n')
    variables = environment_of(tmp_path) | {"PATH": tools, "JAVA_HOME": ""}
    graded = run(BUILD / "kraftlab", "grade", "02", "--json", "--solution", STARTER, variables=variables)
    assert graded.returncode == 2 and said in graded.stdout and "apt-get install" in graded.stdout, graded.stdout
    started = run(BUILD / "kraftlab", "start", "02", "--in", "java", variables=variables)
    assert started.returncode == 1 and said in started.stderr and not (tmp_path / "work").exists()
    assert "optional JDK 25" in run(BUILD / "kraftlab", "doctor", variables=variables).stdout


@pytest.mark.long
def test_a_program_starts_from_the_archive_in_any_locale(ready_machine, tmp_path):
    (tmp_path / "город.txt").write_text("ঢাকা")
    (tmp_path / "Show.java").write_text("""class Show {
      public static void main(String[] args) throws Exception {
        var log = org.slf4j.LoggerFactory.getLogger(org.apache.kafka.clients.producer.KafkaProducer.class);
        log.info("chatter");
        log.warn(java.nio.file.Files.readString(java.nio.file.Path.of(args[0])));
      }
    }""")
    command = [LAB_JAVA, "-Xlog:class+load", "Show.java", "город.txt"]
    done = run(*command, variables=ready_machine | {"LC_ALL": "C"}, folder=tmp_path)
    assert done.stderr == "WARN KafkaProducer - ঢাকা\n"
    assert "producer.KafkaProducer source: shared objects file" in done.stdout


@pytest.mark.long
def test_a_program_passes_in_the_sandbox(ready_machine):
    skip_without_sandbox()
    solution = ROOT / "labs/02_first_program/author/reference_java"
    done = run(BUILD / "kraftlab", "grade", "02", "--sandbox", "--solution", solution, variables=ready_machine)
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.fixture
def five_in_flight(ready_machine, tmp_path):
    """Lab 08's reference, which now sends five requests before the first response."""
    solution = shutil.copytree(ROOT / "labs/08_idempotence/author/reference_java", tmp_path / "solution")
    source = solution / "Main.java"
    source.write_text(source.read_text().replace('per.connection", "1"', 'per.connection", "5"'))
    return solution


@pytest.mark.long
def test_no_batch_overtakes_the_first_of_a_new_topic(five_in_flight, tmp_path, compiled):
    status, verdict = grade(tmp_path, "08", five_in_flight, seed=FIRST_BATCH_IS_REFUSED, cache=compiled)
    assert status == 0, verdict


@pytest.mark.long
@pytest.mark.skipif(nodes.libs() is None, reason="needs Apache Kafka")
def test_a_batch_that_overtakes_the_first_on_apache_kafka_is_explained(five_in_flight, ready_machine):
    options = ["--engine", "kafka", "--seed", str(FIRST_BATCH_IS_REFUSED), "--solution", five_in_flight]
    done = run(BUILD / "kraftlab", "grade", "08", "--json", *options, variables=ready_machine)
    assert done.returncode == 1 and "refused this producer's first batch" in done.stdout, done.stdout


def test_each_lab_with_a_starter_in_go_grades_a_starter_and_a_reference_in_java():
    for folder, lab in LABS:
        listed = {solution["path"] for solution in lab["solutions"]}
        wanted = {"app/java"} if "task" in lab else {"app/java", "author/reference_java"}
        assert "app/go" not in listed or wanted <= listed, folder.name
