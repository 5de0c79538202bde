"""Runs a document's commands on either broker.

./lab starts every node with bin/kafka-server-start.sh. So if that one script starts Apache Kafka, then ./lab up,
./lab switch and ./lab cluster control Apache Kafka, with the settings that a reader has. The tools stay kraftlab's.
"""

import shlex
import shutil

import pytest

from support import nodes
from support.grading import skip_without
from support.lab_script import Lab

ENGINES = ["kraftlab", pytest.param("kafka", marks=[pytest.mark.long, pytest.mark.timeout(900)])]
# ./lab cluster records its commands in the folder of the live recording, which kraftlab's broker would create.
START_SCRIPT = """#!/bin/sh
for word; do case $word in kraftlab.live.path=*) mkdir -p "${{word#*=}}" ;; esac; done
exec {start} "$@"
"""


def lab_on(engine, folder):
    """A Lab with its own copy of build/kafka, whose nodes are those of `engine`."""
    lab = Lab(folder)
    tree = lab.build / "kafka"
    tree.unlink()
    shutil.copytree(nodes.dist() / "bin", tree / "bin")
    for name in ("libs", "config"):
        (tree / name).symlink_to(nodes.dist() / name)
    if engine == "kafka":
        skip_without("kafka-jars")
        start = shlex.join(nodes.java("kafka.Kafka"))
        (tree / "bin/kafka-server-start.sh").write_text(START_SCRIPT.format(start=start))
    lab.options["env"]["KRAFTLAB_DIST"] = str(tree)
    return lab
