# shellcheck shell=bash
# Downloads the pinned version of JBang into the cache, with Maven if it is installed and otherwise with curl.

kl_version=0.132.1
# The checksum of dev.jbang:jbang-cli:VERSION:jar:all. JBang's release archive contains the same jar.
kl_sha256=f977075849cff866f45b27997f5671ab8a336a5dd3cf9e702b3479128338f3a7

# The jar is verified in a temporary directory and then moved, so no other launcher ever sees a partial file.
# The function runs in a subshell, whose exit removes that directory.
download_jbang() (
  local directory=''
  rm -rf "$kl_cache"/fetch.*
  directory=$(mktemp -d "$kl_cache/fetch.XXXXXX") || die_of_full_cache
  # shellcheck disable=SC2064  # The local variable may be gone when the trap runs.
  trap "rm -rf $(printf %q "$directory")" EXIT
  cd "$directory" || die_of_full_cache

  if type mvn &> /dev/null; then
    download_with_maven
  else
    download_release
  fi
)

download_with_maven() {
  local jar=jbang-cli-$kl_version-all.jar output=''

  log "Downloading JBang $kl_version with Maven. This is needed only once."
  output=$(mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory="$PWD" \
    ${JBANG_REPO:+-Dmaven.repo.local="$JBANG_REPO"} \
    -Dartifact="dev.jbang:jbang-cli:$kl_version:jar:all" 2>&1 < /dev/null)
  [[ -f $jar ]] || die_of_maven_error "$output"

  install_jar "$jar" Maven "Delete dev/jbang from Maven's local repository and try again."
}

# Only Maven's output tells a problem with the disk from a problem with the network.
die_of_maven_error() {
  local output=$1 details=''
  if printf '%s\n' "$output" 2> /dev/null > "$kl_cache/fetch.log"; then
    details=" Maven's full output is in $kl_cache/fetch.log."
  fi

  case $output in
    *'No space left on device'* | *'Disk quota exceeded'*)
      die "There is no space left for JBang in $kl_cache or in Maven's local repository.\
 Free some space, or set XDG_CACHE_HOME and JBANG_REPO to directories on another disk.$details" ;;
    *'Could not create local repository'* | *'Read-only file system'* | *'Permission denied'* | *AccessDenied*)
      die "Maven cannot write to its local repository, which is usually in ~/.m2.\
 Make it writable, or set JBANG_REPO to a directory that you own.$details" ;;
    *)
      die "Maven couldn't download dev.jbang:jbang-cli:$kl_version.\
 Check your network connection and Maven's settings, or install JBang.$details" ;;
  esac
}

download_release() {
  local url=https://github.com/jbangdev/jbang/releases/download/v$kl_version/jbang-$kl_version.zip
  local jar=jbang-$kl_version/bin/jbang.jar remedy='Try again, or install JBang or Maven.' output='' write_error=23

  type curl &> /dev/null || die "Cannot find jbang, mvn or curl on the PATH. Install JBang or Maven."
  [[ -x ${kl_java%/*}/jar ]] || die_without_jdk

  log "Downloading JBang $kl_version from $url. This is needed only once."
  output=$(curl -fLsS --connect-timeout 15 --speed-time 30 -o release.zip "$url" 2>&1 < /dev/null)
  case $? in
    0) ;;
    "$write_error") die_of_full_cache ;;
    *) die "JBang couldn't be downloaded (${output##*$'\n'}).\
 Check your network connection, or install JBang or Maven." ;;
  esac

  if ! "${kl_java%/*}/jar" -xf release.zip "$jar" &> /dev/null || [[ ! -f $jar ]]; then
    die "The download from $url is incomplete or isn't a JBang release. $remedy"
  fi
  install_jar "$jar" GitHub "$remedy"
}

install_jar() {
  local jar=$1 origin=$2 remedy=$3 checksum=''
  checksum=$(sha256sum "$jar" 2> /dev/null || shasum -a 256 "$jar")
  [[ $checksum == "$kl_sha256 "* ]] ||
    die "The file $jar from $origin has the wrong SHA-256 checksum (${checksum%% *}). $remedy"

  # The start caches of an earlier download don't match the new jar.
  rm -rf "$kl_cache"/jbang-*.aot*
  mv -f "$jar" "$kl_jar" || die_of_full_cache
}

die_of_full_cache() {
  die "There is no space left for JBang in $kl_cache.\
 Free some space, or set XDG_CACHE_HOME to a directory on another disk."
}
