# shellcheck shell=bash
# Finds JBang, runs it, and parses the java command that it prints.
#
# JBang never starts a script. It builds the script, prints the command and exits with 255. Its own start script then
# passes that command to eval.

kl_installed=''        # The start script of an installed JBang.
kl_jar=''              # The jar of the installed JBang, or of the downloaded one.
kl_jbang_options=()    # The options of JBang's JVM.
kl_jbang_cache=''      # The start cache of JBang's classes, if this run may use one.
kl_printed_command=''  # The command as JBang printed it.
kl_unparsed=''         # The part of it that parse_command didn't understand.

kl_exit_with_command=255
kl_jbang_min_free_mb=20

# These options suit a JVM that runs briefly. JAVA_TOOL_OPTIONS may select a garbage collector, and a JVM refuses to
# start with two.
kl_brief_jvm=(-XX:+IgnoreUnrecognizedVMOptions -XX:TieredStopAtLevel=1)
kl_brief_jvm+=(-XX:-Use{G1,Parallel,Z,Shenandoah}GC -XX:+UseSerialGC)

# These make javac finish sooner. It would otherwise run the annotation processor of Log4j, which no script needs.
# On Windows, JBang passes a long command in a file, in which javac rejects -J.
kl_compile_options=(--compile-option=-proc:none)
if [[ $OSTYPE != msys* && $OSTYPE != cygwin* ]]; then
  kl_compile_options+=("${kl_brief_jvm[@]/#/--compile-option=-J}")
  # Unless its own initial heap of 8 MB is reset, javac ignores the percentage.
  kl_compile_options+=(--compile-option=-J-XX:InitialHeapSize=0 --compile-option=-J-XX:InitialRAMPercentage=5)
fi

# Finds the first jbang on PATH that isn't this launcher or a copy of it.
find_installed_jbang() {
  local IFS=$'\n' candidate='' second_line=''
  for candidate in $(type -aP jbang); do
    second_line=''
    { read -r second_line; read -r second_line; } 2> /dev/null < "$candidate"
    if [[ $second_line != '# kraft-lab launcher' ]]; then
      kl_installed=$candidate
      return
    fi
  done
}

# JBang's installer puts it into its own directory, which cron may not have on PATH. Maven is preferred to it.
find_jbang_outside_path() {
  local candidate=${JBANG_DIR:-${HOME:-~}/.jbang}/bin/jbang
  [[ -x $candidate ]] && ! type mvn &> /dev/null && kl_installed=$candidate
}

# To see the java command, the launcher has to run the installed JBang's jar itself. That isn't possible with a native
# binary or a shim. It is also left to JBang to download a JDK if the machine has no suitable one.
can_cache_for_installed_jbang() {
  local start_script='' jar=''
  is_cacheable "$@" && [[ -r $kl_java_release ]] && has_supported_java && has_compiler || return 1

  start_script=$(resolve_links "$kl_installed")
  for jar in "${start_script%/*}/jbang.jar" "${start_script%/*}/.jbang/jbang.jar"; do
    if [[ -f $jar ]]; then
      kl_jar=$jar
      choose_cache_directory
      return
    fi
  done
  return 1
}

# Succeeds if JBang's help lists the unknown word as a command. A current JBang prints colors even to a pipe.
has_jbang_command() {
  local kl_help='' kl_color=$'(\e\\[[0-9;]*m)*' kl_row=''
  kl_row=$'\n'" +$kl_color$kl_unknown_word$kl_color  +"
  if [[ -n $kl_installed ]]; then
    kl_help=$("$kl_installed" --help 2>&1 < /dev/null 9>&-)
  else
    kl_help=$(start_jbang --help 2>&1 < /dev/null)
  fi
  [[ $kl_help =~ $kl_row ]]
}

# A word that resembles one of our commands is a typo, unless JBang has such a command, as with "export" and "report".
reject_if_mistyped() {
  ((${#kl_suggestions[@]} == 0)) || has_jbang_command || reject_unknown_command
}

# A full disk or a power cut can truncate this file, and then JBang builds nothing until it is deleted.
repair_dependency_cache() {
  local file=''
  file=${JBANG_CACHE_DIR:-$(jbang_directory)/cache}/dependency_cache.json
  [[ ! -f $file || $(tail -c 2 "$file" 2> /dev/null) == *'}' ]] || rm -f "$file"
}

# Sets kl_printed_command. If JBang prints no command, as for 'jbang version' or a failed build, exits as JBang did.
# JBang inherits a local variable if the caller exported its name, so these locals also start with kl_.
run_jbang() {
  local kl_exit_code=0
  choose_jbang_options

  if is_cacheable "$@"; then
    # The user's arguments are appended later. That keeps them out of the cache, and JBang would drop empty ones.
    capture_jbang_output "${kl_compile_options[@]}" "$kl_build_ref"
  else
    capture_jbang_output ${kl_ref:+"$kl_ref"} "$@"
  fi
  kl_exit_code=$?

  # Resolving one of our commands loads most of JBang's classes.
  if [[ -n $kl_jbang_cache && -n $kl_alias ]] && ((kl_exit_code == kl_exit_with_command)); then
    create_aot_cache "$kl_jbang_cache" "${kl_brief_jvm[@]}" -classpath "$kl_jar"
  elif [[ -n $kl_jbang_cache ]]; then
    rm -f "$kl_jbang_cache.list"
  fi
  ((kl_exit_code != kl_exit_with_command)) || return 0

  [[ -z $kl_printed_command ]] || printf '%s\n' "$kl_printed_command"
  ((kl_exit_code == 0)) || [[ -z $kl_alias ]] || report_unwritable_directory
  ((kl_exit_code == 0)) || [[ -z $kl_unknown_word ]] || has_jbang_command || reject_unknown_command
  exit "$kl_exit_code"
}

choose_jbang_options() {
  local cache=''

  # The user's options replace ours, because the two might conflict.
  set -f
  # shellcheck disable=SC2206  # The variable holds a list of words.
  kl_jbang_options=($JBANG_JAVA_OPTIONS)
  set +f
  ((${#kl_jbang_options[@]} == 0)) || return

  kl_jbang_options=("${kl_brief_jvm[@]}")

  # An installed JBang gets no cache, because it can be upgraded at any time.
  [[ -z $kl_installed ]] || return
  cache=$(cat "$kl_java" "$kl_java_release" 2> /dev/null | cksum)
  # The name differs from that of version 0.9.0, whose cache can stop the JVM.
  cache=$kl_cache/jbang-$kl_version-${cache// /-}.aot
  if choose_aot_options "$cache"; then
    kl_jbang_cache=$cache
    kl_jbang_options+=("${kl_aot_options[@]}")
  fi
}

# A JRE can still run a script that was built before. If JBang needs the compiler, its error is replaced with ours.
capture_jbang_output() {
  local kl_color=0 kl_exit_code=0 kl_errors=''
  [[ ! -t 1 ]] || kl_color=1

  if has_compiler; then
    kl_printed_command=$(CLICOLOR_FORCE=$kl_color start_jbang "$@")
    return
  fi

  kl_printed_command=$(CLICOLOR_FORCE=$kl_color start_jbang "$@" 2> "$kl_cache/jbang.log")
  kl_exit_code=$?
  kl_errors=$(< "$kl_cache/jbang.log")
  [[ $kl_errors != */bin/javac* ]] || die_without_jdk
  [[ -z $kl_errors ]] || printf '%s\n' "$kl_errors" >&2
  return "$kl_exit_code"
}

start_jbang() {
  "$kl_java" "${kl_jbang_options[@]}" -classpath "$kl_jar" dev.jbang.Main "$@" 9>&-
}

# Runs only after a failure, because JBang needs to write nothing once everything is downloaded and built.
report_unwritable_directory() {
  local setting='' variable='' directory='' free=''
  for setting in "JBANG_DIR=$(jbang_directory)" "JBANG_CACHE_DIR=$JBANG_CACHE_DIR" \
    "JBANG_REPO=${JBANG_REPO:-$(system_home)/.m2/repository}"; do
    variable=${setting%%=*}
    directory=${setting#*=}
    [[ -n $directory ]] || continue

    if ! mkdir -p "$directory" 2> /dev/null || [[ ! -w $directory ]]; then
      log "JBang cannot write to $directory. Make it writable, or set $variable to a directory that you own."
      return
    fi
    if free=$(free_megabytes "$directory") && ((free < kl_jbang_min_free_mb)); then
      log "JBang writes to $directory, which has only $free MB of free space. Free some space, or set $variable to a\
 directory on another disk."
      return
    fi
  done
}

# Splits the printed command into kl_command without eval, which would also run anything else in the text.
# JBang prints a word as it is or in single quotes, so those are the only forms that are accepted.
parse_command() {
  local rest=$1 word='' in_word='' unquoted=''
  kl_command=()

  while [[ -n $rest ]]; do
    case $rest in
      ' '*)
        [[ -z $in_word ]] || kl_command+=("$word")
        word='' in_word='' rest=${rest#' '}
        continue ;;
      \'*\'*)
        rest=${rest#\'}
        word+=${rest%%\'*}
        rest=${rest#*\'} ;;
      \\\'*)
        word+=\'
        rest=${rest#\\\'} ;;
      [a-zA-Z0-9._+=:@%/-]*)
        unquoted=${rest%%[!a-zA-Z0-9._+=:@%/-]*}
        word+=$unquoted
        rest=${rest#"$unquoted"} ;;
      *)
        kl_unparsed=${rest%%$'\n'*}
        return 1 ;;
    esac
    in_word=yes
  done

  [[ -z $in_word ]] || kl_command+=("$word")
}
