"""Lab 29. The program is yours to build: README.md says what it must do."""

import os

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
# TODO: with confluent_kafka, add up transfers, and write each new sum to balances.
