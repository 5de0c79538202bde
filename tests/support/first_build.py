"""A build folder as it is during the first ./lab up."""

import shlex

from support.folders import BUILD, ROOT


def stand_in_for_the_build(build, program):
    """Gives the folder the real `when-built`, and a ./lab that prints its command and copies the missing program."""
    scripts = {
        "when-built": (BUILD / "when-built").read_text().replace(str(ROOT), str(build)),
        "lab": f'#!/bin/sh\necho lab "$@"\ncp {shlex.quote(str(BUILD / program))} "$KRAFTLAB_BUILD/{program}"\n',
    }
    for name, text in scripts.items():
        (build / name).write_text(text)
        (build / name).chmod(0o755)
