# Finds out which program uses a port, so that an error can name it. Sourced by ./lab.

port_taken() { (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; }

# who_listens PORT: " by ...", or nothing if the owner is unknown. Asks Docker first: the listening
# process is then root's docker-proxy, but the user has to stop the container.
who_listens() {
  container_on "$1" || process_on "$1" || docker_proxy_on "$1" || user_on "$1"
}

container_on() {
  local found
  command -v docker >/dev/null || return 1
  found=$(timeout 3 docker ps --filter "publish=$1" \
    --format '{{.Names}} {{.Label "com.docker.compose.project.working_dir"}}' 2>/dev/null | head -1)
  [[ -n $found ]] || return 1
  local name=${found%% *} folder=${found#* }
  if [[ -n $folder ]]; then
    echo " by the Docker container $name (to stop it: cd $folder && docker compose down)"
  else
    echo " by the Docker container $name (to stop it: docker stop $name)"
  fi
}

# sockets_on PORT: user id and inode of each that listens there.
sockets_on() {
  awk -v port="$(printf ':%04X' "$1")" \
    '$4 == "0A" && substr($2, length($2) - 4) == port {print $8, $10}' /proc/net/tcp /proc/net/tcp6 2>/dev/null
}

# Only root can see the sockets of other users' processes.
process_on() {
  local user inode descriptor pid
  while read -r user inode; do
    descriptor=$(find /proc/[0-9]*/fd -lname "socket:\[$inode\]" -print -quit 2>/dev/null)
    [[ -n $descriptor ]] || continue
    pid=${descriptor#/proc/}
    pid=${pid%%/*}
    echo " by $(<"/proc/$pid/comm") (pid $pid)"
    return
  done < <(sockets_on "$1")
  return 1
}

# Every user can read a process's command line.
docker_proxy_on() {
  local file
  for file in /proc/[0-9]*/cmdline; do
    if tr '\0' ' ' 2>/dev/null <"$file" | grep -q -- "docker-proxy .*-host-port $1 "; then
      echo " by a Docker container (sudo docker ps names it)"
      return
    fi
  done
  return 1
}

user_on() {
  local user inode
  read -r user inode < <(sockets_on "$1") || return 1
  echo " by a process of $(id -nu "$user" 2>/dev/null || echo "user $user") (sudo ss -ltnp 'sport = :$1' names it)"
}
