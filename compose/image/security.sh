# shellcheck shell=sh disable=SC2034,SC2154  # common.sh sets $properties; other scripts use $scram_users
# What the scripts need to know about the node's TLS and SASL, from its properties.

# The users that `add-bitnami-security` leaves for `launch` and `after-start`: MECHANISM NAME PASSWORD.
scram_users=$properties.scram

# The names of the node's listeners, and of the controllers' listeners, which a broker connects to.
listener_names() {
  echo "$(property listeners),$(property controller.listener.names)" | tr -d ' ' | tr , '\n' |
    sed 's/\\n//g; s/:.*//; /^$/d' | tr '[:lower:]' '[:upper:]' | sort -u
}

# protocol_of LISTENER: prints the listener's security protocol.
protocol_of() {
  mapped=$(property listener.security.protocol.map | tr -d ' ' | tr , '\n' | sed -n "s/\\\\n//g; s/^$1://Ip")
  echo "${mapped:-$1}" | tr '[:lower:]' '[:upper:]' | grep -xE 'SSL|SASL_SSL|SASL_PLAINTEXT' || echo PLAINTEXT
}

# listeners_with SSL|SASL: prints the names of the listeners whose protocol includes it.
listeners_with() {
  for each in $(listener_names); do
    case $(protocol_of "$each") in *"$1"*) echo "$each" ;; esac
  done
}

inter_broker_listener() {
  named=$(property inter.broker.listener.name)
  named=${named:-$(property security.inter.broker.protocol)}
  echo "${named:-PLAINTEXT}" | tr '[:lower:]' '[:upper:]'
}

lower_case() { echo "$1" | tr '[:upper:]' '[:lower:]'; }

# put KEY VALUE: appends a property, which overrides any earlier line.
put() { printf '%s=%s\n' "$1" "$2" >>"$properties"; }

# put_default KEY VALUE: appends a property unless it is set already or VALUE is empty.
put_default() { [ -n "$(property "$1")" ] || [ -z "$2" ] || put "$1" "$2"; }

# listener_property LISTENER KEY: prints the listener's own value of KEY, or else the node's.
listener_property() {
  own=$(property "listener.name.$(lower_case "$1").$2")
  printf '%s\n' "${own:-$(property "$2")}"
}

jaas_file() {
  printf '%s\n' "${KAFKA_OPTS-}" | tr -s '[:space:]' '\n' |
    sed -n 's/^-Djava\.security\.auth\.login\.config=\(file:\)\{0,1\}//p' | tail -n 1
}

# own_login LISTENER: the first module with a username in the listener's section of the JAAS file.
own_login() {
  for section in "$(lower_case "$1").KafkaServer" KafkaServer; do
    sed 's|^[[:space:]]*//.*||' "$(jaas_file)" | tr '\r\n' '  ' |
      grep -oE "(^|[^.[:alnum:]])${section}[[:space:]]*\{(\"[^\"]*\"|[^}\"])*" | sed 's/^[^{]*{//' |
      grep -oE '[[:alnum:].]+LoginModule("[^"]*"|[^;"])*;' | grep -m 1 'username[[:space:]]*=' && break
  done | sed 's/\\/&&/g'
}

# write_client_config LISTENER MECHANISM_KEY FILE: a tool with these properties connects as the node does.
write_client_config() (
  umask 077
  protocol=$(protocol_of "$1")
  {
    echo "security.protocol=$protocol"
    case $protocol in *SSL)
      for key in keystore.type keystore.location keystore.password keystore.key keystore.certificate.chain key.password \
        truststore.type truststore.location truststore.password truststore.certificates; do
        value=$(listener_property "$1" "ssl.$key")
        [ -z "$value" ] || printf '%s\n' "ssl.$key=$value"
      done
      # Skip the host name check, because tools reach the broker at localhost, which its certificate may lack.
      if [ "$1" = "$(inter_broker_listener)" ] || grep -qE 'ssl\.endpoint\.identification\.algorithm=(" *")? *$' "$properties"; then
        echo ssl.endpoint.identification.algorithm=
      fi ;;
    esac
    case $protocol in SASL*)
      mechanism=$(property "$2")
      login=$(property "listener.name.$(lower_case "$1.$mechanism").sasl.jaas.config")
      [ -n "$login" ] || [ ! -r "$(jaas_file)" ] || login=$(own_login "$1")
      printf '%s\n' "sasl.mechanism=$mechanism" "sasl.jaas.config=$login" ;;
    esac
  } >"$3"
)
