# shellcheck shell=bash disable=SC2154  # ./lab sets $state, and packages.sh $unpacked_boost
# The installer's calls of apt. Only the functions under "as root" use sudo or change the system.

# --- as the user ------------------------------------------------------------------------------

apt_folder='' apt_options=() apt_update_failed=0

# The system's package lists may be old or empty, and only root can update them. This fetches current lists
# into a temporary folder, which the functions of this section use from now on. It sets the trap for EXIT.
fetch_own_lists() {
  [[ -z $apt_folder ]] || return 0
  note "reading the package lists ..."
  apt_folder=$(mktemp -u)
  mkdir -m 755 "$apt_folder"  # Under root, apt downloads as the user _apt, who needs access.
  trap 'rm -rf "$apt_folder"' EXIT
  mkdir -p "$apt_folder/lists/partial" "$state"
  # The hooks in APT::Update write to the system.
  printf '%s\n' '#clear APT::Update;' 'APT::Update::Error-Mode "any";' 'Acquire::Languages "none";' >"$apt_folder/apt.conf"
  apt_options=(-c "$apt_folder/apt.conf" -o "Dir::State::lists=$apt_folder/lists" -o "Dir::Cache=$apt_folder"
    -o Dir::Cache::pkgcache=pkgcache.bin)
  apt-get update "${apt_options[@]}" >"$state/apt-update.log" 2>&1 || apt_update_failed=1
  if lacks_system_lists; then apt_options=(); fi  # A mirror's password may be readable only for root.
}

apt_policy() { LC_ALL=C apt-cache policy "$1" "${apt_options[@]}" 2>/dev/null; }

# The version that apt would install. Empty if there is none.
apt_candidate() { apt_policy "$1" | sed -n 's/^ *Candidate: \([0-9].*\)/\1/p'; }

apt_offers() { [[ -n $(apt_candidate "$1") ]]; }

# Whether the update failed for the system's own source, which alone has libc6. A third party's source does not count.
lacks_system_lists() { ((apt_update_failed)) && [[ $(apt_policy libc6) != *' Packages'* ]]; }

simulate_install() { LC_ALL=C apt-get install --simulate --no-install-recommends "${apt_options[@]}" "$@" 2>&1; }

installs_without_removal() { ((!$#)) || simulate_install --no-remove "$@" >/dev/null; }

# The packages that apt would remove to install these, in one line.
removed_by() { { simulate_install "$@" || true; } | awk '$1 == "Remv" { printf "%s%s", gap, $2; gap = " " }'; }

# The version in the names of Boost's packages: the installed one, or else the system's default, but at least 1.81.
boost_version() {
  if installed_boost; then return; fi
  if [[ $(apt_candidate libboost-dev) =~ ^1\.([0-9]+) ]] && ((BASH_REMATCH[1] > 81)); then say "${BASH_REMATCH[0]}"
  else say 1.81
  fi
}

# Unpacks Boost's packages without installing them. The folder appears only when it is complete.
unpack_boost() {  # Usage: unpack_boost PACKAGE...
  local file new=$unpacked_boost.new
  fetch_own_lists
  note "unpacking Boost into ${unpacked_boost#"$root"/} ..."
  (cd "$apt_folder" && apt-get download "${apt_options[@]}" "$@") >"$state/download.log" 2>&1 ||
    apt_failed "Boost could not be downloaded" "$state/download.log"
  rm -rf "$new" "$unpacked_boost"
  for file in "$apt_folder"/*.deb; do
    dpkg-deb -x "$file" "$new" || die "Boost could not be unpacked into $new" "if the disk is full, free some space"
  done
  mv "$new/usr" "$unpacked_boost"
  rm -rf "$new"
}

# Exits with apt's last errors. It advises another attempt only if the log shows a temporary cause.
apt_failed() {  # Usage: apt_failed WHAT LOG [ADVICE...]
  tail -5 "$2" >&2
  if grep -q 'Could not get lock' "$2"; then
    die "$1, because another program is using apt" "wait until it has finished, then run the same command again"
  elif grep -q 'Failed to fetch' "$2"; then
    die "$1, because a download failed" "see $2" "check the network and apt's sources, then run the same command again" "${@:3}"
  fi
  die_with_workbench "$1" "apt's errors are above, and its whole output is in $2" "${@:3}"
}

# --- as root ----------------------------------------------------------------------------------

is_root() { [[ $(id -u) == 0 ]]; }

# Usage: as_root [NAME=VALUE...] COMMAND...
as_root() { if is_root; then env "$@"; else sudo env "$@"; fi; }

# A broken source does not matter unless a package is missing afterward, which the installation reports.
update_system_lists() {
  as_root apt-get update >"$state/apt-update.log" 2>&1 ||
    note "apt could not read some of its sources (log: ${state#"$root"/}/apt-update.log). Using the others."
}

# Without NEEDRESTART_MODE, Ubuntu restarts the services whose libraries were upgraded.
apt_install() {
  as_root LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=l \
    apt-get install -y --no-remove --no-install-recommends "$@" >>"$state/install.log" 2>&1
}
