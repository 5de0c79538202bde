"""Lab 26. The shop is yours to build: README.md says what it must do."""

import os

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
# TODO: with confluent_kafka, read orders and payments, and write shipments.
