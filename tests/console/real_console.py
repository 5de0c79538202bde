"""kraftlab-console itself, for tests that open its page.

    with RealConsole(folder, "--bootstrap", node.bootstrap) as console:
        page.goto(console.address)

Graded runs in `folder` are shown at /runs: support/grading.py makes one. KRAFTLAB_PAGE=labs/console/page
takes the page's files from there, not those that were compiled in.
"""

import contextlib
import pathlib
import subprocess

from support import nodes
from support.course_console import PAGE
from support.folders import BUILD
from support.learner import environment_of

LABS = BUILD / "kraftlab"


class RealConsole:
    def __init__(self, folder, *options):
        self.folder = pathlib.Path(folder)
        self.folder.mkdir(parents=True, exist_ok=True)
        self.process = subprocess.Popen(
            [nodes.dist() / "libs/kraftlab-console", "--port", str(nodes.free_ports(1)[0]),
             "--state", self.folder, "--labs", LABS, *PAGE, *options],
            env=environment_of(self.folder), stdout=subprocess.PIPE, text=True)
        self.address = self.process.stdout.readline().split()[1]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        self.process.wait()
        self.process.stdout.close()


def lab_command(folder, *words):
    subprocess.run([LABS, *map(str, words)], env=environment_of(folder), check=True, timeout=240,
                   stdin=subprocess.DEVNULL)


@contextlib.contextmanager
def three_nodes(folder, is_controlled=True):
    """./lab cluster 3, and its console."""
    port = nodes.free_block(3)
    lab_command(folder, "cluster", 3, "--port", port)
    bootstrap = ",".join(f"127.0.0.1:{port + node}" for node in range(3))
    options = ["--bootstrap", bootstrap, "--live", folder / "cluster/live", *["--cluster"] * is_controlled]
    try:
        with RealConsole(folder, *options) as console:
            yield console
    finally:
        lab_command(folder, "cluster", "reset")
