# shellcheck shell=bash
# Lets the commands in scripts/ share two builds: one of the standalone scripts, and one of all the others.
#
# JBang builds a file in scripts/all/ that includes those scripts. The launcher then turns the java command of that
# build into the one of a single command, as JBang would from the command's alias in the catalog.

kl_build_name=''  # The name of the build in the cache.
kl_build_ref=''   # The alias or file that JBang builds.
kl_main_class=''  # The command's class in a shared build. It is empty if the command has a build of its own.
kl_list=()        # The result of read_list_field.

kl_library_build=scripts/all/LibraryCommands.java
kl_standalone_build=scripts/all/StandaloneScripts.java
kl_jar_lists=scripts/sources/jars.txt

choose_build() {
  local entry_script='^scripts/([[:alnum:]]+)[.]java$' script='' standalone=''
  kl_build_name=$kl_alias
  kl_build_ref=$kl_ref

  [[ -f $kl_repo/$kl_library_build ]] && has_field "$kl_alias" script-ref || return 0
  [[ ${BASH_REMATCH[1]} =~ $entry_script ]] || return 0

  script=${BASH_REMATCH[1]}
  kl_main_class=scripts.$script

  # No command's name contains an underscore.
  IFS= read -r -d '' standalone 2> /dev/null < "$kl_repo/$kl_standalone_build"
  if [[ $standalone == *" ../$script.java"* ]]; then
    kl_build_name=_standalone
    kl_build_ref=$kl_repo/$kl_standalone_build
  else
    kl_build_name=_all
    kl_build_ref=$kl_repo/$kl_library_build
  fi
}

# JBang gives a shared build the JVM options of all its scripts, and the cache that they use without the launcher.
# The user's own options stay.
remove_merged_options() {
  [[ -n $kl_main_class ]] || return 0
  local word='' words=()
  for word in "${kl_command[@]}"; do
    case $word in
      -XX:+VerifySharedSpaces | -XX:-PrintWarnings | -XX:-AutoCreateSharedArchive | -*=*/kraft-lab-aot/*) continue ;;
      -X*) [[ $kl_catalog != *"\"$word\""* || " $JBANG_JAVA_OPTIONS " == *" $word "* ]] || continue ;;
    esac
    words+=("$word")
  done
  kl_command=("${words[@]}")
}

# If kl_command starts a shared build, gives it the JVM options, jars, class and the arguments of the user's command.
# This function's arguments are further JVM options.
apply_alias() {
  [[ -n $kl_main_class ]] || return 0
  local java=${kl_command[0]} last=$((${#kl_command[@]} - 1))
  remove_unneeded_jars
  unset 'kl_command[0]' "kl_command[last]"

  read_list_field runtime-options
  kl_command=("$java" "${kl_list[@]}" "$@" "${kl_command[@]}" "$kl_main_class")
  read_list_field arguments
  kl_command+=("${kl_list[@]}")
}

# The JVM opens every jar of the class path at its start. JarLists.java generates the list of those that are needed.
remove_unneeded_jars() {
  local lists='' artifacts='' jar='' artifact='' kept='' index=$((${#kl_command[@]} - 2))
  # On Windows, a class path has another form, and stays whole.
  [[ ${kl_command[index - 1]} == -classpath && ${kl_command[index]} == /* ]] || return 0

  IFS= read -r -d '' lists 2> /dev/null < "$kl_repo/$kl_jar_lists"
  local own_line=$'\n'"${kl_main_class#scripts.}( [^"$'\n'"]*)"
  [[ $lists =~ $own_line ]] || return 0
  artifacts="${BASH_REMATCH[1]} "
  lists_declared_libraries "$artifacts" || return 0

  # The build's own jar comes first. In a Maven repository, a jar's path ends with ARTIFACT/VERSION/FILE.
  local jars=()
  IFS=: read -r -a jars <<< "${kl_command[index]}"
  for jar in "${jars[@]}"; do
    artifact=${jar%/*/*}
    artifact=${artifact##*/}
    if [[ -z $kept || $artifacts == *" $artifact "* ]]; then
      kept+=${kept:+:}$jar
    elif [[ $lists != *" $artifact"[[:space:]]* ]]; then
      # The user has added a library, which may need any of the others.
      return 0
    fi
  done
  kl_command[index]=$kept
}

# Fails if the user has given the script a //DEPS line whose artifact isn't among the words of $1.
lists_declared_libraries() {
  local line='' library='^//DEPS +[^:]+:([^:]+)'
  while IFS= read -r line && [[ $line != package* ]]; do
    [[ ! $line =~ $library || $1 == *" ${BASH_REMATCH[1]} "* ]] || return 1
  done < "$kl_repo/scripts/${kl_main_class#scripts.}.java"
}

# Reads the list of strings named $1 from the command's alias into kl_list. The strings can't contain " or ].
read_list_field() {
  local list="\"$1\"[[:space:]]*:[[:space:]]*[[]([^]]*)" first_item='"([^"]*)"(.*)' rest=''
  kl_list=()
  has_alias "$kl_catalog" "$kl_alias" && [[ ${BASH_REMATCH[1]} =~ $list ]] || return 0

  rest=${BASH_REMATCH[1]}
  while [[ $rest =~ $first_item ]]; do
    kl_list+=("${BASH_REMATCH[1]}")
    rest=${BASH_REMATCH[2]}
  done
}
