# shellcheck shell=bash
# Installs what the tests and the linters take from package registries. Each function does nothing
# if its list of versions is the one that it installed last, and returns 1 if it cannot install.

export KRAFTLAB_CACHE=${KRAFTLAB_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/kraftlab}

# link_to_cache FOLDER [NAME]: makes it a link into the cache, which every checkout shares. A real folder stays.
link_to_cache() {
  local target=$KRAFTLAB_CACHE/${2:-${1##*/}}
  if [[ -L $1 || ! -e $1 ]]; then mkdir -p "${1%/*}" "$target" && ln -sfn "$target" "$1"; fi
}

# use_empty_cache STATE: for --no-cache.
use_empty_cache() {
  export KRAFTLAB_CACHE=$1/empty-cache CCACHE_DIR=$1/empty-cache/ccache
  rm -rf "$KRAFTLAB_CACHE"
}

# with_retry LOG COMMAND...: a registry that fails once often answers a moment later.
with_retry() {
  local log=$1
  shift
  timeout 600 "$@" >"$log" 2>&1 && return
  echo "$1 failed; trying once more"
  sleep "${KRAFTLAB_RETRY_SECONDS:-10}"
  timeout 600 "$@" >>"$log" 2>&1 && return
  tail -5 "$log"
  echo "the whole log: $log"
  return 1
}

# install_python_packages REQUIREMENTS VENV
install_python_packages() {
  cmp -s "$1" "$2/requirements.txt" && return
  python3 -m venv "$(readlink -m "$2")" &&
    with_retry "$2/pip.log" "$2/bin/pip" -q --disable-pip-version-check install -r "$1" &&
    cp "$1" "$2/requirements.txt"
}

# install_node_packages FOLDER_OF_THE_LOCK_FILE FOLDER
install_node_packages() {
  cmp -s "$1/package-lock.json" "$2/installed.json" && return
  mkdir -p "$2" && cp "$1/package.json" "$1/package-lock.json" "$2/" &&
    with_retry "$2/npm.log" npm ci --prefix "$(readlink -f "$2")" --ignore-scripts --no-audit --no-fund --no-update-notifier &&
    cp "$1/package-lock.json" "$2/installed.json"
}

# install_jars POM FOLDER. Maven's repository is beside the folder, so that a restored cache has both.
# The plugin has the version that lab-java names, whose test uses that repository as its mirror.
install_jars() {
  local repository=${2%/*}/maven
  [[ -d $repository ]] && cmp -s "$1" "$2/pom.xml" && return
  rm -f "$2/classes.jsa"
  mkdir -p "$2" &&
    with_retry "$2.log" mvn -q -B -U -f "$1" -Dmaven.repo.local="$repository" validate \
      dependency:3.11.0:copy-dependencies -DoutputDirectory="$2" &&
    cp "$1" "$2/pom.xml"
}

# unpack_debian_package NAME FOLDER: for a program whose installation would start a server.
unpack_debian_package() {
  [[ -e $2/$1.unpacked ]] && return
  mkdir -p "$2" &&
    (cd "$2" && with_retry "$2.log" apt-get download "$1" && dpkg-deb -x "$1"_*.deb . && rm "$1"_*.deb && touch "$1.unpacked")
}

# archive_classes TESTS VENV: of the jars in KRAFTLAB_KAFKA_LIBS.
archive_classes() {
  PYTHONPATH=$1 "$2/bin/python" -m support.class_archive ||
    echo "Apache Kafka's classes could not be archived, so its nodes start slowly"
}
