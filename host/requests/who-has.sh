# shellcheck shell=dash
# who-has LINK,ADDRESS...: sends ARP probes, and prints for each word the MAC address that answers, `none` or `unsent`. A link that is not
# connected yet gives `none` if a probe could be sent there later.
. lib/arp.sh

shift && who_has "$@"
