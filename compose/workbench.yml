# The labs on a machine that has only Docker. From the checkout's root:
#
#   docker compose -f compose/workbench.yml run --rm lab              a shell with ./lab and all it needs
#   docker compose -f compose/workbench.yml run --rm lab grade 01     one command
#
# The checkout is mounted, so work/ and .lab/ (progress, evidence) are on your machine. What is built
# is kept in a volume of Docker's: `docker compose -f compose/workbench.yml down -v` throws it away.
services:
  lab:
    image: kraftlab-workbench:latest
    pull_policy: never  # it is built here and stands in no registry
    build:
      context: ..
      dockerfile: compose/workbench/Dockerfile
    init: true
    stdin_open: true
    tty: true
    environment:
      TERM:
      NO_COLOR:
      LANG: ${LANG:-C.UTF-8}
      KRAFTLAB_STATE: /kraftlab/.lab/workbench
    volumes:
      - ..:/kraftlab
      - keep:/keep

volumes:
  keep:
    name: kraftlab-workbench
