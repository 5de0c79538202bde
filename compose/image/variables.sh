# shellcheck shell=sh disable=SC2154  # common.sh sets $docker
# Turns every vendor's variables into those of apache/kafka, and sets KRAFTLAB_VENDOR.
# Reading this file a second time changes nothing.

# An env_file that was saved on Windows leaves a carriage return at the end of each value.
for name in $(variables '*' '\r$'); do
  export "$name=$(value_of "$name" | tr -d '\r')"
done

KRAFTLAB_VENDOR=${KRAFTLAB_VENDOR:-$("$docker/identify")}
export KRAFTLAB_VENDOR
if [ "$KRAFTLAB_VENDOR" != unknown ] && [ -z "$(rows role "$KRAFTLAB_VENDOR")" ]; then
  refuse "KRAFTLAB_VENDOR=$KRAFTLAB_VENDOR is not in the first column of $docker/vendors.txt"
fi

rename() {
  if printenv "$1" >/dev/null && ! printenv "$2" >/dev/null; then export "$2=$(value_of "$1")"; fi
  unset "$1"
}

for prefix in $(rows prefix | grep -vx KAFKA); do
  for name in $(variables "${prefix}_*"); do rename "$name" "KAFKA_${name#"${prefix}"_}"; done
done

while read -r old new; do rename "$old" "$new"; done <<END
$(rows rename)
END

case $KRAFTLAB_VENDOR:${KAFKA_OPTS-} in
  *-Djava.security.auth.login.config=*) ;;
  bitnami:*)
    jaas=$(bitnami_file kafka_jaas.conf)
    [ -z "$jaas" ] || export KAFKA_OPTS="${KAFKA_OPTS-} -Djava.security.auth.login.config=$jaas" ;;
esac

while read -r command target; do
  [ -n "$(value_of "$command")" ] || continue
  if ! output=$(bash -c "$(value_of "$command")" </dev/null) || [ -z "$output" ]; then
    refuse "$command failed or printed nothing: $(value_of "$command"). Write the value itself in its place"
  fi
  for name in $(variables 'KAFKA_*'); do
    value=$(value_of "$name")
    export "$name=$(bash -c 'printf %s "${1//"$2"/"$3"}"' - "$value" "_{$command}" "$output")"
  done
  if [ -n "$target" ] && [ -z "$(value_of "$target")" ]; then export "$target=$output"; fi
  unset "$command"
done <<END
$(rows command)
END

while read -r name pattern; do
  # shellcheck disable=SC2254  # the table holds a pattern
  case $(value_of "$name") in
    '') ;;
    $pattern) refuse "$name=$(value_of "$name") asks for SASL or TLS in ZooKeeper, which kraftlab does not support. Remove the variable" ;;
  esac
done <<END
$(rows refuse "$(rows role "$KRAFTLAB_VENDOR" | head -n 1)")
END
