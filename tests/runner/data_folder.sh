# shellcheck shell=bash disable=SC2154  # tests/run sets $reports
# Where the tests keep their data. One stalled fsync can cost a node its leadership, so this is a tmpfs if one has room.

data_folder=''  # empty: the data is in the usual temporary folder

# A container's /dev/shm has only 64 MB, and some are mounted noexec. The tests write programs, too.
use_tmpfs() {
  local parent=${KRAFTLAB_TEST_TMPFS:-/dev/shm} needed_kb=$((4 << 20)) free_kb memory_kb
  free_kb=$(df -Pk "$parent" 2>/dev/null | awk 'NR == 2 { print $4 }')
  memory_kb=$(awk '/^MemAvailable:/ { print $2 }' /proc/meminfo)
  if ((free_kb >= needed_kb && memory_kb >= 2 * needed_kb)) && data_folder=$(mktemp -d "$parent/tests-XXXXXX"); then
    trap remove_data_folder EXIT
    if cp /bin/sh "$data_folder/sh" && "$data_folder/sh" -c : 2>/dev/null && rm "$data_folder/sh"; then
      chmod 755 "$data_folder"
      return
    fi
    remove_data_folder
  fi
  echo "The tests keep their data on the disk: $parent lacks 4 GB of room or is noexec, or less than 8 GB of memory is free."
}

remove_data_folder() {
  [[ -n $data_folder ]] || return 0
  chmod -R u+rwX "$data_folder"
  rm -rf "$data_folder"
  data_folder=''
}

# keep_data_of_failures REPORT. support/data_folders.py has emptied the folder of each test that passed.
keep_data_of_failures() {
  [[ -n $data_folder ]] || return 0
  cp -a "$data_folder/." "${1%.xml}-data" && echo "The files of the failed tests are in ${1%.xml}-data."
}
