# Turns `uci export network` into the list of steps that apply-steps reads, in netifd's order: interfaces by their names, each with its
# device before it; then rules. What the stand-in does not do is said on standard error, and left out.

function warn(text) { print "netifd: " text | "cat >&2" }

# What becomes part of a command has these characters alone.
function safe(text) { return text ~ /^[A-Za-z0-9._:@+\/-]+$/ }

function option(section, name) { return (section, name) in value ? value[section, name] : "" }

function step(unit, command, undo) { print unit "\tcontinue\t" command "\t" (undo == "" ? "-" : undo) }

function is_true(text) { return text == "1" || text == "true" }

function is_false(text) { return text == "0" || text == "false" }

function is_ip(text,    bytes, i) {
  if (split(text, bytes, ".") != 4) return 0
  for (i = 1; i <= 4; i++) if (bytes[i] !~ /^[0-9]+$/ || bytes[i] + 0 > 255) return 0
  return 1
}

# An address with its prefix length, which is its own or that of the netmask.
function with_length(text, netmask,    halves) {
  if (split(text, halves, "/") > 1) netmask = halves[2]
  return halves[1] "/" (netmask == "" ? 32 : length_of(netmask))
}

function network_of(text,    bytes, i, size) {
  split(text, bytes, "[./]")
  for (i = 32; i > bytes[5] + 0; i--) {
    size = i % 8 ? size * 2 : 2
    bytes[int((i + 7) / 8)] -= bytes[int((i + 7) / 8)] % size
  }
  return bytes[1] "." bytes[2] "." bytes[3] "." bytes[4] "/" bytes[5]
}

function length_of(netmask,    bytes, i, bits, n) {
  if (netmask !~ /\./) return netmask
  split(netmask, bytes, ".")
  for (i = 1; i <= 4; i++) for (bits = bytes[i] + 0; bits > 0; bits = (bits * 2) % 256) n++
  return n + 0
}

# The device section of a name; 0 where there is none.
function device_section(name,    i) {
  for (i = 1; i <= count; i++) if (type[order[i]] == "device" && option(order[i], "name") == name) return order[i]
  return ""
}

function is_absent(name) { return is_false(option(device_section(name), "enabled")) }

function set_sysctl(name, key, text) {
  text = text == "strict" ? 1 : text == "loose" ? 2 : text
  if (text ~ /^[012]$/) step("device-" name, "echo " text " > /proc/sys/net/ipv4/conf/" name "/" key, "cat /proc/sys/net/ipv4/conf/default/" key " > /proc/sys/net/ipv4/conf/" name "/" key)
}

function bring_up(name,    section, unit, kind, ports, n, i, list) {
  if (name == "lo" || (name in isUp)) return
  isUp[name] = 1
  if (!safe(name)) { warn("device `" name "` has a name that the stand-in does not take"); return }
  section = device_section(name)
  unit = "device-" name
  kind = section == "" ? "" : option(section, "type")
  ports = section == "" ? "" : option(section, "ports")
  if (section == "" && (name in bridgeOf)) { kind = "bridge"; ports = bridgeOf[name] }
  # netifd deletes a bridge of that name that it has not made (system-linux.c, system_if_clear_state).
  if (kind == "bridge") step(unit, "ip link del dev " name " 2>/dev/null; ip link add name " name " type bridge", "ip link del dev " name)
  else if (kind != "") warn("device `" name "` is of type `" kind "`, which the stand-in does not make")
  if (section != "" && safe(option(section, "macaddr"))) step(unit, "ip link set dev " name " address " option(section, "macaddr"), "")
  if (section != "" && safe(option(section, "mtu"))) step(unit, "ip link set dev " name " mtu " option(section, "mtu"), "ip link set dev " name " mtu 1500")
  n = split(ports, list, " ")
  if (kind == "bridge" && n == 0 && !is_true(option(section, "bridge_empty"))) warn("bridge `" name "` has no port: the stand-in assumes one of Wi-Fi")
  for (i = 1; i <= n; i++) {
    if (is_absent(list[i]) || (list[i] in isPort)) continue
    isPort[list[i]] = 1
    bring_up(list[i])
    if (safe(list[i])) step("ports-" name, "ip link set dev " list[i] " master " name, "ip link set dev " list[i] " nomaster")
  }
  set_sysctl(name, "rp_filter", option(section, "rpfilter"))
  set_sysctl(name, "accept_local", option(section, "acceptlocal"))
  set_sysctl(name, "send_redirects", option(section, "sendredirects"))
  step(unit, "ip link set dev " name " up", "ip link set dev " name " down")
}

function add_route(unit, section, target, link, metric,    words, kind) {
  kind = option(section, "type")
  words = (kind == "" || kind == "unicast" ? "" : kind " ") target
  if (option(section, "gateway") !~ /^(0\.0\.0\.0)?$/) words = words " via " option(section, "gateway")
  if (link != "" && kind !~ /^(blackhole|unreachable|prohibit|throw)$/) words = words " dev " link
  words = words " proto static"
  if (metric != "" && metric != 0) words = words " metric " metric
  if (option(section, "table") != "") words = words " table " option(section, "table")
  undo = "ip route del " words
  if (option(section, "source") != "") words = words " src " option(section, "source")
  if (is_true(option(section, "onlink"))) words = words " onlink"
  step(unit, "ip route replace " words, undo)
}

function target_of(section) { return network_of(with_length(option(section, "target"), option(section, "netmask"))) }

function add_routes(name, link, metric,    i, s, n, sorted, j, key) {
  n = 0
  for (i = 1; i <= count; i++) {
    s = order[i]
    if (type[s] != "route" || option(s, "interface") != name || is_true(option(s, "disabled"))) continue
    sorted[++n] = s
  }
  # Longer prefixes first, then lower metrics (netifd, interface-ip.c, route_cmp).
  for (i = 2; i <= n; i++) {
    key = sorted[i]
    for (j = i - 1; j >= 1 && before(key, sorted[j], metric); j--) sorted[j + 1] = sorted[j]
    sorted[j + 1] = key
  }
  for (i = 1; i <= n; i++) add_route("routes-" name, sorted[i], target_of(sorted[i]), link, metric_of(sorted[i], metric))
}

function metric_of(section, metric) { return option(section, "metric") == "" ? metric : option(section, "metric") }

function before(a, b, metric,    la, lb) {
  la = target_of(a); sub(/.*\//, "", la); lb = target_of(b); sub(/.*\//, "", lb)
  return la + 0 != lb + 0 ? la + 0 > lb + 0 : metric_of(a, metric) + 0 < metric_of(b, metric) + 0
}

# One invalid address or gateway fails the whole interface (proto.c, proto_apply_static_ip_settings).
function is_valid(section,    list, n, i) {
  n = split(option(section, "ipaddr"), list, " ")
  for (i = 1; i <= n; i++) { sub(/\/.*/, "", list[i]); if (list[i] !~ /:/ && !is_ip(list[i])) return 0 }
  return n == 0 || option(section, "gateway") == "" || is_ip(option(section, "gateway"))
}

function add_address(unit, text, netmask, broadcast, link, metric,    bits, route) {
  if (text ~ /:/) return
  text = with_length(text, netmask)
  if (link == "lo" && text ~ /^127\./) return
  bits = text; sub(/.*\//, "", bits)
  # netifd deletes the first address with that number, whatever its length (system-linux.c, system_addr). So does busybox.
  step(unit, "ip addr replace " text (broadcast != "" ? " brd " broadcast : bits + 0 <= 30 ? " brd +" : " brd 255.255.255.255") " dev " link, "ip addr del " text " dev " link)
  if (metric + 0 == 0 || bits + 0 == 32) return
  # interface-ip.c, interface_handle_subnet_route.
  route = network_of(text) " dev " link
  step(unit, "ip route del " route " proto kernel 2>/dev/null; ip route replace " route " proto static metric " metric, "ip route del " route " metric " metric)
}

function start_interface(name,    section, link, proto, unit, n, i, list, metric) {
  section = name
  link = option(section, "device")
  if (option(section, "type") == "bridge" && option(section, "ifname") != "") {
    link = "br-" name
    bridgeOf[link] = option(section, "ifname")
  } else if (link == "") { split(option(section, "ifname"), list, " "); link = list[1] }
  for (i = 0; i < 8 && link ~ /^@/; i++) link = option(substr(link, 2), "device")
  if (!safe(link)) { warn("interface `" name "` names no device that the stand-in takes"); return }
  if (is_absent(link)) return
  unit = "interface-" name
  linkOf[name] = link
  metric = option(section, "metric")
  proto = option(section, "proto") == "" ? "none" : option(section, "proto")
  bring_up(link)
  # Does nothing: it holds what a reload compares, as it is written.
  step(unit, ": " link " " proto " " option(section, "ipaddr") "," option(section, "netmask") "," option(section, "ip6addr"), "")
  if (device_section(link) == "" && safe(option(section, "mtu"))) step(unit, "ip link set dev " link " mtu " option(section, "mtu"), "")
  if (option(section, "ip4table") != "") warn("interface `" name "`: the stand-in does not move addresses to a table")
  if (proto != "static" && proto != "none") { warn("interface `" name "` is of protocol `" proto "`, which the stand-in does not speak"); return }
  if (proto == "static" && !is_valid(section)) return
  n = proto == "static" ? split(option(section, "ipaddr"), list, " ") : 0
  for (i = 1; i <= n; i++) add_address(unit, list[i], option(section, "netmask"), option(section, "broadcast"), link, metric)
  # One of the routes may lead to the gateway (interface.c, interface_proto_event_cb).
  add_routes(name, link, metric)
  if (n > 0 && option(section, "gateway") != "" && !is_false(option(section, "defaultroute")))
    step(unit, "ip route replace default via " option(section, "gateway") " dev " link " proto static" (metric + 0 ? " metric " metric : ""), "ip route del default via " option(section, "gateway") " dev " link (metric + 0 ? " metric " metric : ""))
}

function add_rule(section,    words) {
  if (is_true(option(section, "disabled"))) return
  rules++
  if (option(section, "out") != "") { warn("a rule has `out`, which the stand-in cannot set with busybox"); return }
  words = "pref " (option(section, "priority") == "" ? rules : option(section, "priority"))
  if (is_true(option(section, "invert"))) words = words " not"
  words = words " from " (option(section, "src") == "" ? "all" : option(section, "src"))
  if (option(section, "dest") != "") words = words " to " option(section, "dest")
  if (option(section, "in") in linkOf) words = words " iif " linkOf[option(section, "in")]
  if (option(section, "mark") != "") words = words " fwmark " option(section, "mark")
  if (option(section, "suppress_prefixlength") != "") words = words " suppress_prefixlength " option(section, "suppress_prefixlength")
  if (option(section, "action") ~ /^(blackhole|unreachable|prohibit)$/) words = words " type " option(section, "action") " lookup 0"
  else words = words " lookup " (option(section, "lookup") == "" ? "main" : option(section, "lookup"))
  step("rules", "ip rule add " words, "ip rule del " words)
}

{ gsub(/'/, "") }

$1 == "config" { count++; order[count] = NF > 2 ? $3 : "@" count; type[order[count]] = $2 }

# libuci drops a list where netifd wants one value (blob.c).
$1 == "option" || ($1 == "list" && $2 ~ /^(ipaddr|ip6addr|ports|ifname)$/) {
  for (i = 3; i <= NF; i++) {
    kept = option(order[count], $2)
    if (safe($i)) value[order[count], $2] = kept (kept == "" ? "" : " ") $i
    else warn("`network." order[count] "." $2 "` has a value that the stand-in does not take")
  }
}

END {
  n = 0
  for (i = 1; i <= count; i++) {
    s = order[i]
    if (type[s] != "interface" || option(s, "disabled") == "1" || is_false(option(s, "auto"))) continue
    names[++n] = s
  }
  for (i = 2; i <= n; i++) {
    key = names[i]
    for (j = i - 1; j >= 1 && key < names[j]; j--) names[j + 1] = names[j]
    names[j + 1] = key
  }
  for (k = 1; k <= n; k++) start_interface(names[k])
  if ("loopback" in linkOf) add_routes("", "", "")
  for (k = 1; k <= count; k++) if (type[order[k]] == "rule") add_rule(order[k])
}
