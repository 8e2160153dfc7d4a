# shellcheck shell=bash
# Lets a JVM start from a start cache, an archive of class data sharing (CDS) that holds its classes already parsed.
#
# The JVM only reads the cache, and ignores one that is damaged or outdated. That wouldn't hold for a cache that was
# created with AOTClassLinking. A JVM without a cache lists its classes, from which a background JVM then creates one.
# Our commands start that JVM themselves, in StartCache.java.

kl_aot_options=()  # The result of choose_aot_options.

# With an agent or with other settings for class sharing, a JVM may refuse to start instead of ignoring a cache.
may_use_aot_cache() {
  local conflict='-(javaagent|agent|Xshare|Xbootclasspath|-patch-module|Dcom.sun.management)|-XX:[^ ]*(AOT|Archive)'
  [[ ! "$JAVA_TOOL_OPTIONS $JDK_JAVA_OPTIONS $_JAVA_OPTIONS $JBANG_JAVA_OPTIONS" =~ $conflict ]]
}

# Sets kl_aot_options for the cache in the file $1. Catalog.java gives the scripts the same options.
choose_aot_options() {
  kl_aot_options=()
  may_use_aot_cache || return 1
  kl_aot_options=(-Xlog:disable -XX:-PrintWarnings -XX:+VerifySharedSpaces)

  # Naming a missing file would turn off the JDK's own archive too.
  if [[ -f $1 ]]; then
    kl_aot_options+=(-XX:SharedArchiveFile="$1")
  else
    kl_aot_options+=(-XX:DumpLoadedClassList="$1.list")
  fi
}

# Usage: create_aot_cache FILE JAVA_OPTION...
#
# Creates JBang's cache in the background, unless it exists or is being created, and deletes those for other JDKs and
# versions. The subshell keeps that job from becoming a child of the script's JVM.
create_aot_cache() (
  local cache=$1 draft=$1.$$ file=''
  shift
  if [[ -f $cache ]] || kill -0 "$(cat "$cache.pid")" || ! mv -f "$cache.list" "$draft.list"; then
    rm -f "$cache.list"
    exit 0
  fi

  for file in "$kl_cache"/jbang-*.aot*; do
    [[ $file == "$draft.list" ]] || rm -f "$file"
  done
  {
    nice -n 19 "$kl_java" "$@" -Xshare:dump -XX:-AOTClassLinking -XX:SharedClassListFile="$draft.list" \
      -XX:SharedArchiveFile="$draft" && mv -f "$draft" "$cache"
    rm -f "$draft" "$draft.list"
  } &
  printf '%s\n' "$!" > "$cache.pid"
) < /dev/null &> /dev/null 9>&-
