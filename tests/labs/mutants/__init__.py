"""The labs' references with one general mistake each: client.py for clients, broker.py for lab 18."""

import re
import shutil
from pathlib import Path

from mutants import broker, client


def reference_of(folder):
    """The one that uses confluent-kafka; None if the lab has none."""
    for name in ("python", "confluent_kafka"):
        main = folder / f"author/reference_{name}/main.py"
        if main.exists() and "confluent_kafka" in main.read_text():
            return main.parent
    return None


def client_mutants(folder, catalogue=client.CATALOGUE):
    reference = reference_of(folder)
    source = (reference / "main.py").read_text() if reference else ""
    return [name for name, (pattern, _) in catalogue.items() if source and re.search(pattern, source)]


def make_client_mutant(folder, name, place):
    main = shutil.copytree(reference_of(folder), place) / "main.py"
    shutil.copy(Path(client.__file__), place / "mutant.py")
    main.write_text(f"import mutant\nmutant.apply({name!r})\n{main.read_text()}")
    return place


def make_broker_mutant(folder, name, place):
    main = shutil.copytree(folder / "author/reference_python", place) / "main.py"
    _, right, wrong = broker.SWITCHES[name]
    assert main.read_text().count(right) == 1, f"the reference has changed: {right}"
    main.write_text(main.read_text().replace(right, wrong))
    return place
