# shellcheck shell=sh
# Prints one line for each file that the arguments name: `absent`, `unread`, or its SHA-256, mode, user and group, the last two also as numbers.
# Needs only busybox, and changes nothing. Without `stat`, the line has only the digest.

exec 2>/dev/null
for file do
  folder=${file%/*}
  while [ -n "$folder" ] && [ ! -e "$folder" ]; do folder=${folder%/*}; done
  if [ -f "$file" ] && sum=$(sha256sum <"$file"); then
    echo "${sum%% *} $(stat -L -c '%a %U %G %u %g' "$file")"
  elif [ ! -e "$file" ] && [ ! -L "$file" ] && [ -x "$folder/" ]; then
    echo absent
  else
    echo unread
  fi
done
