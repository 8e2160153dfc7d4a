# shellcheck shell=bash
# Manages class data sharing (CDS) archives, from which a JVM loads its classes faster than from jars.
#
# Next to ARCHIVE, the file ARCHIVE.sum records the result of the last verification. A script creates the directory
# ARCHIVE.few if it exits before it has loaded most of its classes, so that the next run creates a better archive.

# These options make the JVM ignore an outdated archive silently. Java 25 also logs errors about archives that it uses.
kl_quiet_cds=(-Xshare:auto -Xlog:disable)
kl_archive_min_free_mb=100

# With an agent or with other settings for class sharing, a JVM may refuse to start instead of ignoring an archive.
may_use_archives() {
  local conflict='-(javaagent|agent|Xshare|Xbootclasspath|-patch-module)|-XX:[^ ]*(AOT|Archive|Compressed|Object)'
  [[ ! "$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS" =~ $conflict ]]
}

# Inserts JVM options into kl_command.
add_cds_options() {
  local java=${kl_command[0]}
  unset 'kl_command[0]'
  kl_command=("$java" "${kl_quiet_cds[@]}" "$@" "${kl_command[@]}")
}

# A new archive needs the JDK's base archive. It also needs space, or the JVM would change the script's exit code.
can_create_archive() {
  local free=''
  [[ -f ${1%/bin/java}/lib/server/classes.jsa ]] && free=$(free_megabytes "$kl_cache") &&
    ((free >= kl_archive_min_free_mb))
}

# Makes kl_command write an archive, given the user's arguments. Only the scripts that should start quickly get one.
# They have JVM options in the catalog, or use only the C1 compiler. A run that only prints help loads too few classes.
create_archive_on_exit() {
  local help_option=' (-h|--help|-V|--version) ' tuned='-XX:([+]IgnoreUnrecognizedVMOptions|TieredStopAtLevel=1)'
  [[ ! -e $kl_archive_file && ${kl_command[*]} =~ $tuned && ! " $* " =~ $help_option ]] || return

  if can_create_archive "${kl_command[0]}"; then
    add_cds_options -XX:ArchiveClassesAtExit="$kl_archive_file" -Dkl_archive="$kl_archive_file"
  fi
}

# Usage: is_archive_intact ARCHIVE JAVA [OPTION...] -classpath CLASS_PATH
#
# A JVM crashes on a truncated archive, which a power cut can leave behind. So an archive with an unknown checksum is
# first verified by a JVM that does nothing else. The checksum is computed only once per boot, if Linux names the boot.
is_archive_intact() {
  local archive=$1 java=$2 boot_id='' recorded='' checksum='' state=damaged
  shift 2

  [[ ! -d $archive.few ]] || rm -rf "$archive" "$archive.few"
  [[ -s $archive ]] || return 1

  IFS= read -r boot_id < /proc/sys/kernel/random/boot_id
  IFS= read -r recorded < "$archive.sum"
  if [[ -n $boot_id && $recorded == "whole "*" $boot_id" && $archive.sum -nt $archive ]]; then
    return 0
  fi

  checksum=$(cksum < "$archive")
  case $recorded in
    "damaged $checksum "*) return 1 ;;
    "whole $checksum "*) state=whole ;;
    *) if verify_archive "$archive" "$java" "$@"; then state=whole; fi ;;
  esac
  printf '%s\n' "$state $checksum $boot_id" > "$archive.sum"
  [[ $state == whole ]]
} 2> /dev/null

verify_archive() (
  local archive=$1 java=$2
  shift 2

  ulimit -c 0
  "$java" -Xshare:on -XX:SharedArchiveFile="$archive" -XX:+SuppressFatalErrorMessage \
    -XX:+UnlockDiagnosticVMOptions -XX:+VerifySharedSpaces "$@" -version < /dev/null
) &> /dev/null
