# shellcheck shell=dash
# The start of each request `read-NAME-DIGEST`. The rest is a script that a root login runs as a command; see src/hosts/probe/root-reading.ts.

# Refuses words that the reading does not take. Standard input has the login's SSH_CONNECTION, which sudo clears.
# The line `reading` tells the controller that what follows is the script's answer, and no refusal.
begin_reading() { # CHARACTERS MOST REQUEST WORD...
  local characters="$1" most="$2" word
  shift 3
  if [ $# -gt "$most" ]; then refuse_reading; fi
  for word; do
    case $word in '' | -* | *[!$characters]*) refuse_reading ;; esac
  done
  read -r SSH_CONNECTION
  exec </dev/null
  cd / || exit
  PATH=$PATH:/usr/local/bin:/opt/bin:/snap/bin # sudo may have left them out
  echo reading
}
refuse_reading() {
  echo 'why this reading does not take these arguments'
  exit 64
}
