# shellcheck shell=dash
# IP addresses of either family.
. 0-start.sh

are_addresses() { for word; do case $word in *[!0-9a-f.:]*) return 1 ;; *:*:*) ;; *[!0-9.]*) return 1 ;; ?*.?*.?*.?*) ;; *) return 1 ;; esac; done; }
family_of() { case $1 in *:*) say -6 ;; *) say -4 ;; esac; }
with_port() { case $1 in *:*) say "[$1]:$2" ;; *) say "$1:$2" ;; esac; }
# Prints the length and the bytes of each address on standard input, in decimal, so that its spelling does not matter.
address_bytes() {
  awk -F: 'NF == 1 { gsub(/[.]/, " "); print 4, $0 } NF > 1 {
    all = 16; missing = 8
    for (i = 1; i <= NF; i++) missing -= $i != ""
    for (i = 1; i <= NF; i++) {
      if ($i == "") { for (; missing > 0; missing--) all = all " 0 0"; continue }
      for (value = at = 0; at++ < length($i);) value = value * 16 + index("123456789abcdef", tolower(substr($i, at, 1)))
      all = all " " int(value / 256) " " value % 256
    }
    print all
  }'
}
