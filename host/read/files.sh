# shellcheck shell=sh
# Prints the files that the arguments name, in their order. Needs only busybox, and changes nothing.
# Each is a line `absent`, `unread` or `file`. A file's text follows, indented by one space, with an empty line if it ends in a newline.

exec 2>/dev/null
for file do
  folder=${file%/*}
  while [ -n "$folder" ] && [ ! -e "$folder" ]; do folder=${folder%/*}; done
  if [ -f "$file" ] && [ -r "$file" ] && [ "$(wc -c <"$file")" -le 1048576 ]; then
    echo file
    sed 's/^/ /' "$file"
    echo
  elif [ ! -e "$file" ] && [ -x "$folder/" ]; then
    echo absent
  else
    echo unread
  fi
done
echo end
