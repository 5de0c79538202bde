"""Lab 28. The program is yours to build: README.md says what it must do."""

import os

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
# TODO: with confluent_kafka, copy each record of events to clicks, purchases or dead-letters.
