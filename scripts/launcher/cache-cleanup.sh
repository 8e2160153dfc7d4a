# shellcheck shell=bash
# Deletes the cached commands and the start caches of clones and JDKs that no longer exist.
#
# The name of a slot doesn't reveal its paths, so the file SLOT.owner holds them: the clone's launcher and the java
# executable, each followed by a NUL byte.

record_slot_owner() {
  printf '%s\0' "$kl_self" "$kl_java" 2> /dev/null > "$kl_slot.owner"
}

# This runs before every command, so it starts no process unless there is something to delete.
delete_abandoned_slots() {
  local owner='' launcher='' java=''
  for owner in "$kl_cache"/*.owner; do
    { IFS= read -r -d '' launcher && IFS= read -r -d '' java; } 2> /dev/null < "$owner" || continue
    [[ -e $launcher && -e $java ]] || rm -rf "${owner%.owner}".* 2> /dev/null
  done
}

# Version 0.9.0 recorded no owner. A background JVM can also finish a cache just after its slot was deleted.
delete_files_without_owner() {
  local file='' slot='^[^.]+[.][^.]+[.]on-[^.]+'
  for file in "$kl_cache"/*.*.on-*; do
    [[ ! ${file##*/} =~ $slot || -f $kl_cache/${BASH_REMATCH[0]}.owner ]] || rm -rf "$file" 2> /dev/null
  done
}
