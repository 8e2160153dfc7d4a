# shellcheck shell=bash
# Inspects the machine: the locale, Java, and the directories that the launcher and JBang write to.

kl_java=''           # The java executable, with links resolved.
kl_java_release=''   # The JDK's "release" file, which names its version.
kl_cache=''          # The directory for the downloaded JBang, cached commands and start caches.
kl_cache_problem=''  # The error message if there is no usable cache directory.

log() {
  printf 'jbang: %s\n' "$1" >&2
}

die() {
  log "$1"
  exit 1
}

# Without a locale, as in containers, Java on Linux can't open a file whose name isn't ASCII.
choose_locale() {
  case $OSTYPE,${LC_ALL:-${LC_CTYPE:-${LANG:-C}}},$kl_repo$HOME$PWD$KRAFT_LAB_HOME$* in
    linux*,C,*[![:ascii:]]* | linux*,POSIX,*[![:ascii:]]*) export LC_ALL=C.UTF-8 ;;
  esac
}

# ---- Java ----

find_java() {
  kl_java=$JAVA_HOME/bin/java
  [[ -n $JAVA_HOME && -x $kl_java ]] || kl_java=$(type -P java)

  # On macOS, /usr/bin/java is only a stub.
  if [[ $kl_java == /usr/bin/java && -x /usr/libexec/java_home ]]; then
    kl_java=$(/usr/libexec/java_home 2> /dev/null)/bin/java
  fi

  # An installed JBang may have downloaded a JDK of its own.
  if [[ ! -x $kl_java && -n $kl_installed ]]; then
    kl_java=$(jbang_directory)/currentjdk/bin/java
  fi

  if [[ -x $kl_java ]]; then
    kl_java=$(resolve_links "$kl_java")
    kl_java_release=${kl_java%/bin/java}/release
  fi
}

has_supported_java() {
  local description='' major_version='(JAVA_VERSION=|version )"([0-9]+)'
  if [[ -r $kl_java_release ]]; then
    IFS= read -r -d '' description < "$kl_java_release"
  else
    description=$("$kl_java" -version 2>&1 < /dev/null)
  fi
  [[ $description =~ $major_version ]] && ((BASH_REMATCH[2] >= 25))
}

require_supported_java() {
  has_supported_java ||
    die "Java 25 or newer is required (found: ${kl_java:-none}). Install a JDK, and add it to PATH or set JAVA_HOME."
}

has_compiler() {
  [[ -x ${kl_java%/*}/javac ]]
}

die_without_jdk() {
  die "$kl_java belongs to a JRE, which can't compile the scripts. Install a JDK, and add it to PATH or set JAVA_HOME."
}

# ---- Directories ----

# The launcher runs the commands that it finds in the cache, so only the user may be able to write to it.
choose_cache_directory() {
  local base=${HOME:-~}/.cache fallback=${TMPDIR:-/tmp}/kraft-lab-$UID directory=''
  # The XDG specification says to ignore a relative path.
  [[ $XDG_CACHE_HOME != /* ]] || base=$XDG_CACHE_HOME

  for directory in "$base/kraft-lab" "$fallback"; do
    # shellcheck disable=SC2174  # Only the last directory has to be private.
    [[ -d $directory ]] || mkdir -p -m 700 "$directory" 2> /dev/null
    # Any user could have created a link in the temporary directory.
    [[ $directory != "$fallback" || ! -L $directory ]] || break

    if is_private_directory "$directory"; then
      kl_cache=$directory
      return 0
    fi
    if [[ -O $directory && -w $directory ]]; then
      kl_cache_problem="Other users can write to $directory. This is unsafe, because the launcher runs code from there."
      kl_cache_problem+=' Delete it, or set XDG_CACHE_HOME to a directory that only you can write to.'
      return 1
    fi
  done

  kl_cache_problem="Cannot store JBang in ${XDG_CACHE_HOME:-$base} or $fallback."
  kl_cache_problem+=' These directories belong to another user, are read-only, or are on a full disk.'
  kl_cache_problem+=' Set XDG_CACHE_HOME to a directory that you own.'
  return 1
}

is_private_directory() {
  [[ -d $1 && -O $1 && -w $1 && $(ls -ld -- "$1/" 2> /dev/null) == d????-??-* ]]
}

# Prints the megabytes that are free on the disk of directory $1.
free_megabytes() {
  local available_kilobytes='([0-9]+) +[0-9]+%'
  [[ $(df -Pk "$1" 2> /dev/null) =~ $available_kilobytes ]] && printf '%s' $((BASH_REMATCH[1] / 1024))
}

# Prints the home directory from the user database. JBang uses it even if HOME says otherwise.
system_home() (
  unset HOME
  printf '%s' ~
)

jbang_directory() {
  printf '%s' "${JBANG_DIR:-$(system_home)/.jbang}"
}

# Without this variable, a script assumes that an installed JBang started it, and words its advice accordingly.
export_launcher_path() {
  export KRAFT_LAB_LAUNCHER=$kl_self
}

export_jbang_variables() {
  # If the user isn't in the user database, as with 'docker run -u 12345', Java would create a home named "?".
  if [[ $UID != 0 && $(system_home) == / ]]; then
    export JBANG_DIR=${JBANG_DIR:-$kl_cache/jbang}
    export JBANG_REPO=${JBANG_REPO:-$kl_cache/repository}
    export KRAFT_LAB_HOME=${KRAFT_LAB_HOME:-$kl_cache/home}
  fi

  # JBang expects its start script to set these.
  export JBANG_RUNTIME_SHELL=bash JBANG_LAUNCH_CMD=$kl_self JBANG_STDIN_NOTTY=true
  [[ ! -t 0 ]] || JBANG_STDIN_NOTTY=false
}
