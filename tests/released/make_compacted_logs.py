"""Makes compacted_logs.tar.xz: a data folder whose logs a released broker has compacted.

cd tests && KRAFTLAB_DIST=RELEASE/build/kafka python -m released.make_compacted_logs released/COMMIT
"""

import pathlib
import sys
import tarfile
import tempfile

from support import compacted_topics, nodes


def main(target):
    with tempfile.TemporaryDirectory() as folder:
        with nodes.Kraftlab(folder, compacted_topics.BROKER) as node:
            compacted_topics.fill_prices(node)
            compacted_topics.fill_accounts(node)
        with tarfile.open(target / "compacted_logs.tar.xz", "w:xz") as archive:
            archive.add(node.data, "data", filter=lambda entry: None if entry.name.endswith(".deleted") else entry)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]))
