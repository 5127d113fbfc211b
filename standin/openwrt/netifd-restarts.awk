# Splits the steps that are active into the files `stopping` and `kept`, as a reload of netifd does.
# Reads `dynamic` (interface and device of each `add_dynamic`), `wanted` and `steps`.
#
# - An interface restarts when its protocol's options or its device change (interface.c, interface_change_config).
# - A device restarts when its own options change; its ports do not count (bridge.c, bridge_reload).
# - A bridge is deleted when its last user lets go (device.c, device_release). Interfaces restart one after the other,
#   so a bridge with two users stays.
# - Routes, rules and ports change one by one.

BEGIN { FS = "\t" }

function name_of(unit) { return substr(unit, index(unit, "-") + 1) }

function differs(unit) { return text["steps", unit] != text["wanted", unit] }

FILENAME == "dynamic" { users[$2]++; next }

{ text[FILENAME, $1] = text[FILENAME, $1] "\n" $0 }

FILENAME == "wanted" { isWanted[$0] = 1; next }

{ active[++count] = $0; unitOf[count] = $1 }

$3 ~ /^: / { split($3, words, " "); deviceOf[name_of($1)] = words[2]; users[words[2]]++ }

$3 ~ / type bridge$/ { isBridge[name_of($1)] = 1 }

END {
  for (name in deviceOf) {
    device = deviceOf[name]
    if (differs("interface-" name) && (device in isBridge) && users[device] == 1) restarts[device] = 1
  }
  for (i = 1; i <= count; i++) {
    name = name_of(unitOf[i])
    isOfInterface = unitOf[i] ~ /^(interface|routes)-/
    device = isOfInterface ? deviceOf[name] : name
    stops = !(active[i] in isWanted) || (device in restarts) || differs("device-" device)
    if (isOfInterface && differs("interface-" name)) stops = 1
    print active[i] > (stops ? "stopping" : "kept")
  }
}
