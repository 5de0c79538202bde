#!/bin/sh
# Runs the native tool that has this script's name. Finds its own tree through links, so that the
# tree can be moved and linked to.
self=$0
case $self in */*) ;; *) [ -e "$self" ] || self=$(command -v -- "$self") ;; esac
while [ -L "$self" ]; do
  link=$(readlink -- "$self")
  case $link in /*) self=$link ;; *) self=${self%/*}/$link ;; esac
done
case $self in */*) bin=${self%/*} ;; *) bin=. ;; esac
if [ "${self##*/} $1" = "kafka-run-class.sh kafka.Kafka" ]; then  # as test fixtures start a broker
  shift
  exec "$bin/kafka-server-start.sh" "$@"
fi
program=$bin/../libs/kafka-tools
if [ ! -x "$program" ]; then  # the first build goes on
  case "${self##*/} $*" in
    *--zookeeper*) ;;
    kafka-topics.sh* | kafka-console-producer.sh* | kafka-console-consumer.sh* | kafka-storage.sh* | *-server-stop.sh*)
      exec "$bin/../../kafka-first-tools" "${self##*/}" "$@" ;;
  esac
  exec "$bin/../../when-built" "$program" "${self##*/}" "$@"
fi
exec "$program" "${self##*/}" "$@"
