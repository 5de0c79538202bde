"""The environment in which the labs' programs run for one learner."""

import os
import sys

from support import nodes


def environment_of(state):
    """The learner's progress, runs and work are all in the folder `state`."""
    return dict(
        os.environ,
        KRAFTLAB_STATE=str(state),
        KRAFTLAB_DIST=str(nodes.dist()),
        KRAFTLAB_WORK=str(state / "work"),
        LAB_PYTHON=sys.executable,
    )
