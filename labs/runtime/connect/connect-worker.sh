#!/bin/bash
# connect-distributed.sh and connect-standalone.sh: Apache Kafka's own worker, with its file connectors.
# It needs a JDK. The first start fetches the jars into LAB_CACHE, or else ~/.cache/kraftlab.
set -euo pipefail
self=$(readlink -f "$0")
name=${self##*/}
if [[ ${name%.sh} == connect-standalone ]]; then
  main=ConnectStandalone files='connect-standalone.properties [connector1.properties ...]'
else
  main=ConnectDistributed files=connect-distributed.properties
fi
if (($# == 0)) || [[ $1 == --help ]]; then
  echo "USAGE: $0 [-daemon] $files"
  exit 1
fi

export LAB_CACHE=${LAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kraftlab}
read -ra options <<<"${KAFKA_HEAP_OPTS:--Xmx512M} ${KAFKA_OPTS:-}"
worker=("${self%/*}/runtime/bin/lab-java" --connect
  -Dorg.slf4j.simpleLogger.log.org.apache.kafka.connect.runtime.Connect=info
  "${options[@]}" "org.apache.kafka.connect.cli.$main")
if [[ $1 != -daemon ]]; then exec "${worker[@]}" "$@"; fi
logs=${LOG_DIR:-${self%/*/*}/logs}
mkdir -p "$logs"
nohup "${worker[@]}" "${@:2}" >"$logs/${main/#C/c}.out" 2>&1 </dev/null &
