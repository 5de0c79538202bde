# Completion of ./lab for bash, and for zsh by its bashcompinit. `./lab completion bash` prints it:
#   eval "$(./lab completion bash)"
# `_kraftlab_table ENTRY KEY` comes before it, made from labs/cli/commands.txt. Labs, rules and runs are
# read from the checkout whose ./lab is being typed.

_kraftlab_labs() {  # the labs by number and by name
  local folder
  for folder in "$1"/labs/[0-9][0-9]_*; do
    folder=${folder##*/}
    printf '%s\n' "${folder%%_*}"
    folder=${folder#*_}
    printf '%s\n' "${folder//_/-}"
  done
}

_kraftlab_words() {  # what may stand behind a command
  local root=$1 command=$2 state=${KRAFTLAB_STATE:-$3/.lab} word
  if ((COMP_CWORD > 2)) && [[ " $(_kraftlab_table "$command" nodes) " == *" ${COMP_WORDS[2]} "* ]]; then
    ls "$state/cluster" 2>/dev/null | grep '^[1-9]$'
  fi
  for word in $(_kraftlab_table "$command" words); do
    case $word in
      LAB) _kraftlab_labs "$root" ;;
      RULE) sed -n 's/^ *{"\([0-9][0-9]\.[0-9]*\)".*/\1/p' "$root"/labs/[0-9]*/rules.cc 2>/dev/null ;;
      RUN) ls "$state/runs" 2>/dev/null ;;
      FILE) ;;
      *) if ((COMP_CWORD == 2)); then echo "$word"; fi ;;
    esac
  done
}

_kraftlab_complete() {
  local current=${COMP_WORDS[COMP_CWORD]} before=${COMP_WORDS[COMP_CWORD - 1]} root home choices
  root=$(cd "$(dirname "$(readlink -f "${COMP_WORDS[0]/#\~/$HOME}" 2>/dev/null || echo .)")" && pwd)
  home=$root
  if [[ ${COMP_WORDS[0]##*/} == kraftlab ]]; then root=${_kraftlab_installed:-} home=$PWD; fi
  case $before in
    --solution) COMPREPLY=($(compgen -d -- "$current")); return ;;
    --seed | --secret-seed | --runs | --port) return ;;
    --*) choices=$(_kraftlab_table "$before" words) ;;
  esac
  if ((COMP_CWORD == 1)); then choices=$(_kraftlab_table lab words)
  elif [[ -n ${choices:-} ]]; then :
  elif [[ $current == -* ]]; then choices=$(_kraftlab_table "${COMP_WORDS[1]}" options)
  else choices=$(_kraftlab_words "$root" "${COMP_WORDS[1]}" "$home")
  fi
  COMPREPLY=($(compgen -W "$choices" -- "$current"))
  # File names never go through -W, which would expand them.
  if [[ $(_kraftlab_table "${COMP_WORDS[1]}" words) == *FILE* && $current != -* ]]; then
    COMPREPLY+=($(compgen -f -- "$current"))
  fi
}

complete -F _kraftlab_complete ./lab lab
