# shellcheck shell=bash
# Reads the commands from jbang-catalog.json, lists them, and suggests corrections for a mistyped one.

kl_catalog=''      # The text of the repository's catalog.
kl_alias=''        # The kraft-lab command to run. It is empty if the arguments are meant for JBang.
kl_ref=''          # The name under which JBang finds that command.
kl_unknown_word='' # The first argument, if it is neither our command, nor a file, nor one of the user's aliases.
kl_suggestions=()  # Our commands that resemble that word.
kl_qualified=()    # The result of qualify_command_after_options.

# In a catalog, this pattern follows an alias's name. It captures the fields of the alias.
kl_alias_fields='[[:space:]]*:[[:space:]]*[{]([^{}]*"script-ref"[^{}]*)'

read_catalog() {
  IFS= read -r -d '' kl_catalog 2> /dev/null < "$kl_repo/jbang-catalog.json"
}

is_command_name() {
  [[ $1 =~ ^[a-z0-9][a-z0-9-]*$ ]]
}

# Succeeds if the catalog text $1 defines the alias $2, and leaves the alias's fields in BASH_REMATCH[1].
has_alias() {
  local pattern="\"$2\"$kl_alias_fields"
  is_command_name "$2" && [[ $1 =~ $pattern ]]
}

# Succeeds if our alias $1 has the text field $2, and leaves the field's value in BASH_REMATCH[1].
has_field() {
  local pattern="\"$2\"[[:space:]]*:[[:space:]]*\"([^\"]*)\""
  has_alias "$kl_catalog" "$1" && [[ ${BASH_REMATCH[1]} =~ $pattern ]]
}

# Prints our commands in the order of the catalog.
command_names() {
  local rest=$kl_catalog pattern="\"([a-z0-9-]+)\"$kl_alias_fields(.*)"
  while [[ $rest =~ $pattern ]]; do
    printf '%s\n' "${BASH_REMATCH[1]}"
    rest=${BASH_REMATCH[3]}
  done
}

# Copies its input, with the commands and paths changed so that they work in the caller's directory.
adapt_advice() {
  local line='' launcher=''
  printf -v launcher '%q' "$kl_self"
  while IFS= read -r line; do
    if [[ ! -e scripts/launcher/commands.sh ]]; then
      [[ $line != *'./jbang '* ]] || line=${line%%./jbang *}$launcher" "${line#*./jbang }
      [[ $line != *' docs/'* ]] || line="${line%% docs/*} $kl_repo/docs/${line#* docs/}"
    fi
    printf '%s\n' "$line"
  done
}

# This text must fit on a screen of 80 by 24 characters, together with the prompt.
print_first_steps() {
  printf '%s\n' \
    'kraft-lab breaks a real Kafka cluster and shows you what happens.' \
    '' \
    'Start here. This runs the whole lab with a small load:' \
    '  ./jbang lab --timeouts fast --records 100000' \
    '' \
    'Or do the lab step by step, following docs/guides/tutorial.md:' \
    '  ./jbang cluster up           Start a cluster of three nodes' \
    '  ./jbang find-controller      Show the active controller' \
    '  ./jbang create-topic         Create a topic' \
    '  ./jbang perf                 Measure throughput and latency' \
    '  ./jbang resilient-producer   Send records and log each acknowledgement' \
    '  ./jbang watch-isr            Watch the in-sync replicas' \
    '  ./jbang kill-node            Kill a node' \
    '  ./jbang start-node           Start it again' \
    '  ./jbang check-delivery       Check that no acknowledged record was lost' \
    '  ./jbang cluster down         Stop the cluster' \
    '' \
    'Test your own application:     ./jbang crash-test -- COMMAND' \
    'List all commands:             ./jbang help' \
    "Show a command's options:      ./jbang perf --help"
}

# Prints the command $1 and its description $2, which is wrapped between words to fit in 80 columns.
print_command() {
  local label=$1 rest=$2 line='' width=58
  while ((${#rest} > width)); do
    line=${rest:0:width + 1}
    line=${line% *}
    printf '  %-18s  %s\n' "$label" "$line"
    label=''
    rest=${rest:${#line}}
    rest=${rest# }
  done
  printf '  %-18s  %s\n' "$label" "$rest"
}

# The catalog keeps the commands of a group together, so a heading is due whenever the group changes.
list_commands() {
  local name='' group='' description=''
  printf 'Usage: ./jbang COMMAND [OPTION...]\n'
  for name in $(command_names); do
    if has_field "$name" group && [[ ${BASH_REMATCH[1]} != "$group" ]]; then
      group=${BASH_REMATCH[1]}
      printf '\n%s\n' "$group"
    fi
    description=''
    if has_field "$name" description; then description=${BASH_REMATCH[1]}; fi
    print_command "$name" "$description"
  done
  printf '\n%s\n' "'./jbang COMMAND --help' shows the examples and options of a command."
  printf '%s\n' "Any other command, such as 'run' or 'catalog', is passed to JBang."
}

# Exits if $1 is a tool of Apache Kafka that has an equivalent here, unless the user has an alias with that name.
reject_kafka_tool() {
  local advice=''
  case ${1%.sh} in
    kafka-topics)
      advice="To list the topics, run './jbang watch-leaders --once'."$'\n'
      advice+="To create a topic, run './jbang create-topic'" ;;
    kafka-producer-perf-test) advice="Run './jbang perf'" ;;
    kafka-consumer-perf-test) advice="Run './jbang consumer-perf'" ;;
    *) return 0 ;;
  esac
  if is_command_name "$1" && is_script_or_alias "$1"; then return 0; fi

  log "$1 is part of Apache Kafka, not of kraft-lab."
  printf '%s\n' "$advice with the same options." | adapt_advice >&2
  exit 2
}

# Succeeds and sets kl_alias and kl_ref if $1 is one of our commands.
select_command() {
  [[ -n $kl_catalog ]] && is_command_name "$1" || return 1

  if ! has_alias "$kl_catalog" "$1"; then
    is_script_or_alias "$1" || find_suggestions "$1"
    return 1
  fi

  kl_alias=$1
  kl_ref=$1@$kl_repo
  # JBang can't parse a catalog path that contains an @. The plain name works, but only inside the repository.
  [[ $kl_repo != *@* ]] || kl_ref=$1
}

# Exits if the arguments start with something that JBang would reject, because its error would quote a password.
reject_misplaced_arguments() {
  local misplaced='' setting='^[A-Za-z_][A-Za-z0-9_.-]*=' credentials=':[^/@]+@[^/@]+:[0-9]+(,|$)'
  while [[ -z $misplaced && $1 == -?* ]]; do
    case $1 in
      --deps | --repos | --cp | --class-path | -j | --java | -D | -R | --runtime-option | --java-options) shift ;;
      -c | --code | --files | --manifest | -C | --compile-option) shift ;;
      --config | --catalog) [[ -f $2 || $2 == https://* ]] && shift || misplaced=$1 ;;
      --deps=* | --repos=* | --cp=* | --class-path=* | --java=* | --runtime-option=* | --java-options=*) ;;
      -[DRC]?* | -j[0-9=]* | --compile-option=* | --debug=* | --jfr=* | --javaagent=* | --main=*) ;;
      --code=* | --files=* | --manifest=* | --module=* | --sources=* | --source-type=* | --build-dir=*) ;;
      --config=* | --catalog=*) [[ -f ${1#*=} || ${1#*=} == https://* ]] || misplaced=${1%%=*} ;;
      --*=*) misplaced=${1%%=*} ;;
      --* | -?) ;;
      *) misplaced=${1:0:2} ;;
    esac
    shift
  done

  if [[ -z $misplaced && ! -e $1 ]]; then
    [[ ! $1 =~ $credentials ]] || misplaced='an address'
    [[ ! $1 =~ $setting ]] || misplaced=${1%%=*}=...
  fi
  [[ -n $misplaced ]] || return 0

  log "Put the command before $misplaced, as in './jbang COMMAND OPTION...'." 2>&1 | adapt_advice >&2
  exit 2
}

# Succeeds if options of JBang precede one of our commands, as in '--deps GAV health'. It then sets kl_qualified to the
# same arguments with the command's catalog, without which JBang finds the command only inside the repository.
qualify_command_after_options() {
  kl_qualified=()
  [[ $1 == -* && $kl_repo != *@* ]] || return 1

  while [[ $1 == -* ]]; do
    case $1 in
      --deps | --repos | --cp | --class-path | -j | --java | -D | -R | --runtime-option | --java-options)
        kl_qualified+=("$1")
        shift ;;
    esac
    kl_qualified+=("$1")
    shift
  done

  has_alias "$kl_catalog" "$1" || return 1
  kl_qualified+=("$1@$kl_repo")
  shift
  kl_qualified+=("$@")
}

# The development commands take long to build, so their help is stored as text. Succeeds if the arguments ask for it.
print_stored_help() {
  local file=$kl_repo/tests/help/$kl_alias.txt
  [[ -n $kl_alias && $* == --help && -f $file ]] && printf '%s\n' "$(< "$file")"
}

# Succeeds if $1 is a file that JBang can run, or an alias in one of the user's catalogs.
is_script_or_alias() {
  [[ ! -e $1 || ( -d $1 && ! -e $1/main.java ) ]] || return 0

  local directory=$PWD
  while :; do
    catalog_file_has_alias "$directory/jbang-catalog.json" "$1" && return 0
    catalog_file_has_alias "$directory/.jbang/jbang-catalog.json" "$1" && return 0
    [[ -n $directory ]] || break
    directory=${directory%/*}
  done
  catalog_file_has_alias "${JBANG_DIR:-${HOME:-~}/.jbang}/jbang-catalog.json" "$1"
}

catalog_file_has_alias() {
  local text=''
  IFS= read -r -d '' text 2> /dev/null < "$1"
  has_alias "$text" "$2"
}

# ---- Suggestions ----

# Looks for a similar command, then for one that contains the word, then for one whose last part is similar.
find_suggestions() {
  local typed=$1 names='' name=''
  kl_unknown_word=$typed
  names=$(command_names)

  suggest_nearest "$typed" '' "$names help"
  if ((${#kl_suggestions[@]} == 0 && ${#typed} > 2)); then
    for name in $names; do
      [[ -$name != *"-$typed"* ]] || kl_suggestions+=("$name")
    done
    suggest_nearest "$typed" '*-' "$names"
  fi
}

reject_unknown_command() {
  local typed=$kl_unknown_word choices=''
  if ((${#kl_suggestions[@]} == 0)); then
    log "Unknown command '$typed'. Run './jbang help' to list the commands." 2>&1 | adapt_advice >&2
  else
    printf -v choices ', %s' "${kl_suggestions[@]}"
    choices=${choices#, }
    [[ $choices != *', '* ]] || choices="${choices%, *} or ${choices##*, }"
    log "Unknown command '$typed'. Did you mean $choices?"
  fi
  exit 2
}

# Unless there are suggestions already, adds those words of $3 that need the fewest edits to become $1.
# A prefix that matches the pattern $2 isn't compared. A longer word may have more typos.
suggest_nearest() {
  local typed=$1 ignored_prefix=$2 candidates=$3 candidate='' edits=0 max_edits=1
  ((${#typed} < 6)) || max_edits=2
  ((${#typed} < 9)) || max_edits=3

  for ((edits = 1; edits <= max_edits && ${#kl_suggestions[@]} == 0; ++edits)); do
    for candidate in $candidates; do
      # shellcheck disable=SC2295  # The prefix is a pattern.
      if is_within_edits "$typed" "${candidate#$ignored_prefix}" "$edits"; then kl_suggestions+=("$candidate"); fi
    done
  done
}

# Succeeds if at most $3 edits turn $1 into $2. An edit swaps two letters, or replaces, deletes or inserts one.
is_within_edits() {
  local first=$1 second=$2 remaining=$(($3 - 1))
  while [[ -n $first && ${first:0:1} == "${second:0:1}" ]]; do
    first=${first:1}
    second=${second:1}
  done
  [[ -n $first$second ]] || return 0
  ((remaining >= 0)) || return 1

  if [[ ${#second} -gt 1 && ${first:0:2} == "${second:1:1}${second:0:1}" ]]; then
    is_within_edits "${first:2}" "${second:2}" "$remaining" && return 0
  fi
  is_within_edits "${first:1}" "${second:1}" "$remaining" ||
    is_within_edits "${first:1}" "$second" "$remaining" ||
    is_within_edits "$first" "${second:1}" "$remaining"
}
