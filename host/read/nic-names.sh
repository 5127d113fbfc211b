# shellcheck shell=dash
# Prints each NIC as `NAME PERMANENT-MAC DRIVER NAME-ASSIGN-TYPE POLICY=NAME,... LINK-FILE`, with `-` for what is not recorded. Then the
# files that can name a NIC, each after a line with \001 and its path, and as \002 if it cannot be read. The argument is the root directory.
# It changes nothing. So it cannot use `udevadm test`, which runs the rules' programs, and before systemd 256 also applies the result.

exec 2>/dev/null
cd "$1" || exit
recorded() { sed -n "s/^E:$1=//p" "run/udev/data/n$(cat "$nic/ifindex")" | grep . || echo -; }
for nic in sys/class/net/*; do
  [ -e "$nic/device" ] || continue
  mac=$(cat "$nic/bonding_slave/perm_hwaddr" ||
    ip -o link show dev "${nic##*/}" | sed -n 's/.* permaddr \([0-9a-f:]*\).*/\1/p' | grep . || cat "$nic/address")
  assigned=$(cat "$nic/name_assign_type" || echo -)
  policies=$(for key in FROM_DATABASE ONBOARD SLOT PATH MAC; do printf '%s=%s,' "$key" "$(recorded "ID_NET_NAME_$key")"; done)
  echo "${nic##*/} $mac $(recorded ID_NET_DRIVER) $assigned $policies $(recorded ID_NET_LINK_FILE)"
done

for folder in etc run usr/local/lib usr/lib lib; do
  if [ -h "$folder" ] && [ "$folder" = lib ]; then continue; fi
  for file in "$folder"/systemd/network/*.link "$folder"/systemd/network/*.link.d/*.conf "$folder"/udev/rules.d/*.rules; do
    [ -e "$file" ] || continue # a link to /dev/null masks the other files of its name
    printf '\n\001%s\n' "$file"
    case $file in
      *.rules) grep -E 'NAME:?="' "$file" || [ $? = 1 ] ;;
      *) cat "$file" ;;
    esac || printf '\002'
  done
done
