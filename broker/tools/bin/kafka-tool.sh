#!/bin/sh
# Runs the native tool that has this script's name, with or without .sh. Finds its own tree through
# links, so that the tree can be moved and linked to.
self=$0
case $self in */*) ;; *) [ -e "$self" ] || self=$(command -v -- "$self") ;; esac
while [ -L "$self" ]; do
  link=$(readlink -- "$self")
  case $link in /*) self=$link ;; *) self=${self%/*}/$link ;; esac
done
case $self in */*) bin=${self%/*} ;; *) bin=. ;; esac
name=${self##*/}
name=${name%.sh}.sh
program=$bin/../libs/kafka-tools
if [ ! -x "$program" ]; then  # the first build goes on
  case "$name $*" in
    *--zookeeper*) ;;
    kafka-topics.sh* | kafka-console-producer.sh* | kafka-console-consumer.sh* | kafka-storage.sh* | *-server-stop.sh*)
      exec "$bin/../../kafka-first-tools" "$name" "$@" ;;
  esac
  exec "$bin/../../when-built" "$program" "$name" "$@"
fi
exec "$program" "$name" "$@"
