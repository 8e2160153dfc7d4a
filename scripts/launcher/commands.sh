# shellcheck shell=bash
# Reads the commands from jbang-catalog.json, lists them, and suggests corrections for a mistyped one.

kl_catalog=''      # The text of the repository's catalog.
kl_alias=''        # The kraft-lab command to run. It is empty if the arguments are meant for JBang.
kl_ref=''          # The name under which JBang finds that command.
kl_suggestions=()  # The commands that resemble a mistyped one.

kl_subcommands='alias app build cache catalog completion config edit export info init jdk run template trust version
  wrapper'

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
    printf '  %-18s  %s\n' "$name" "$description"
  done
  printf '\n%s\n' "'./jbang COMMAND --help' shows a command's options. Anything else goes to JBang: './jbang --help'."
}

# Succeeds and sets kl_alias and kl_ref if $1 is one of our commands. Exits if JBang wouldn't know $1 either.
select_command() {
  [[ -n $kl_catalog ]] && is_command_name "$1" || return 1

  if ! has_alias "$kl_catalog" "$1"; then
    is_known_to_jbang "$1" || reject_unknown_command "$1"
    return 1
  fi

  kl_alias=$1
  kl_ref=$1@$kl_repo
  # JBang can't parse a catalog path that contains an @. The plain name works, but only inside the repository.
  [[ $kl_repo != *@* ]] || kl_ref=$1
}

# Succeeds if $1 is a subcommand of JBang, a file that JBang can run, or an alias in one of the user's catalogs.
is_known_to_jbang() {
  [[ " ${kl_subcommands//[[:space:]]/ } " != *" $1 "* ]] || return 0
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
reject_unknown_command() {
  local typed=$1 names='' name='' choices=''
  names=$(command_names)

  suggest_nearest "$typed" '' "$names help $kl_subcommands"
  if ((${#kl_suggestions[@]} == 0 && ${#typed} > 2)); then
    for name in $names; do
      [[ -$name != *"-$typed"* ]] || kl_suggestions+=("$name")
    done
    suggest_nearest "$typed" '*-' "$names"
  fi

  if ((${#kl_suggestions[@]} == 0)); then
    log "unknown command $typed: ./jbang lists the commands"
  else
    printf -v choices ', %s' "${kl_suggestions[@]}"
    choices=${choices#, }
    [[ $choices != *', '* ]] || choices="${choices%, *} or ${choices##*, }"
    log "unknown command $typed: did you mean $choices?"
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
