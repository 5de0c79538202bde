# shellcheck shell=bash disable=SC2154  # ./lab sets the folders, and install.sh $compiler
# The builder of ./lab: configures the quick build (labs/packaging/quick_build.cmake), runs it, and
# says how far it is.

# CMake reads CXX only when it configures a folder for the first time.
forget_other_compiler() {
  [[ -n ${CXX:-} && -f $build/CMakeCache.txt ]] || return 0
  local known
  known=$(sed -n 's/^CMAKE_CXX_COMPILER:[A-Z]*=//p' "$build/CMakeCache.txt")
  if [[ ! $known -ef $(command -v "${compiler[0]}") ]]; then
    note "CXX names another compiler than $known: configuring anew ..."
    rm -f "$build/CMakeCache.txt" "$build/build.ninja" "$build"/CMakeFiles/[0-9]*/CMakeCXXCompiler.cmake
  fi
}

cached() { sed -n "s/^$1:[A-Z]*=//p" "$build/CMakeCache.txt"; }  # cached CMAKE_VARIABLE

# The sources that compile outside their large units, as a list of CMake. One that was edited since the
# last build joins them, and stays. An update of many files is no edit.
files_alone() {
  local edited all edited_max=10 all_max=40
  mapfile -t all < <(cached KRAFTLAB_ALONE | sed 's/;/\n/g' | grep .)
  if [[ -f $build/.configured ]]; then
    mapfile -t edited < <(cd "$root" && find broker labs protocol tests \( -name app -o -name author \) -prune \
      -o -name '*.cc' -newer "$build/.configured" -print)
  fi
  if [[ -v edited[0] ]] && ((${#edited[@]} <= edited_max)); then
    mapfile -t all < <(printf '%s\n' "${all[@]}" "${edited[@]}" | sort -u)
    if ((${#all[@]} > all_max)); then all=("${edited[@]}"); fi
  fi
  local IFS=';'
  echo "${all[*]}"
}

# shellcheck disable=SC2120  # ./lab and the tests pass options
configure() {  # configure [-DNAME=VALUE...]
  local option options=(-DKRAFTLAB_QUICK_BUILD=ON) is_new=1 differs=0
  mkdir -p "$build" "$state"
  forget_other_compiler
  if [[ -f $build/build.ninja && $(cached KRAFTLAB_QUICK_BUILD) == ON ]]; then is_new=0; fi
  if ((is_new || $#)); then
    options+=("-DKRAFTLAB_JUMBO=${KRAFTLAB_JUMBO:-ON}" "-DKRAFTLAB_WERROR=${KRAFTLAB_WERROR:-OFF}" "$@")
  fi
  : >"$build/.configured.new"
  if ((is_new)); then
    options+=(-DCMAKE_BUILD_TYPE=Release "-DKRAFTLAB_AMPLE_MEMORY=$(($(memory_for_building) > 11000000))")
  else
    options+=("-DKRAFTLAB_ALONE=$(files_alone)")
    for option in "${options[@]#-D}"; do
      [[ $(cached "${option%%=*}") == "${option#*=}" ]] || differs=1
    done
  fi
  if ((is_new || differs)) && ! cmake -S "$root" -B "$build" -G Ninja "${options[@]}" >"$state/configure.log" 2>&1; then
    tail -20 "$state/configure.log" >&2
    die "cmake could not configure the build" "see $state/configure.log"
  fi
  mv "$build/.configured.new" "$build/.configured"
}

# In kB: what is free on the machine, or less if a container or a cgroup has a limit.
memory_for_building() {
  local memory own limit file
  memory=$(awk '/^MemAvailable/ { print $2 }' /proc/meminfo)
  for own in '' $(awk -F: '$2 == "memory" || $2 == "" { print $3 }' /proc/self/cgroup 2>/dev/null); do
    for file in "/sys/fs/cgroup$own/memory.max" "/sys/fs/cgroup/memory$own/memory.limit_in_bytes"; do
      limit=$(cat "$file" 2>/dev/null) || continue
      if [[ $limit != max ]] && ((limit / 1024 < memory)); then memory=$((limit / 1024)); fi
    done
  done
  echo "$memory"
}

# A compiler takes up to 3 GB: with little memory fewer of them run at a time.
build_jobs() {
  local cores memory
  cores=$(nproc) memory=$(($(memory_for_building) / 3000000))
  echo $((memory < 1 ? 1 : memory < cores ? memory : cores))
}

# Until its input ends: a line that is rewritten each second, or without a terminal a new one now and then.
show_progress() {  # show_progress JOBS
  local began=$SECONDS next=2 left line has_named_note=0
  while read -r -t 1 || (($? > 128)); do
    ((SECONDS - began >= next)) || continue
    read -r left line < <(awk -v jobs="$1" -v elapsed=$((SECONDS - began)) \
      -f "$root/labs/cli/build_progress.awk" "$root/labs/cli/build_seconds.txt" "$build/plan.txt" "$build/.ninja_log")
    if ((left > 120 && !has_named_note)); then
      has_named_note=1
      if [[ -t 1 ]]; then printf '\r\e[K'; fi
      say "Meanwhile, read notes/topic.md: how Kafka names and keeps your messages."
    fi
    if [[ -t 1 ]]; then printf '\r\e[K%s' "$line"
    elif ((left > 20 || next > 2)); then say "$line"; next=$((next + 30))
    else next=30
    fi
  done
  if [[ -t 1 ]]; then printf '\r\e[K'; fi
}

# Writes plan.txt: how many lines ninja's log has now, and the steps that it will take.
plan_build() {  # plan_build TARGET...
  ninja -C "$build" build.ninja && ninja -C "$build" -t recompact && touch "$build/.ninja_log" &&
    cp "$build/build.ninja" "$build/plan.ninja" &&  # under its own name, a dry run ends at CMake's look for new files
    { wc -l <"$build/.ninja_log" && ninja -C "$build" -f plan.ninja -n "$@"; } >"$build/plan.txt"
}

run_ninja() {  # run_ninja TARGET...
  local log=$state/build.log jobs
  jobs=$(build_jobs)
  # The pipe, on descriptor 3, carries nothing: its end tells that ninja has ended.
  if ! plan_build "$@" >"$log" 2>&1 || ! ninja -C "$build" -j "$jobs" "$@" 3>&1 >"$log" 2>&1 | show_progress "$jobs"; then
    tail -40 "$log" >&2
    die "the build failed" "see $log"
  fi
  if [[ -n $(cached KRAFTLAB_ALONE) ]] && grep -q ': warning: ' "$log"; then
    grep -vE '^(\[[0-9]+/|ninja: )' "$log" >&2
    say "CI takes these warnings as errors." >&2
  fi
}

check_writable() {
  local folder
  if [[ $typed != ./lab ]]; then
    { mkdir -p "$state" 2>/dev/null && [[ -w $state ]]; } ||
      die "$(id -un) cannot write to $state" "go to a folder of your own, and run the command there"
    return
  fi
  for folder in "$root" "$state" "$build"; do
    [[ -e $folder ]] || continue
    [[ -w $folder ]] || die "$folder is read-only for $(id -un)" \
      "clone into a folder of your own, or: chown -R $(id -un) $folder"
  done
}

prepare_build() {
  [[ -f $root/CMakeLists.txt ]] || die "this copy of the labs has no sources to build; ask your teacher for the programs"
  check_writable
  install_missing build checkout
  check_compiler
  configure
}

# A no-op build is decided here, without starting anything slow, when no source is newer than it.
up_to_date() {  # up_to_date distribution|kraftlab
  if [[ ! -f $root/CMakeLists.txt ]]; then unpack_programs; return; fi
  local stamp=$build/.built-$1
  [[ -f $stamp && -x $dist/bin/kafka-server-start.sh ]] || return 1
  [[ -z $(find "$root/protocol" "$root/broker" "$root/labs" "$root/CMakeLists.txt" -newer "$stamp" -print -quit) ]]
}

# A class's template (./lab class new) has programs instead of sources.
unpack_programs() {
  [[ -x $build/kraftlab ]] && return
  [[ -r $root/grader.tar.gz ]] || die "$root/grader.tar.gz, which has the programs, is missing" "ask your teacher for this folder again"
  note "unpacking the programs ..."
  mkdir -p "$build"
  tar -xzf "$root/grader.tar.gz" -C "$build" --strip-components=1
}

# distribution: the broker and its tools; first-message: what a new machine needs of them at first.
# kraftlab: the program behind the commands; kraftlab-first: only the broker's commands, in seconds.
build_if_needed() {  # build_if_needed distribution|first-message|kraftlab|kraftlab-first
  up_to_date "$1" && return
  local began=$SECONDS what
  case $1 in
    kraftlab) what="the labs" ;;
    kraftlab-first) what="the broker's commands" ;;
    first-message) what="the broker" ;;
    *) what="the broker and its tools" ;;
  esac
  prepare_build
  note "building $what ..."
  local stamp=$build/.built-$1
  touch "$stamp.new"
  run_ninja "$1"
  mv "$stamp.new" "$stamp"
  note "built in $((SECONDS - began)) s"
}
