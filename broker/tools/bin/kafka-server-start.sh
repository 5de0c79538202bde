#!/bin/sh
# Starts a broker or controller in the foreground:
#   kafka-server-start.sh [-daemon] server.properties [--override property=value]*
# Its log also goes to logs/server.log (or $LOG_DIR), or to $KRAFTLAB_LOG_FILE; if that is empty, to no file.
# -daemon starts it in the background; its output goes to kafkaServer.out in that folder.
# As zookeeper-server-start.sh, it starts the controller that answers in ZooKeeper's place.
self=$0
case $self in */*) ;; *) [ -e "$self" ] || self=$(command -v -- "$self") ;; esac
while [ -L "$self" ]; do
  link=$(readlink -- "$self")
  case $link in /*) self=$link ;; *) self=${self%/*}/$link ;; esac
done
case $self in */*) base=${self%/*}/.. ;; *) base=.. ;; esac
case ${self%.sh} in
  *zookeeper-server-start) kind=zookeeper out=zookeeper.out ;;
  *) kind=server out=kafkaServer.out ;;
esac

daemon=
while :; do
  case ${1-} in
    -daemon) daemon=yes && shift ;;
    -name) shift 2 ;;  # a label of the Java process
    -loggc | -nogc) shift ;;
    *) break ;;
  esac
done
if [ $# -eq 0 ]; then
  echo "USAGE: $0 [-daemon] $kind.properties [--override property=value]*" >&2
  exit 1
fi

# config/server.properties means the tree's own when the current directory has none.
case $1 in
  -*) ;;
  *) if [ ! -e "$1" ] && [ -e "$base/$1" ]; then
       file=$base/$1
       echo "$1 does not exist; using $file" >&2
       shift
       set -- "$file" "$@"
     fi ;;
esac
if [ "$kind" = zookeeper ]; then set -- --zookeeper "$@"; fi

logs=${LOG_DIR:-$base/logs}
export KRAFTLAB_LOG_FILE="${KRAFTLAB_LOG_FILE-$logs/server.log}"
if [ -z "$daemon" ]; then
  exec "$base/libs/kafka-server" "$@"
fi
mkdir -p "$logs" || exit 1
nohup "$base/libs/kafka-server" "$@" >"$logs/$out" 2>&1 </dev/null &
