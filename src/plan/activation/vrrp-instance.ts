import type { Activation } from "#model/index.js";
import { AWK_KEY } from "./awk-addresses.js";
import { fail, inTurn, needsRunning } from "./shell-lines.js";

/** Old and new addresses: first the virtual IP, then those of the servers if they move too. */
export type AddressPairs = readonly (readonly [from: string, to: string])[];

const CONFIG = "/etc/keepalived/keepalived.conf";

/**
 * Reads the config block by block, and calls `done` for each. A block `moves` if it is the instance of the virtual IP, or a script that
 * names an old address. Fails unless one instance has that virtual IP and no other.
 */
const EACH_BLOCK = [
  AWK_KEY,
  // A colon is part of a word only in an IPv6 address, not before a port.
  'BEGIN { for (i = split(pairs, p); i > 0; i -= 2) to[key(p[i - 1])] = p[i]; words = "[0-9a-fA-F]+:[0-9a-fA-F]*:[0-9a-fA-F:]*|[A-Za-z0-9_.-]+" }',
  '{ block = block $0 "\\n"; sub(/[#!].*/, ""); gsub(/[{}]/, " & "); if (!depth && $1 ~ /^[a-z]/) { kind = $1; name = $2 }',
  'for (rest = $0; match(rest, words); rest = substr(rest, RSTART + RLENGTH)) if (kind == "vrrp_script" && (key(substr(rest, RSTART, RLENGTH)) in to) && substr(rest, RSTART, RLENGTH) ~ /^[0-9]|:/) moves = 1;',
  'for (i = 1; i <= NF; i++) if ($i == "{") depth++; else if ($i == "}") { depth--; listed = 0 } else if ($i ~ /^virtual_ipaddress/) listed = 1;',
  'else if (listed && $i ~ /^[0-9a-fA-F]+[.:]/ && $(i - 1) != "brd") { count++; split($i, w, "/"); if (key(w[1]) == key(p[1])) moves = 1 } }',
  '!depth && (/}/ || kind !~ /^vrrp_/) { if (moves) found += count; done(); block = kind = ""; moves = count = 0 }',
  "END { exit found != 1 }",
].join(" ");

/** The router ID is far from the old one, because its neighbours are the likeliest to be taken. */
const COPY = [
  'function done() { printf "%s", block; if (!moves) return; to[name] = name; sub(/(_[0-9a-f]+[.][0-9a-f.]+)?$/, "_" p[2], to[name]); gsub(/:/, ".", to[name]);',
  "while (match(block, words)) { word = substr(block, RSTART, RLENGTH);",
  'printf "%s%s", substr(block, 1, RSTART - 1), (last == "virtual_router_id" ? (word + 100) % 255 + 1 : (key(word) in to) && (word ~ /^[0-9]|:/ || last ~ /^vrrp_/ || word != name && kind != "vrrp_script") ? to[key(word)] : word);',
  'last = word; block = substr(block, RSTART + RLENGTH) } printf "%s", block }',
].join(" ");

/**
 * Gives a new virtual IP a copy of the old one's instance. Adding it to that instance would make the servers' adverts disagree until the
 * last has reloaded. The config is edited on the host, because it may hold a password.
 */
export function copyVrrpInstance(pairs: AddressPairs): Activation {
  return { ...editConfig(pairs, COPY), variant: "vrrp-copy" };
}

/** Removes what was copied from. */
export function removeVrrpInstance(pairs: AddressPairs): Activation {
  return {
    ...editConfig(pairs, 'function done() { if (!moves) printf "%s", block }'),
    variant: "vrrp-remove",
  };
}

/** A line for `sh` that changes nothing, and fails unless keepalived runs and has such an instance for `$1`. Only root may be able to tell. */
export const TEST_VRRP_INSTANCE = `systemctl -q is-active keepalived && [ -e ${CONFIG} ] &&
  { [ ! -r ${CONFIG} ] || awk -v pairs="$1 $1" 'function done() {} ${EACH_BLOCK}' ${CONFIG}; }`;

function editConfig(pairs: AddressPairs, edit: string): Activation {
  const [old, young] = ['"$SAVED/old"', '"$SAVED/new"'];
  const install = (file: string): string =>
    inTurn(
      `{ cmp -s ${old} ${CONFIG} || cmp -s ${young} ${CONFIG} || ${fail(`${CONFIG} was changed by another process`)}; }`,
      `cp -p ${file} ${CONFIG}.new && mv ${CONFIG}.new ${CONFIG}`,
      "systemctl reload-or-restart keepalived",
    );
  const refusal = fail(`${CONFIG} has no vrrp_instance for ${pairs[0]?.[0]} alone`);
  return {
    tool: "keepalived",
    save: `${needsRunning("keepalived")}; ${inTurn(
      `cp -p ${CONFIG} ${old} && cp -p ${CONFIG} ${young}`,
      `awk -v pairs='${pairs.flat().join(" ")}' '${edit} ${EACH_BLOCK}' ${old} >${young} || ${refusal}`,
    )}`,
    // The test also fails for mere warnings, which the old config may have had.
    activate: inTurn(
      `{ keepalived --config-test -f ${young} || ! keepalived --config-test -f ${old}; }`,
      install(young),
    ),
    undo: install(old),
  };
}
