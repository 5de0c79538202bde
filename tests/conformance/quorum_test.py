"""Controllers and brokers, ours and Apache Kafka's, in one cluster: registration, forwarding, elections.

Traffic runs through every change: what was acknowledged is read back afterwards, once and in order.
"""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
from confluent_kafka.admin import AdminClient, AlterConfigOpType, ConfigEntry, ConfigResource

from support.cluster_metadata import metadata
from support.clusters import Cluster, addresses, broker, combined, controller, wait_until
from support.nodes import ApacheKafka, Kraftlab, free_ports, tool
from support.traffic import Traffic, create_topic


def partition_of(cluster, topic, partition=0):
    return metadata(cluster.bootstrap).topics[topic].partitions[partition]


def start_again(cluster, node_id):
    """Back, and a voter again that has caught up with the leader."""
    cluster[node_id].start()
    if node_id in cluster.voters:
        wait_until(lambda: (q := cluster.quorum()).voters.get(node_id, -1) >= q.high_watermark,
                   f"controller {node_id} catches up")


def test_one_controller_and_two_brokers_of_ours(tmp_path, limit):
    parts = {1: controller(Kraftlab), 2: broker(Kraftlab), 3: broker(Kraftlab)}
    with Cluster(tmp_path, parts) as cluster:
        create_topic(cluster.bootstrap, "numbers", replicas=2)
        with Traffic(cluster.bootstrap, "numbers") as traffic:
            leader = partition_of(cluster, "numbers").leader
            cluster[leader].kill()
            traffic.more(200)
            start_again(cluster, leader)
            wait_until(lambda: len(partition_of(cluster, "numbers").isrs) == 2, "both in sync", limit(5))
            other = partition_of(cluster, "numbers").leader
            cluster[other].kill()
            traffic.more(200)
        # Its only other broker was dead a moment ago: librdkafka begins anew from its bootstrap
        # servers and looks for leaders once a second; the brokers had elected after 10 ms.
        assert traffic.longest_gap < limit(2.5)
        traffic.check()


def test_three_nodes_of_ours_lose_the_active_controller(tmp_path, limit):
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}) as cluster:
        create_topic(cluster.bootstrap, "numbers", partitions=3, replicas=3, min_insync_replicas="2")
        active = cluster.quorum().leader
        led = next(i for i in range(3) if partition_of(cluster, "numbers", i).leader == active)
        with Traffic(cluster.bootstrap, "numbers", led) as traffic:
            cluster[active].kill()
            traffic.more(300)
            assert cluster.quorum().leader != active
            start_again(cluster, active)
            wait_until(lambda: len(partition_of(cluster, "numbers", led).isrs) == 3, "all in sync", limit(10))
        assert traffic.longest_gap < limit(2)
        traffic.check(group="readers")


def test_a_clean_stop_is_not_felt(tmp_path, limit):
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}, dynamic=True) as cluster:
        create_topic(cluster.bootstrap, "numbers", replicas=3)
        with Traffic(cluster.bootstrap, "numbers", wakes_client=True) as traffic:
            for _ in range(2):
                leader = partition_of(cluster, "numbers").leader
                assert cluster[leader].stop() == 0
                traffic.more(100)
                start_again(cluster, leader)
                wait_until(lambda: len(partition_of(cluster, "numbers").isrs) == 3, "all in sync", limit(10))
        assert traffic.longest_gap < limit(1)
        traffic.check()


@pytest.mark.long
def test_a_real_broker_under_our_controllers(kafka_libs, tmp_path):
    parts = {1: controller(Kraftlab), 2: controller(Kraftlab), 3: controller(Kraftlab), 4: broker(ApacheKafka)}
    with Cluster(tmp_path, parts, dynamic=True) as cluster:
        create_topic(cluster.bootstrap, "numbers", partitions=2)
        with Traffic(cluster.bootstrap, "numbers") as traffic:
            for move, how in enumerate(("kill", "stop", "kill")):
                leader = cluster.quorum().leader
                getattr(cluster[leader], how)()
                wait_until(lambda: cluster.quorum().leader != leader, "another controller leads")
                create_topic(cluster.bootstrap, f"after-{move}")
                traffic.more(50)
                start_again(cluster, leader)
        traffic.check(group="readers")
        cluster[4].stop()
        assert "asked us to exit controlled shutdown" in cluster[4].log_text()


@pytest.mark.long
def test_our_broker_under_a_real_controller(kafka_libs, tmp_path):
    parts = {1: controller(ApacheKafka), 2: broker(Kraftlab)}
    with Cluster(tmp_path, parts) as cluster:
        create_topic(cluster.bootstrap, "numbers", partitions=2, segment_bytes="1048576")
        with Traffic(cluster.bootstrap, "numbers") as traffic:
            assert cluster[2].stop() == 0
            cluster[2].start()
            traffic.more(50)
            cluster[1].kill()
            traffic.more(50)  # leaders need no controller to go on
            cluster[1].start()
            cluster[2].kill()
            cluster[2].start()
            traffic.more(50)
        create_topic(cluster.bootstrap, "after")
        traffic.check(group="readers")


def test_controllers_join_and_leave_by_apache_kafkas_tool(java_tools, tmp_path):
    def quorum_tool(*arguments):
        return java_tools.check("kafka-metadata-quorum", *arguments, timeout=120)

    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}, dynamic=True) as cluster:
        fourth = cluster.add_controller(Kraftlab, 4)
        wait_until(lambda: 4 in cluster.quorum().observers, "the fourth is an observer")
        quorum_tool("--command-config", fourth.file, "--bootstrap-server", cluster.bootstrap, "add-controller")
        assert set(cluster.quorum().voters) == {1, 2, 3, 4}
        cluster.voters.append(4)
        described = quorum_tool("--bootstrap-controller", fourth.bootstrap_controller, "describe", "--replication")
        leader, directory = next(line.split()[:2] for line in described.splitlines() if "Leader" in line)
        quorum_tool("--bootstrap-server", cluster.bootstrap, "remove-controller",
                    "--controller-id", leader, "--controller-directory-id", directory)
        wait_until(lambda: set(cluster.quorum().voters) == {1, 2, 3, 4} - {int(leader)}, "the leader has left")
        create_topic(cluster.bootstrap, "after", replicas=3)


@pytest.mark.parametrize("first, second", [(Kraftlab, Kraftlab), (ApacheKafka, Kraftlab), (Kraftlab, ApacheKafka)])
def test_controllers_join_by_themselves(kafka_libs, tmp_path, first, second):
    with Cluster(tmp_path / first.name, {1: combined(first)}, dynamic=True) as cluster:
        cluster.add_controller(second, 2, {"controller.quorum.auto.join.enable": "true"})
        wait_until(lambda: set(cluster.quorum().voters) == {1, 2}, f"{second.name} has joined {first.name}")
        create_topic(cluster.bootstrap, "after")  # which both had to write


def test_our_quorum_tool_says_what_apache_kafkas_says(java_tools, tmp_path):
    """A controller joins, leaves, joins and leaves: by turns with either tool, and each says the same."""
    def ours(*arguments):
        ended = tool("kafka-metadata-quorum.sh", *arguments)
        return ended.returncode, ended.stdout

    def theirs(*arguments):
        return java_tools.run("kafka-metadata-quorum", *arguments)[:2]

    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}, dynamic=True) as cluster:
        fourth = cluster.add_controller(Kraftlab, 4)
        meta = dict(line.split("=", 1) for line in (fourth.data / "meta.properties").read_text().split()
                    if "=" in line)
        server = ["--bootstrap-server", cluster.bootstrap]
        leaving = ["remove-controller", "-i", "4", "--controller-directory-id", meta["directory.id"]]
        joining = ["--command-config", fourth.file, "add-controller"]
        for command in (joining, leaving):
            said = {}
            for name, quorum_tool in (("theirs", theirs), ("ours", ours)):
                if command is joining:
                    wait_until(lambda: 4 in cluster.quorum().observers, "the fourth is an observer")
                said[name] = [quorum_tool(*server, *command, "--dry-run"), quorum_tool(*server, *command)]
                assert [code for code, _ in said[name]] == [0, 0], said
                wait_until(lambda: (4 in cluster.quorum().voters) == (command is joining), "the voters change")
                if name == "theirs":  # undone, for ours to do it again
                    undo = leaving if command is joining else joining
                    if undo is joining:
                        wait_until(lambda: 4 in cluster.quorum().observers, "the fourth is an observer")
                    assert theirs(*server, *undo)[0] == 0
            assert said["ours"] == said["theirs"]
        wrong = ["remove-controller", "-i", "9", "-d", meta["directory.id"]]
        assert ours(*server, *wrong) == theirs(*server, *wrong) == (1, "")


@pytest.mark.parametrize("dynamic", [True, False], ids=["dynamic voters", "static voters"])
@pytest.mark.long
def test_a_mixed_quorum_moves_its_leadership(kafka_libs, tmp_path, dynamic):
    parts = {1: controller(Kraftlab), 2: controller(Kraftlab), 3: controller(ApacheKafka), 4: broker(Kraftlab)}
    with Cluster(tmp_path, parts, dynamic=dynamic) as cluster:
        create_topic(cluster.bootstrap, "numbers")
        led = set()
        with Traffic(cluster.bootstrap, "numbers") as traffic:
            for move in range(5):
                leader = cluster.quorum().leader
                led.add(cluster[leader].name)
                cluster[leader].kill() if move % 2 else cluster[leader].stop()
                wait_until(lambda: cluster.quorum().leader != leader, "another controller leads")
                create_topic(cluster.bootstrap, f"move-{move}")
                traffic.more(20)
                start_again(cluster, leader)
            if "kafka" not in led:  # it leads when it is the only one that can be elected
                make_it_lead(cluster, 3)
                create_topic(cluster.bootstrap, "led-by-kafka")
        traffic.check(group="readers")
        assert {f"move-{move}" for move in range(5)} <= set(metadata(cluster.bootstrap).topics)


def move_nodes(cluster, *node_ids):
    """Stopped nodes get other ports, and every configuration names those of the controllers."""
    for node_id in node_ids:
        node = cluster[node_id]
        ports = free_ports(2)
        node.port, node.controller_port = ports
        node.bootstrap, node.bootstrap_controller = (f"127.0.0.1:{port}" for port in ports)
        node.properties.update({k: v for k, v in addresses(node.roles, ports).items() if v is not None})
        if "broker" in node.roles:
            node.properties["advertised.listeners"] = f"PLAINTEXT://{node.bootstrap}"
    for node in cluster.nodes.values():
        node.properties["controller.quorum.bootstrap.servers"] = ",".join(
            cluster[voter].bootstrap_controller for voter in cluster.voters)


def status(*server):
    said = tool("kafka-metadata-quorum.sh", *server, "describe", "--status", timeout=30)
    return said.stdout if said.returncode == 0 else said.stderr


@pytest.mark.long
def test_a_real_broker_joins_a_controller_that_moved(kafka_libs, tmp_path):
    """Apache Kafka's broker dials the address in the voter record. Ours is renewed by the controller itself."""
    cluster = Cluster(tmp_path, {1: combined(Kraftlab), 2: broker(ApacheKafka)}, dynamic=True)
    cluster[1].format_options = ["--standalone"]
    try:
        cluster[1].start()
        before = cluster[1].bootstrap_controller
        cluster[1].stop()
        move_nodes(cluster, 1)
        cluster.start()
        voters = status("--bootstrap-server", cluster[1].bootstrap)
        assert cluster[1].bootstrap_controller in voters and before not in voters, voters
        create_topic(cluster.bootstrap, "numbers", replicas=2)
        # What a broker passes on in an Envelope, of each kind.
        admin = AdminClient({"bootstrap.servers": cluster[2].bootstrap})
        topic = ConfigResource(ConfigResource.Type.TOPIC, "numbers", incremental_configs=[
            ConfigEntry("retention.ms", "1234567", incremental_operation=AlterConfigOpType.SET)])
        admin.incremental_alter_configs([topic])[topic].result(30)
    finally:
        cluster.kill()


def test_all_controllers_move_at_once(tmp_path):
    """Apache Kafka's never find each other again: each asks for votes where the others were."""
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}, dynamic=True) as cluster:
        create_topic(cluster.bootstrap, "before", replicas=3)
        cluster.stop()
        move_nodes(cluster, 1, 2, 3)
        cluster.start()
        wait_until(lambda: all(cluster[i].bootstrap_controller in status("--bootstrap-server", cluster.bootstrap)
                               for i in cluster.voters), "every voter record is renewed", 15)


def test_the_quorum_tool_says_soon_that_there_is_no_leader(tmp_path, limit):
    with Cluster(tmp_path, {i: combined(Kraftlab) for i in (1, 2, 3)}) as cluster:
        leader = cluster.quorum().leader  # it would believe for another three seconds that it leads
        dead, alive = (i for i in cluster.voters if i != leader)
        cluster[leader].kill()
        cluster[dead].kill()
        began = time.monotonic()
        with ThreadPoolExecutor() as tools:
            said = list(tools.map(lambda server: status(*server), [
                ("--bootstrap-server", cluster[alive].bootstrap),
                ("--bootstrap-controller", cluster[alive].bootstrap_controller)]))
        assert time.monotonic() - began < limit(15)
        for text in said:
            assert "The metadata quorum has no leader. Of 3 controllers 1 answers, 2 must run" in text, text
            assert f"controller {alive} at {cluster[alive].bootstrap_controller} answers" in text
            assert f"controller {dead} at {cluster[dead].bootstrap_controller} does not answer" in text


@pytest.mark.parametrize("parts", [{1: combined(Kraftlab)}, {1: controller(Kraftlab), 2: broker(Kraftlab)}],
                         ids=["alone", "one of two"])
def test_a_living_broker_that_is_unregistered_stays_outside_until_it_restarts(tmp_path, parts):
    with Cluster(tmp_path, parts) as cluster:
        create_topic(cluster.bootstrap, "numbers")
        node = cluster.brokers[0]
        node_id = node.properties["node.id"]
        with Traffic(cluster.bootstrap, "numbers") as traffic:
            traffic.more(20)
            done = tool("kafka-cluster.sh", "unregister", "--bootstrap-server", cluster.bootstrap, "--id", node_id)
            assert done.returncode == 0, done.stderr
            wait_until(lambda: "The broker was unregistered" in node.log_text(), "the broker warns")
            assert node.log_text().count("Successfully registered broker") == 1
            node.restart()
            traffic.more(20)
        traffic.check()
        wait_until(lambda: f"Unregistering broker {node_id} because client" in cluster[1].log_text(),
                   "the controller names the reason")


def make_it_lead(cluster, wanted):
    """Kills whoever leads, until the one that is wanted was faster than the others."""
    for _ in range(10):
        leader = cluster.quorum().leader
        if leader == wanted:
            return
        cluster[leader].kill()
        wait_until(lambda: cluster.quorum().leader != leader, "another controller leads")
        start_again(cluster, leader)
    raise AssertionError(f"controller {wanted} was never elected")
