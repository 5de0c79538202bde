"""The upgrade from static to dynamic voters needs every voter to have described itself to the present leader."""

import re

import pytest

from support import nodes, own_tools
from support.clusters import Cluster, combined, controller, wait_until

REJECTION = (
    "The update failed for all features since the following feature had an error: "
    "Invalid upgrade of kraft.version to KRAFT_VERSION_1 because not all of the voters support it"
)


@pytest.mark.parametrize("kind", [nodes.Kraftlab, pytest.param(nodes.ApacheKafka, marks=pytest.mark.long)])
@pytest.mark.usefixtures("kafka_libs")
def test_an_absent_voter_fails_the_dry_run_and_every_feature_of_the_upgrade(tmp_path, kind):
    cluster = Cluster(tmp_path, {1: combined(kind), 2: controller(kind), 3: controller(kind)})
    upgrade = "upgrade --feature kraft.version=1 --feature share.version=2"

    def features(words):
        return own_tools.run("kafka-features", "--bootstrap-server", cluster.bootstrap, *words.split())

    def await_voters():
        wait_until(lambda: features(f"{upgrade} --dry-run").code == 0, "the dry run succeeds", interval=0.2)

    def levels():
        found = dict(re.findall(r"Feature: (\S+).*FinalizedVersionLevel: (\S+)", features("describe").out))
        return found["kraft.version"], found["share.version"]

    with cluster:
        await_voters()
        assert features("disable --feature share.version").code == 0
        cluster[1].stop()
        cluster.kill()
        cluster.each([cluster[1], cluster[2]], kind.start)
        for words in (f"{upgrade} --dry-run", upgrade):
            ended = features(words)
            assert ended.code == 1 and REJECTION in ended.out, ended
        cluster[3].start()
        await_voters()
        assert levels() == ("0", "0")
        assert features(upgrade).code == 0
        wait_until(lambda: levels() == ("1", "2"), "the broker knows the new levels")
