"""Lab 27. The program is yours to build: README.md says what it must do."""

import os

settings = {"bootstrap.servers": os.environ["BOOTSTRAP"]}
# TODO: with confluent_kafka, write each line of $LAB_DATA/input-$STAGE.txt to readings.
