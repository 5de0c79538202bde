#!/bin/sh
# ZooKeeper's own script, as far as containers use it.
set -eu
case ${1-} in
  start-foreground) exec /etc/kafka/docker/zookeeper ;;
  status)
    port=$(sed -n 's/^clientPort=//p' /tmp/zoo.cfg 2>/dev/null | tail -n 1)
    port=${port:-2181}
    echo srvr | nc -w 5 localhost "$port" | grep '^Mode:' ||
      { echo "ZooKeeper does not answer on localhost:$port" >&2 && exit 1; } ;;
  *) echo "usage: zkServer.sh start-foreground|status" >&2 && exit 1 ;;
esac
