# shellcheck shell=bash disable=SC2154  # tests/run sets $root, $build and $state
# Apache Kafka's jars, the Python clients, Prometheus and MIT Kerberos.

source "$root/tests/support/install.sh"

link_peers_to_cache() {
  local name
  for name in peers twin docker; do link_to_cache "$state/$name"; done
  # Outside CI it is also the environment of a learner, who installs other packages there.
  if [[ ${CI:-} == true ]]; then
    link_to_cache "$state/venv" "venv-$({ python3 -VV; cat "$root/tests/clients/requirements.txt"; } | sha256sum | cut -c1-16)"
  fi
}

# Sets KRAFTLAB_KAFKA_LIBS; unsets it and returns 1 if the jars cannot be fetched.
fetch_apache_kafka() {
  KRAFTLAB_KAFKA_LIBS=$(readlink -m "$state/peers/kafka-4.4.0")  # the class archive holds for one path
  export KRAFTLAB_KAFKA_LIBS
  install_jars "$root/tests/conformance/pom.xml" "$KRAFTLAB_KAFKA_LIBS" &&
    install_jars "$root/tests/zookeeper/pom.xml" "$state/peers/kafka-2.8.2" &&
    install_jars "$root/tests/clients/pom.xml" "$state/peers/kafka-4.3.0" &&
    compgen -G "$KRAFTLAB_KAFKA_LIBS/*.jar" >/dev/null && return
  rm -f "$KRAFTLAB_KAFKA_LIBS/pom.xml"  # the next run fetches them again
  unset KRAFTLAB_KAFKA_LIBS
  return 1
}

fetch_python_clients() {
  install_python_packages "$root/tests/clients/requirements.txt" "$state/venv"
}

# fetch_server COMMAND DEBIAN_PACKAGE...: puts the command on the PATH, and installs nothing.
fetch_server() {
  local package folder=$state/peers/$1
  command -v "$1" >/dev/null && return
  for package in "${@:2}"; do
    unpack_debian_package "$package" "$folder" || return
  done
  export PATH=$PATH:$folder/usr/bin:$folder/usr/sbin
}

fetch_servers() {
  local status=0
  fetch_server prometheus prometheus || status=1
  fetch_server krb5kdc krb5-kdc krb5-admin-server krb5-user || status=1
  return $status
}

# Where the tests in Python find the programs.
export_folders() {
  export KRAFTLAB_ROOT=$root KRAFTLAB_BUILD=$build KRAFTLAB_DIST=$build/kafka
}
