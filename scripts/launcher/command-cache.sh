# shellcheck shell=bash
# Caches the java command that JBang prints for one of our commands.
#
# An entry is a file named BUILD.REPOSITORY.on-JDK.CHECKSUM. The checksum covers everything that the command depends on,
# so an outdated entry is never found. The file holds the words of the command and then its own path, each followed by
# a NUL byte. A file that doesn't end with its own path was truncated.

kl_slot=''          # The path of the entry without its checksum. A slot has at most one entry.
kl_entry=''         # The path of the entry. It is empty if the command can't be cached.
kl_command=()       # The java command, without the user's arguments.
kl_inputs=()        # The files that the checksum covers.

# An installed JBang gets these arguments if it takes over.
kl_jbang_arguments=()

# Before version 0.139, JBang replaces an argument of the form @FILE with the contents of that file, so it has to see it.
is_cacheable() {
  local argument=''
  [[ -n $kl_alias ]] || return 1

  # The commands in scripts/ read such files themselves. JBang would misread a byte order mark, and would also expand
  # the arguments of the application that crash-test runs.
  [[ -z $kl_main_class ]] || return 0
  for argument in "$@"; do
    [[ $argument != @* ]] || return 1
  done
}

# Sets kl_jbang_arguments. JBang drops an empty argument, and its version decides what happens to one that starts with @.
# A prefix hides both kinds from it, and InputParser.java removes that prefix.
protect_arguments() {
  local argument=''
  kl_jbang_arguments=()
  for argument in "$@"; do
    [[ -z $kl_main_class || $argument == [!@]* ]] || argument=kraft-lab-argument:$argument
    kl_jbang_arguments+=("$argument")
  done
}

locate_cache_entry() {
  is_cacheable "$@" && [[ -r $kl_java_release ]] || return 0
  local checksum='' variable='' jdk=${kl_java%/bin/java}

  kl_inputs=("$kl_self" "$kl_repo"/scripts/launcher/*.sh "$kl_repo/jbang-catalog.json" "$kl_java_release")
  kl_inputs+=("${JBANG_DIR:-${HOME:-~}/.jbang}/jbang.properties")
  add_script_inputs
  checksum=$({
    printf '%s\n' "$kl_java"
    # The size and date of an installed JBang reveal an upgrade. Reading its whole jar would take too long.
    [[ -z $kl_installed ]] || LC_ALL=C ls -lL -- "$kl_jar"
    for variable in "${!JBANG_@}"; do
      [[ $variable == JBANG_STDIN_NOTTY ]] || printf '%s=%s\n' "$variable" "${!variable}"
    done
    cksum "${kl_inputs[@]}" 2> /dev/null
  } | cksum)

  # Each JDK has its own slot, because cron may use another JDK than the shell. Dots separate the parts of the name,
  # and the JVM splits the path of a start cache at colons, so both are replaced.
  jdk=${jdk%/Contents/Home}
  jdk=${jdk##*/}
  kl_slot=$kl_cache/$kl_build_name.${kl_repo//[\/:.]/_}.on-${jdk//[:.]/_}
  kl_entry=$kl_slot.${checksum// /-}
}

# Adds the files that JBang builds the script from.
add_script_inputs() {
  local script='' text=''
  if [[ $kl_build_name == _standalone ]]; then
    kl_inputs+=("$kl_build_ref" "$kl_repo"/scripts/*.java)
    return
  elif [[ -n $kl_main_class ]]; then
    add_library_inputs
    return
  fi

  if has_field "$kl_alias" script-ref; then script=$kl_repo/${BASH_REMATCH[1]}; fi
  kl_inputs+=("$script")

  # The development commands name their sources with globs, so any source may be among them.
  IFS= read -r -d '' text 2> /dev/null < "$script"
  if [[ $text == *//SOURCES* || $text == *//FILES* ]]; then
    add_library_inputs
    kl_inputs+=("$kl_repo"/tests/{,*/,*/*/,*/*/*/,*/*/*/*/}*.java "$kl_repo"/generators/*.java)
  fi
}

add_library_inputs() {
  kl_inputs+=("$kl_repo"/scripts/{*.java,{all,sources}/*,crashtest/{*/*,*/*/*},lib/*/{*/*,*/*/*}})
  kl_inputs+=("$kl_repo"/compose/{*.yaml,*/*.env})
}

# Reads the entry into kl_command. Fails if the entry is missing or damaged, or if it names a file that is gone.
load_cached_command() {
  [[ -n $kl_entry && -f $kl_entry && ! -L $kl_entry && -O $kl_entry ]] || return 1
  local word='' last=0 option=0 cache=''

  kl_command=()
  while IFS= read -r -d '' word; do
    kl_command+=("$word")
  done < "$kl_entry"
  last=$((${#kl_command[@]} - 1))
  ((last >= 0)) && [[ ${kl_command[last]} == "$kl_entry" ]] || return 1
  unset "kl_command[last]"

  # Commands that share an entry still load different classes.
  kl_aot_options=()
  if [[ -n $kl_main_class ]] && has_field "$kl_alias" cache; then
    cache=$kl_entry.${BASH_REMATCH[1]}.aot
    ! choose_aot_options "$cache" || kl_aot_options+=(-Dkraft-lab.cache="$cache")
  fi
  apply_alias "${kl_aot_options[@]}"

  last=${#kl_command[@]}
  while ((option < last)) && [[ ${kl_command[option]} != -classpath ]]; do
    ((++option))
  done
  ((option + 1 < last)) && [[ -e ${kl_command[0]} ]] && all_paths_exist "${kl_command[option + 1]}"
}

# Checks a list of paths that are separated by colons.
all_paths_exist() {
  local IFS=: path=''
  for path in $1; do
    [[ -e $path ]] || return 1
  done
}

# Replaces the slot's entry with kl_command. If that fails, the next run asks JBang again.
store_command() {
  # For a script with //CDS, JBang prints one command to create the archive and another one to use it.
  [[ -n $kl_entry && ! ${kl_command[*]} =~ -XX:[A-Za-z]*Archive ]] || return

  local temporary=$kl_entry.$$
  rm -rf "$kl_slot".*
  delete_files_without_owner
  record_slot_owner
  if ! { printf '%s\0' "${kl_command[@]}" "$kl_entry" > "$temporary" && mv -f "$temporary" "$kl_entry"; } 2> /dev/null
  then
    rm -f "$temporary"
    return 1
  fi
}

# Two builds at the same time would corrupt JBang's own cache. File descriptor 9 holds the lock until it is closed.
lock_cache() {
  { exec 9> "$kl_cache/lock"; } 2> /dev/null || return 1
  if [[ -n $kl_alias || ! -f $kl_jar ]]; then
    # macOS has no flock command, but it has Perl.
    { flock 9 || perl -e 'open my $lock, ">&=9"; flock $lock, 2'; } 2> /dev/null
  fi
  return 0
}
