#!/bin/sh
# ZooKeeper's name for zookeeper-shell.sh: zkCli.sh [-server HOST:PORT] [COMMAND]
set -eu
server=localhost:2181
if [ "${1-}" = -server ]; then
  server=${2:?"-server needs HOST:PORT"}
  shift 2
fi
exec /opt/kafka/bin/zookeeper-shell.sh "$server" "$@"
