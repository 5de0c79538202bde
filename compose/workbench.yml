# The labs on a machine that has only Docker. From the checkout's root:
#
#   docker compose -f compose/workbench.yml up                      starts the workbench, and prints its address
#   docker compose -f compose/workbench.yml run --rm lab            a shell in it
#   docker compose -f compose/workbench.yml run --rm lab grade 01   one command of ./lab
#
# The checkout is mounted, so work/ and .lab/ (progress, evidence) are on your machine. The build
# is kept in a volume, which `docker compose -f compose/workbench.yml down -v` deletes.
x-container: &container
  image: kraftlab-workbench:0.11.0
  pull_policy: never  # The image is in no registry. Compose builds it if it is missing.
  build:
    context: ..
    dockerfile: compose/workbench/Dockerfile
  init: true
  environment:
    TERM:
    NO_COLOR:
    LANG: ${LANG:-C.UTF-8}
    KRAFTLAB_STATE: /kraftlab/.lab/workbench
  volumes:
    - ..:/kraftlab
    - keep:/keep

services:
  workbench:
    <<: *container
    command: --stay ${WORKBENCH_COMMAND:-up}
    stop_grace_period: 1m
    # workbench/relay connects each port to the container's loopback address.
    ports:
      - "127.0.0.1:8081:61081"  # the schema registry
      - "127.0.0.1:8088:61088"  # the console
      - "127.0.0.1:9092-9096:62092-62096"  # the brokers
      - "127.0.0.1:9592-9597:62592-62597"  # the nodes of a drill, and their metrics

  # Passes its terminal to the workbench if that is running, and works alone otherwise.
  lab:
    <<: *container
    profiles: [terminal]  # The profile keeps `up` from starting this service and from building the image twice.
    stdin_open: true
    tty: true

volumes:
  keep:
    name: kraftlab-workbench
