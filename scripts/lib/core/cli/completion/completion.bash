# Tab completion for kraft-lab. It completes `jbang ALIAS@kraft-lab`, the repository's `./jbang ALIAS`, and commands
# installed with `jbang app install`. It supports zsh (in ksh emulation) and bash 3.2, the version that macOS ships.
#
# The functions that look up words return them in $_kraft_lab_reply, separated by whitespace.
# shellcheck shell=bash disable=SC2086  # Variables that hold several options are split on purpose.
if [[ -n ${ZSH_VERSION-} ]]; then
  whence compdef > /dev/null || { autoload -Uz compinit && compinit -i; }
  autoload -Uz bashcompinit && bashcompinit
fi

_kraft_lab_aliases=' @ALIASES@ '

# Looks up the options of the alias $1.
_kraft_lab_options() {
  _kraft_lab_reply=
  case $1 in
    # @OPTIONS@
  esac
}

# Looks up the values that the alias $1 accepts for $2, which is an option, '' for the first positional argument, or +
# for a later one. Each value is a literal word or a placeholder such as @files. An option without a value has no entry.
_kraft_lab_values() {
  _kraft_lab_reply=
  case $1 in
    # @VALUES@
  esac
}

# Fetches the cluster's nodes, topics or partitions ($1), using the connection options in $2. The response is cached
# for five seconds, and $_kraft_lab_at holds the time of the last fetch.
_kraft_lab_query() {
  if [[ ${_kraft_lab_cached_query-} != "$1 $2" ]] || ((SECONDS - _kraft_lab_at > 5)); then
    _kraft_lab_cached_response=$(@ASK@ $1 --timeout 1s $2 2> /dev/null < /dev/null)
    _kraft_lab_cached_query="$1 $2"
    _kraft_lab_at=$SECONDS
  fi
  _kraft_lab_reply=$_kraft_lab_cached_response
}

# The next four functions read and modify the local variables of their caller, _kraft_lab.

# Updates the parser's state with $word, one of the complete words before the cursor.
_kraft_lab_parse_word() {
  if [[ -z $command ]]; then
    # The name of an installed command already determines the alias.
    command=$word
    case " ${_kraft_lab_installed-} " in
      *" ${word##*/}="*)
        alias=${_kraft_lab_installed#*" ${word##*/}="}
        alias=${alias%% *}
        ;;
    esac
  elif [[ -z $alias ]]; then
    # Skip JBang's own arguments.
    if [[ $word == run || $word == -* ]]; then
      return 0
    fi
    alias=${word%@kraft-lab}
    if [[ $_kraft_lab_aliases != *" $alias "* ]]; then
      alias=
      is_other_script=yes
    fi
  elif [[ -n $pending_option ]]; then
    case $pending_option in
      -b | --bootstrap-server | --command-config | --data-dir | --runtime)
        connection_args="$connection_args $pending_option $word"
        ;;
    esac
    pending_option=
  else
    case $word in
      -*=*) ;;
      [!-]*) position=+ ;;
      *)
        _kraft_lab_values "$alias" "$word"
        if [[ -n $_kraft_lab_reply ]]; then
          pending_option=$word
          pending_values=$_kraft_lab_reply
        fi
        ;;
    esac
  fi
}

# Offers file names, the results of JBang's previous completion function, and the aliases of kraft-lab.
_kraft_lab_offer_aliases() {
  compopt -o default 2> /dev/null
  if [[ -n ${_kraft_lab_previous_completer-} ]]; then
    $_kraft_lab_previous_completer "$@"
  fi
  if [[ -n $is_other_script ]]; then
    return 0
  fi

  for word in ${_kraft_lab_aliases}; do
    # Only the repository's wrapper, which is called by its path, finds an alias without the catalog's name.
    if [[ $command != */* ]]; then
      word=$word@kraft-lab
    fi
    candidates="$candidates $word"
  done
}

# Offers the literal word or expands the placeholder $1, which comes from _kraft_lab_values.
_kraft_lab_offer_value() {
  case $1 in
    @none) ;;
    @files) compopt -o default 2> /dev/null ;;
    @dirs) compopt -o dirnames 2> /dev/null ;;
    @targets)
      if [[ $current == leader:* ]]; then
        _kraft_lab_query partitions "$connection_args"
        for word in $_kraft_lab_reply; do
          candidates="$candidates leader:$word"
        done
      else
        _kraft_lab_query nodes "$connection_args"
        candidates="$candidates $_kraft_lab_reply controller random all leader:"
      fi
      ;;
    @*)
      _kraft_lab_query "${1#@}" "$connection_args"
      candidates="$candidates $_kraft_lab_reply"
      ;;
    *) candidates="$candidates $1" ;;
  esac
}

# Adds the candidates that match the current word to COMPREPLY.
_kraft_lab_add_matches() {
  local kept_part i

  # In a comma-separated list, complete only the last item.
  if [[ ${current#"$prefix"} == *,* ]]; then
    prefix=${current%,*},
  fi
  for word in $candidates; do
    if [[ $prefix$word == "$current"* ]]; then
      COMPREPLY+=("$prefix$word")
    fi
  done

  # A match such as "leader:" is incomplete, so don't append a space to it.
  if [[ ${#COMPREPLY[@]} == 1 && ${COMPREPLY[0]} == *: ]]; then
    compopt -o nospace 2> /dev/null
  fi

  # Bash replaces only the text after the last word-break character, so remove the preceding text from each match.
  if [[ -n ${BASH_VERSION-} && $current == *[@:=]* ]]; then
    kept_part=${current%"${current##*[@:=]}"}
    if [[ $COMP_WORDBREAKS == *"${kept_part:${#kept_part}-1}"* ]]; then
      for ((i = 0; i < ${#COMPREPLY[@]}; ++i)); do
        COMPREPLY[i]=${COMPREPLY[i]#"$kept_part"}
      done
    fi
  fi
}

# The shell calls this function when the user presses Tab.
_kraft_lab() {
  [[ -z ${ZSH_VERSION-} ]] || emulate -L ksh
  local line=${COMP_LINE:0:$COMP_POINT} current unparsed word value
  local command='' alias='' is_other_script='' connection_args='' position='' pending_option='' pending_values=''
  local values='' candidates='' prefix=''
  COMPREPLY=()

  current=${line##*[[:space:]]}
  unparsed=${line%"$current"}
  while [[ $unparsed == *[![:space:]]* && -z $is_other_script ]]; do
    # Remove the leading whitespace, and then take the next word.
    unparsed=${unparsed#"${unparsed%%[![:space:]]*}"}
    word=${unparsed%%[[:space:]]*}
    unparsed=${unparsed#"$word"}
    _kraft_lab_parse_word
  done

  if [[ -z $alias ]]; then
    _kraft_lab_offer_aliases "$@"
    if [[ -n $is_other_script ]]; then
      return 0
    fi
  elif [[ -n $pending_option ]]; then
    values=$pending_values
  elif [[ $current == --*=* ]]; then
    prefix=${current%%=*}=
    _kraft_lab_values "$alias" "${current%%=*}"
    values=$_kraft_lab_reply
  elif [[ $current == -* ]]; then
    _kraft_lab_options "$alias"
    candidates=$_kraft_lab_reply
  else
    _kraft_lab_values "$alias" "$position"
    values=$_kraft_lab_reply
  fi

  for value in $values; do
    _kraft_lab_offer_value "$value"
  done
  _kraft_lab_add_matches
  return 0
}

# Registers the completion for jbang and for the installed commands of kraft-lab.
_kraft_lab_register() {
  local file launcher alias existing='' complete_options=''

  # Without compopt, file names can't be enabled for individual arguments, so offer them everywhere.
  type compopt > /dev/null 2>&1 || complete_options='-o default'
  [[ -z ${ZSH_VERSION-} ]] || emulate -L ksh

  # Remember JBang's existing completion function, so that it still handles other scripts.
  if [[ -n ${BASH_VERSION-} ]]; then
    existing=$(complete -p jbang 2> /dev/null)
    case $existing in
      *_kraft_lab*) ;;
      *'-F '*)
        existing=${existing##*-F }
        _kraft_lab_previous_completer=${existing%% *}
        ;;
    esac
  fi
  complete $complete_options -F _kraft_lab jbang

  # Each installed command is a launcher that runs ALIAS@kraft-lab. Record these commands as COMMAND=ALIAS pairs.
  _kraft_lab_installed=' '
  for file in "${JBANG_DIR:-$HOME/.jbang}"/bin/*; do
    [[ -f $file ]] || continue
    launcher=$(head -c 1000 "$file" 2> /dev/null | tr -d '\000')
    [[ $launcher == *' run '*@kraft-lab* ]] || continue

    alias=${launcher##* run }
    alias=${alias%%@*}
    [[ $_kraft_lab_aliases == *" $alias "* ]] || continue

    _kraft_lab_installed="$_kraft_lab_installed${file##*/}=$alias "
    complete $complete_options -F _kraft_lab "${file##*/}"
  done
}
_kraft_lab_register
