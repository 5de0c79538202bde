"""`./lab modernize` on files that it could damage: each kind with its right result."""

import subprocess

import pytest
import yaml

from support.folders import BUILD, ROOT

OLD = ROOT / "tests/old_files"
IMAGE = "apache/kafka:4.4.0"
TOOLS = "/opt/kafka/bin"
BASE = """\
services:
  zk:
    image: zookeeper:3.8
  kafka:
    image: confluentinc/cp-kafka:7.5.0
    depends_on: [zk]
    environment:
      KAFKA_ZOOKEEPER_CONNECT: zk:2181
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092
"""


class Translation:
    def __init__(self, file, status=0):
        done = subprocess.run([BUILD / "kraftlab", "modernize", file], capture_output=True, timeout=60, check=False)
        assert done.returncode == status, done.stderr
        self.data, self.remarks = done.stdout, done.stderr.decode()
        self.text = done.stdout.decode()

    @property
    def services(self):
        return yaml.safe_load(self.text)["services"]

    @property
    def variables(self):
        return self.services["kafka"]["environment"]


def sample(name):
    return Translation(OLD / name / "compose.yml")


def translated(folder, text, name="compose.yml", status=0, **beside):
    for other, content in beside.items():
        (folder / other).write_text(content)
    (folder / name).write_bytes(text.encode())
    made = Translation(folder / name, status)
    if status == 0:
        (folder / name).write_bytes(made.data)
        assert Translation(folder / name, 0 if name.endswith((".yml", ".properties")) else 1).data == made.data
    return made


@pytest.mark.parametrize("name", ["broker_only", "kraft_volume"])
def test_a_file_with_kraft_comes_back_unchanged(name):
    made = sample(name)
    assert made.data == (OLD / name / "compose.yml").read_bytes()
    assert "nothing was changed" in made.remarks


def test_a_byte_order_mark_does_not_hide_the_first_setting():
    made = Translation(OLD / "bom/server.properties")
    assert made.text.startswith("\ufeff#")
    assert "\r\nnode.id=7\r\n" in made.text


def test_a_path_of_windows_keeps_its_doubled_backslashes():
    assert r"log.dirs=C:\\kafka\\temp-kraft" in Translation(OLD / "windows_path/server.properties").text.splitlines()


def test_a_broker_with_its_own_command_is_a_broker():
    made = sample("broker_with_script")
    assert made.variables["KAFKA_PROCESS_ROLES"] == "broker,controller"
    assert made.services["kafka"]["command"] == (
        f'bash -c "(sleep 20; {TOOLS}/kafka-topics.sh --bootstrap-server '
        'localhost:9092 --create --topic a) & /etc/kafka/docker/run"'
    )
    assert "NOT TRANSLATED" in made.text
    assert "NOT TRANSLATED" in made.remarks


def test_comments_stay():
    text = sample("comments").text
    assert "      # containers connect here\n      KAFKA_ADVERTISED_LISTENERS" in text
    assert text.endswith("\n# the end of the file\n")


def test_the_listeners_of_an_env_file_hold():
    made = sample("env_file")
    assert made.services["kafka"]["env_file"] == "kafka.env"
    assert "KAFKA_ADVERTISED_LISTENERS" not in made.variables
    assert made.variables["KAFKA_LISTENERS"] == "INSIDE://:29092,OUTSIDE://:9092,CONTROLLER://:9093"
    assert made.variables["KAFKA_CONTROLLER_QUORUM_VOTERS"] == "4@kafka:9093"
    assert made.variables["KAFKA_ZOOKEEPER_CONNECT"] is None


def test_a_health_check_keeps_its_address():
    assert sample("health_port").services["kafka"]["healthcheck"] == {
        "test": f"{TOOLS}/kafka-topics.sh --bootstrap-server localhost:9092 --list"
    }


def test_an_init_service_does_not_become_a_broker():
    made = sample("init_script")
    assert made.services["init"] == {
        "image": IMAGE,
        "volumes": ["./topics.sh:/topics.sh"],
        "command": "bash /topics.sh",
    }
    assert made.variables["KAFKA_CONTROLLER_QUORUM_VOTERS"] == "1@kafka:9093"


def test_a_port_with_a_default_stays_published():
    assert sample("port_default").services["kafka"]["ports"] == ["${KAFKA_PORT:-9092}:9092"]


def test_it_promises_nothing_about_kraftlab():
    made = sample("says_it_works")
    assert "kraftlab" not in made.text
    assert made.variables["KAFKA_AUTHORIZER_CLASS_NAME"].endswith("StandardAuthorizer")


@pytest.mark.parametrize(
    ("lines", "cause"),
    [
        ("    env_file: missing.env\n", "missing.env cannot be read"),
        ("    extends: {file: missing.yml, service: kafka}\n", "missing.yml cannot be read"),
        ("      KAFKA_LISTENERS: ${LISTENERS}\n", "its listeners are not known"),
        ("    volumes: [./my.properties:/opt/kafka/config/server.properties]\n", "its settings are in ./my.properties"),
    ],
)
def test_a_cluster_with_unknown_settings_stays_and_is_marked(lines, cause, tmp_path):
    made = translated(tmp_path, BASE + lines)
    assert made.services == yaml.safe_load(BASE + lines)["services"]
    assert cause in made.remarks


def test_a_service_of_another_file_is_read(tmp_path):
    made = translated(
        tmp_path,
        "services:\n  kafka:\n    extends: {file: base.yml, service: kafka}\n",
        **{"base.yml": BASE.replace("    depends_on: [zk]\n", "").replace("9092", "${PORT}"), ".env": "PORT=9093\n"},
    )
    assert made.services["kafka"]["image"] == IMAGE
    assert made.variables["KAFKA_LISTENERS"] == "PLAINTEXT://:${PORT},CONTROLLER://:9094"


def test_a_password_is_not_copied_from_an_env_file(tmp_path):
    made = translated(tmp_path, BASE + "    env_file: a.env\n", **{"a.env": "KAFKA_CFG_SSL_KEY_PASSWORD=sesame\n"})
    assert "sesame" not in made.text
    assert "rename KAFKA_CFG_SSL_KEY_PASSWORD to KAFKA_SSL_KEY_PASSWORD" in made.remarks


def test_a_mounted_script_with_zookeeper_is_marked(tmp_path):
    init = "  init:\n    image: confluentinc/cp-kafka:7.5.0\n    volumes: [./a.sh:/a.sh]\n    command: sh /a.sh\n"
    made = translated(tmp_path, BASE + init, **{"a.sh": "kafka-topics --zookeeper zk:2181 --list\n"})
    assert made.services["init"] == yaml.safe_load(init)["init"]
    assert "./a.sh uses ZooKeeper" in made.remarks


@pytest.mark.parametrize(
    ("old", "new"),
    [
        (
            {
                "image": "confluentinc/cp-kafka:5.0.0",
                "command": "sh -c 'curl web && kafka-topics --zookeeper zk:2181 --list'",
            },
            {"command": "sh -c 'curl web && kafka-topics --bootstrap-server kafka:9092 --list'"},
        ),
        (
            {"image": "bitnami/kafka", "entrypoint": "kafka-topics.sh", "command": "--zookeeper zk:2181 --list"},
            {
                "image": IMAGE,
                "entrypoint": f"{TOOLS}/kafka-topics.sh",
                "command": "--bootstrap-server kafka:9092 --list",
            },
        ),
        (
            {
                "image": "bitnami/kafka",
                "entrypoint": ["sh", "-c"],
                "command": '"\nkafka-topics.sh --zookeeper zk:2181 --list\n"\n',
            },
            {"image": IMAGE, "command": f'"\n{TOOLS}/kafka-topics.sh --bootstrap-server kafka:9092 --list\n"\n'},
        ),
        (
            {"image": "shop", "command": "./wait-for-it.sh zk:2181 -- shop"},
            {"command": "./wait-for-it.sh kafka:9092 -- shop"},
        ),
        (
            {"image": "provectuslabs/kafka-ui", "environment": {"KAFKA_CLUSTERS_0_ZOOKEEPER": "zk:2181", "TZ": "UTC"}},
            {"environment": {"KAFKA_CLUSTERS_0_BOOTSTRAPSERVERS": "kafka:9092", "TZ": "UTC"}},
        ),
    ],
)
def test_another_service_asks_a_broker(old, new, tmp_path):
    made = translated(tmp_path, BASE + f"  other: {yaml.safe_dump(old, default_flow_style=True, width=999)}")
    assert made.services["other"] == old | new
    assert "zk" not in made.services


@pytest.mark.parametrize(
    ("other", "is_marked"),
    [
        ("{image: 'solr:9', command: solr -z zk:2181}", False),
        ("{image: harisekhon/hbase, depends_on: [zk]}", False),
        ("{image: hlebalbau/kafka-manager, environment: [ZK_HOSTS=zk:2181]}", True),
        ("{image: shop, environment: {REGISTRY: 'zookeeper://zk:2181'}}", True),
    ],
)
def test_zookeeper_stays_for_a_service_that_uses_it(other, is_marked, tmp_path):
    made = translated(tmp_path, f"{BASE}  other: {other}\n")
    assert made.services["zk"] == {"image": "zookeeper:3.8"}
    assert made.services["other"] == yaml.safe_load(other)
    assert "KAFKA_ZOOKEEPER_CONNECT" not in made.variables
    assert ("NOT TRANSLATED" in made.remarks) == is_marked


def test_a_service_that_borrows_the_brokers_variables_keeps_them(tmp_path):
    old = BASE.replace("environment:", "environment: &all") + "  other:\n    image: shop\n    labels: *all\n"
    assert translated(tmp_path, old).services["other"] == yaml.safe_load(old)["services"]["other"]


def test_brokers_that_wait_for_each_other_have_one_controller(tmp_path):
    more = "".join(
        f"  kafka{i}:\n    extends: kafka\n    depends_on: {{kafka: {{condition: service_healthy}}}}\n" for i in (2, 3)
    )
    made = translated(tmp_path, BASE + more)
    assert made.variables["KAFKA_CONTROLLER_QUORUM_VOTERS"] == "1@kafka:9093"
    assert made.services["kafka3"]["environment"]["KAFKA_PROCESS_ROLES"] == "broker"


def test_overrides_of_a_command_become_variables(tmp_path):
    made = translated(tmp_path, BASE + "    command: kafka-server-start.sh a.properties --override num.partitions=5\n")
    assert made.variables["KAFKA_NUM_PARTITIONS"] == 5
    assert "command" not in made.services["kafka"]


def test_a_script_keeps_its_other_lines(tmp_path):
    before = '#!/bin/sh\r\necho "don\'t run kafka-topics --zookeeper"\r\ncat <<END\r\nzkCli.sh\r\nEND\r\n'
    made = translated(tmp_path, before + "exec kafka-topics --list \\\r\n  --zookeeper zk:2181", "A.SH")
    assert made.text.startswith(before + "# the tools connect")
    assert made.text.endswith("\r\nexec kafka-topics --list \\\r\n  --bootstrap-server localhost:9092")


@pytest.mark.parametrize(
    ("text", "cause"),
    [
        ("services:\n  a: [\n", "line 3 cannot be read as YAML"),
        ("a: &a [*a]\n", "contains itself"),
        (
            "a0: &a0 [x, x]\n" + "".join(f"a{i + 1}: &a{i + 1} [*a{i}, *a{i}]\n" for i in range(40)),
            "more than 100000 values",
        ),
        ("# " + "x" * 300_000, "larger than the limit"),
    ],
    ids=["broken", "cycle", "aliases", "large"],
)
def test_a_bad_file_is_refused(text, cause, tmp_path):
    made = translated(tmp_path, text, status=1)
    assert not made.data
    assert cause in made.remarks


INIT = "  init:\n    image: confluentinc/cp-kafka:7.5.0\n"


@pytest.mark.parametrize(
    ("lines", "remark"),
    [
        (INIT + "    environment: {ZK: 'zk:2181'}\n    command: bash -c 'wait-for-it $$ZK'\n", "its command uses ZK"),
        (INIT + "    environment: {AT: zk}\n    command: bash -c 'nc -z $$AT 2181'\n", "its command uses AT"),
        ("      KAFKA_OPTS: -javaagent:/usr/share/java/jmx.jar=7071\n", "the new image lacks /usr/share/java/jmx.jar"),
        ("      KAFKA_OPTS: -javaagent:/jmx/jmx.jar=7071\n    volumes: ['./jmx:/jmx/']\n", None),
        ("      KAFKA_BROKER_ID:\n", "without KAFKA_BROKER_ID, this is now empty"),
    ],
)
def test_what_would_stop_a_container_is_marked(lines, remark, tmp_path):
    remarks = translated(tmp_path, BASE + lines).remarks
    assert remark in remarks if remark else remarks == ""


def test_a_command_that_is_gone_stays_a_text(tmp_path):
    made = translated(tmp_path, BASE + INIT + "    command: zookeeper-shell zk:2181 ls /\n")
    assert made.services["init"]["command"] == "true"


def test_topics_to_create_keep_their_variables(tmp_path):
    old = BASE.replace("confluentinc/cp-kafka:7.5.0", "wurstmeister/kafka")
    made = translated(tmp_path, old + "      KAFKA_CREATE_TOPICS: ${TOPIC:-orders}:${P:-3}:1,${MORE:-a:2:1}\n")
    command = made.services["kafka-topics"]["command"]
    assert "--topic ${TOPIC:-orders} --partitions ${P:-3}" in command
    assert "--topic a --partitions 2" in command


def test_the_old_limit_of_timestamps_holds_in_both_directions(tmp_path):
    variables = translated(tmp_path, BASE + "      KAFKA_LOG_MESSAGE_TIMESTAMP_DIFFERENCE_MAX_MS: 5\n").variables
    assert [variables[f"KAFKA_LOG_MESSAGE_TIMESTAMP_{side}_MAX_MS"] for side in ("BEFORE", "AFTER")] == [5, 5]


@pytest.mark.parametrize("text", [BASE + "---\nservices: {}\n", "services: {}\n---\n" + BASE])
def test_several_documents_are_refused(text, tmp_path):
    made = translated(tmp_path, text, status=1)
    assert (made.text, "several YAML documents" in made.remarks) == ("", True)


def test_an_old_authorizer_is_replaced_so_that_the_cluster_does_not_open(tmp_path):
    made = translated(tmp_path, BASE + "      KAFKA_AUTHORIZER_CLASS_NAME: kafka.security.authorizer.AclAuthorizer\n")
    assert made.variables["KAFKA_AUTHORIZER_CLASS_NAME"] == "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
    assert "add them again with kafka-acls.sh" in made.remarks and "super.users" in made.remarks


@pytest.mark.parametrize("name", ["broker-that-runs-a-tool", "bundled-zookeeper", "zookeeper-with-kafka-variable"])
def test_the_broker_is_found(tmp_path, name):
    made = translated(tmp_path, (ROOT / f"tests/compose/files/{name}.yml").read_text())
    assert list(made.services) == ["kafka"]
    assert (made.services["kafka"]["image"], made.variables["KAFKA_PROCESS_ROLES"]) == (IMAGE, "broker,controller")
