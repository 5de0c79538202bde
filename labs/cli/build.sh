# shellcheck shell=bash disable=SC2154  # ./lab sets the folders,
# The builder of ./lab: configures a preset of CMakePresets.json, runs the build, and says how far it is.

cached() {  # cached VARIABLE: prints the variable's value in CMake's cache.
  if [[ -f $build/CMakeCache.txt ]]; then sed -n "s/^$1:[A-Z]*=//p" "$build/CMakeCache.txt"; fi
}

# A plain `cmake -B build` writes Makefiles. They build the same programs, but give no estimate of the time.
uses_make() { [[ $(cached CMAKE_GENERATOR) == 'Unix Makefiles' ]]; }

# A build keeps its preset until ./lab build asks for the other one.
wanted_preset=''
preset() {
  local name=${wanted_preset:-$(cached KRAFTLAB_PRESET)}
  echo "${name:-quick}"
}

# CMake chooses the compiler only when it configures a folder for the first time. A folder without a
# preset keeps a compiler that its user chose, as long as that compiler fits.
needs_other_compiler() {
  local compiler
  read -ra compiler <<<"$(cached CMAKE_CXX_COMPILER) $(cached CMAKE_CXX_COMPILER_ARG1)"
  ((${#compiler[@]})) || return 1
  if [[ -n ${CXX:-} ]]; then [[ ! ${compiler[0]} -ef $(command -v "${CXX%% *}") ]]
  elif [[ -n $(old_compiler) ]]; then return 0
  elif [[ -z $(cached KRAFTLAB_PRESET) ]]; then [[ ${compiler[0]} == @(*/c++|"$(find_compiler gcc)") ]]
  else [[ $(cached KRAFTLAB_PRESET) != "$(preset)" ]]
  fi
}

# CMake also keeps the place of the sources and of Boost, even if they have moved.
has_stale_paths() {
  local sources boost
  sources=$(cached CMAKE_HOME_DIRECTORY) boost=$(cached BOOST_URL_LIBRARY)
  if [[ -n $sources && ! -f $sources/CMakeLists.txt ]]; then return; fi
  [[ -n $boost && ! -e $boost ]]
}

# Deletes CMake's configuration, and prints the options that the next one must keep.
forget_configuration() {
  sed -nE 's/^(KRAFTLAB_(TESTS|BENCH|SANITIZE)|CMAKE_(CXX_FLAGS|PREFIX_PATH|INSTALL_PREFIX)):[A-Z]*=./-D&/p' \
    "$build/CMakeCache.txt"
  rm -f "$build/CMakeCache.txt" "$build"/{build.ninja,Makefile} "$build"/CMakeFiles/[0-9]*/CMakeCXXCompiler.cmake
}

# Prints, as a CMake list, the sources that compile outside their large units. A file that was edited since the last
# build joins the list for good, unless many files changed at once, as in an update.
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
configure() {  # Usage: configure [-DNAME=VALUE...]
  local option options=() name command=(cmake -S "$root" -B "$build") is_new=1 differs=0
  name=$(preset)
  mkdir -p "$build" "$state"
  if needs_other_compiler || has_stale_paths; then mapfile -t options < <(forget_configuration); fi
  if uses_make; then command+=(-G 'Unix Makefiles'); fi
  if [[ (-f $build/build.ninja || -f $build/Makefile) && $(cached KRAFTLAB_PRESET) == "$name" ]]; then is_new=0; fi
  if ((is_new || $#)); then
    options+=("-DKRAFTLAB_JUMBO=${KRAFTLAB_JUMBO:-ON}" "-DKRAFTLAB_WERROR=${KRAFTLAB_WERROR:-OFF}" "$@")
  fi
  : >"$build/.configured.new"
  if ((is_new)); then
    command+=(--preset "$name")
    rm -f "$build"/.built-*
  else
    options+=("-DKRAFTLAB_ALONE=$(files_alone)")
    for option in "${options[@]#-D}"; do
      [[ $(cached "${option%%=*}") == "${option#*=}" ]] || differs=1
    done
  fi
  if ((is_new || differs)) && ! "${command[@]}" "${options[@]}" >"$state/configure.log" 2>&1; then
    tail -20 "$state/configure.log" >&2
    die "cmake could not configure the build" "see $state/configure.log"
  fi
  mv "$build/.configured.new" "$build/.configured"
}

# Prints the memory in kB that is free on the machine, or less if a container or a cgroup has a limit.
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

# With little memory, fewer compilers run at a time.
build_jobs() {
  local cores memory each=3000000
  if [[ $(cached CMAKE_CXX_COMPILER) == *clang* && $(preset) == quick ]]; then each=2500000; fi
  cores=$(nproc) memory=$(($(memory_for_building) / each))
  echo $((memory < 1 ? 1 : memory < cores ? memory : cores))
}

# Shows the build's progress until stdin ends. On a terminal it rewrites one line each second, and otherwise it prints a
# new line now and then.
show_progress() {  # Usage: show_progress JOBS
  local next=$((SECONDS + 2)) left line
  while read -r -t 1 || (($? > 128)); do
    ((SECONDS >= next)) || continue
    read -r left line < <(progress "$1")
    if [[ -t 1 ]]; then printf '\r\e[K%s' "$line"; continue; fi
    if ((left > 20)); then say "$line"; fi
    next=$((SECONDS + 30))
  done
  if [[ -t 1 ]]; then printf '\r\e[K'; fi
}

# The seconds that the planned build still needs, and a line for its user.
progress() {  # Usage: progress JOBS
  awk -v jobs="$1" -v elapsed=$((SECONDS - build_began)) -f "$root/labs/cli/build_progress.awk" \
    "$root/labs/cli/build_seconds.txt" "$build/plan.txt" "$build/.ninja_log"
}

build_failed() {
  tail -40 "$state/build.log" >&2
  die "the build failed" "see $state/build.log"
}

# Writes plan.txt: how many lines ninja's log has now, and the steps that it will take.
plan_build() {  # Usage: plan_build TARGET...
  local left
  build_began=$SECONDS
  touch "$build/.planned"
  if uses_make; then : >"$state/build.log"; return; fi
  {
    ninja -C "$build" build.ninja && ninja -C "$build" -t recompact && touch "$build/.ninja_log" &&
      # A dry run of build.ninja itself would stop at CMake's check for new files, so a copy is used.
      cp "$build/build.ninja" "$build/plan.ninja" &&
      { wc -l <"$build/.ninja_log" && ninja -C "$build" -f plan.ninja -n "$@"; } >"$build/plan.txt"
  } >"$state/build.log" 2>&1 || build_failed
  read -r left _ < <(progress "$(build_jobs)")
  if ((left > 120)); then say "Meanwhile, read notes/topic.md: how Kafka names and keeps your messages."; fi
}

make_targets() {  # Usage: make_targets TARGET...
  local log=$state/build.log jobs
  jobs=$(build_jobs)
  if uses_make; then
    cmake --build "$build" -j "$jobs" --target "$@" >>"$log" 2>&1
  else  # The pipe, on descriptor 3, carries nothing: its end tells that ninja has ended.
    ninja -C "$build" -j "$jobs" "$@" 3>&1 >>"$log" 2>&1 | show_progress "$jobs"
  fi
}

# Builds a part of the plan. The progress that it shows is that of the whole plan.
build_stage() {  # Usage: build_stage TARGET...
  local log=$state/build.log target
  if ! make_targets "$@"; then
    # An upgraded package's headers have the time at which it was made, so only the compiler notices them.
    grep -q 'has been modified since the precompiled header' "$log" || build_failed
    note "The system's headers have changed, so everything is compiled again ..."
    find "$build/CMakeFiles" -name '*.h.o' -delete
    # After an upgrade during a compilation, ccache holds the old headers' result under the new headers' key.
    CCACHE_RECACHE=1 make_targets "$@" || build_failed
  fi
  for target in "$@"; do touch -r "$build/.planned" "$build/.built-$target"; done
  if [[ -n $(cached KRAFTLAB_ALONE) ]] && grep -q ': warning: ' "$log"; then
    grep -vE '^(\[ *[0-9]+[/%]|ninja: )' "$log" >&2
    say "CI takes these warnings as errors." >&2
  fi
}

run_ninja() {  # Usage: run_ninja TARGET...
  plan_build "$@"
  build_stage "$@"
}

# One build at a time: takes the lock, on descriptor 9. Returns 1 without the lock if the other build
# has made the targets meanwhile.
lock_build() {  # Usage: lock_build [TARGET...]
  mkdir -p "$build"
  exec 9>"$build/.lock"
  flock -n 9 && return
  note "waiting for the build that is running ..."
  until flock -w 1 9; do
    if (($#)) && up_to_date "$@"; then return 1; fi
  done
}

unlock_build() { exec 9>&-; }

check_writable() {
  local folder
  if [[ ! -f $root/CMakeLists.txt ]]; then  # an installation or a class's copy builds nothing
    { mkdir -p "$state" 2>/dev/null && [[ -w $state ]]; } ||
      die "$(id -un) cannot write to $state" "go to a folder of your own, and run the command there" \
        "or: export KRAFTLAB_STATE=~/.kraftlab KRAFTLAB_WORK=~/kafka"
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
  install_build_packages
}

# A no-op build is decided here, without starting anything slow, when no source is newer than it.
up_to_date() {  # Usage: up_to_date TARGET...
  if [[ ! -f $root/CMakeLists.txt ]]; then unpack_programs; return; fi
  local target stamp
  for target in "$@"; do
    stamp=$build/.built-$target
    [[ -f $stamp && -x $dist/bin/kafka-server-start.sh ]] || return 1
    [[ -z $(find "$root/protocol" "$root/broker" "$root/labs" "$root/CMakeLists.txt" -newer "$stamp" -print -quit) ]] || return 1
  done
}

# A class's template (./lab class new) has programs instead of sources.
unpack_programs() {
  [[ -x $build/kraftlab ]] && return
  [[ -r $root/grader.tar.gz ]] || die "$root/grader.tar.gz, which has the programs, is missing" "ask your teacher for this folder again"
  note "unpacking the programs ..."
  mkdir -p "$build"
  tar -xzf "$root/grader.tar.gz" -C "$build" --strip-components=1 && return
  rm -f "$build/kraftlab"  # Without this file, the next command unpacks the programs again.
  die "the programs could not be unpacked into $build" "if the disk is full, free some space and repeat the command"
}

# The targets are `distribution` (the broker and its tools), `kraftlab` (the program behind the commands),
# `first-message` and `first-lab` (the stages of the first build), and `kraftlab-first` (only the broker's commands).
build_if_needed() {  # Usage: build_if_needed TARGET...
  up_to_date "$@" && return
  prepare_build
  if lock_build "$@"; then
    configure
    note "building ..."
    run_ninja "$@"
    note "built in $((SECONDS - build_began)) s"
  fi
  unlock_build
}
