import { ADDRESS_ANNOTATIONS } from "#formats/pins/index.js";
import { familyOf, formatIp, offsetIp } from "#model/ip/index.js";
import type { AddressRange, ServiceMoves } from "#model/pools/index.js";
import { AWK_ADD, AWK_KEY } from "./awk-addresses.js";
import { inTurn } from "./shell-lines.js";

/** Shell lines that can call `k`, which is kubectl, and `retry`. */
export type KubectlLines = Readonly<Record<"save" | "activate" | "undo", string>>;

/**
 * A row for each affected Service: namespace and name; then what it must get and what it requests meanwhile, for the change (from column
 * 3) and for the rollback (from column 5); then its old addresses. It must get an address, a `new` one or `any`. `-` is no request.
 */
const TABLE = '"$SAVED/moved"';
const NOW = '"$SAVED/now"';

/** In no pool (RFC 5737, RFC 6666). A Service that requests it gives up its address, and takes no other. */
const PARKED = '($3 ~ /[.]/ ? "192.0.2.255" : "100::1")';

/**
 * Changes pools while their Services request the addresses that they are to have, and waits for those. Left alone, controllers hand out
 * addresses in any order. Also, MetalLB before 0.14 postpones a config as long as a Service has an address outside it (SetPools).
 */
export function steerServices(own: KubectlLines, moves: ServiceMoves): KubectlLines {
  const { lost, carried, edited } = moves;
  if (lost.length + carried.length + edited.length === 0) return own;
  // A Service that is to keep its address looks settled before the controller has seen the change.
  const settle = inTurn(carried.some(({ offset }) => offset === 0n) ? "sleep 3" : "", "retry settled");
  return {
    save: inTurn(own.save, fillTable(moves)),
    activate: `${defineSteering(3)}; ${inTurn("request on", own.activate, settle, "request", "retry settled all")}`,
    // Restoring an edited Service drops its request.
    undo: `${defineSteering(5)}; request on; ${inTurn(own.undo, "request on", settle)}; code=$?; retry request && [ $code = 0 ] && retry settled all`,
  };
}

function listServices(...more: readonly string[]): string {
  const paths = [
    "metadata.namespace",
    "metadata.name",
    "status.loadBalancer.ingress[*].ip",
    "spec.loadBalancerIP",
    ...more,
  ];
  return `k get services -A --no-headers -o 'custom-columns=${paths.map((path) => `:.${path}`)}' >${NOW}`;
}

/** `loadBalancerIP` takes one address, so the controller chooses those of a dual-stack Service. */
function fillTable({ lost, carried, edited }: ServiceMoves): string {
  const within = ({ first, last }: AddressRange): string => `has("${formatIp(first)}", "${formatIp(last)}")`;
  const program = [
    AWK_KEY,
    AWK_ADD,
    "function has(first, last, i) { for (i = 1; i <= count; i++) if (key(ips[i]) >= key(first) && key(ips[i]) <= key(last)) { ip = ips[i]; return 1 } return 0 }",
    "$3 !~ /[.:]/ { next }",
    '{ count = split($3, ips, ","); ip = ips[1]; gsub(/<none>/, ""); free = NF == 3; single = count == 1; want = edited = "" }',
    ...lost.map((range) => `${within(range)} { want = "new" }`),
    ...carried.map(
      ({ range, offset }) =>
        `${within(range)} && free && single { want = add(ip, "${formatIp(offsetIp(familyOf(range.first).unspecified, offset))}") }`,
    ),
    // ServiceLB ignores requests, so a Service that lacks its old one is not expected to get the new one.
    ...edited.map(({ name, from, to }) => {
      const isHonoured = from === null ? "" : ` && (${within({ first: from, last: from })} || want)`;
      const want = to === null ? 'want && want != ip ? "new" : "any"' : `"${formatIp(to)}"`;
      return `$1 "/" $2 == "${name}"${isHonoured} { edited = 1; want = ${want} }`;
    }),
    'want && !free && !edited { print "Service " $1 "/" $2 " requests an address that leaves its pool"; exit 1 }',
    `want { print $1, $2, want, (edited ? "-" : want == "new" ? ${PARKED} : want),`,
    `(single || !free ? ip : "any"), (!free ? "-" : single ? ip : ${PARKED}), $3 >table }`,
  ];
  return inTurn(
    listServices(...ADDRESS_ANNOTATIONS.map((key) => `metadata.annotations.${key.replaceAll(".", "\\.")}`)),
    `: >${TABLE}`,
    `awk -v table=${TABLE} '${program.join(" ")}' ${NOW}`,
  );
}

/** `request on` sets the requests, and `request` removes them. `settled` tests the exact addresses, and `settled all` the others too. */
function defineSteering(column: 3 | 5): string {
  const join = `FILENAME ~ /moved$/ { rows[$1, $2] = $0; next } !split(rows[$1, $2], row) { next } { want = row[${column}]; ask = row[${column + 1}]; kept = $3 == row[7] }`;
  // A rollback may come days later, when a Service has another type or a request of its own.
  const skip =
    '$5 ~ /^(ClusterIP|NodePort|ExternalName)$/ || ask != "-" && $4 != "<none>" && $4 != row[4] && $4 != row[6] { next }';
  const isDue = 'ask != "-" && (mode ? $4 != ask && !(want == "any" && kept) : $4 != "<none>")';
  const lacks =
    '(want ~ /[.:]/ ? !index("," $3 ",", "," want ",") : mode && ($3 == "<none>" || want == "new" && kept))';
  const report = 'print "Service " $1 "/" $2 " has the address " $3 " (expected: " want ")"';
  const patch = `k patch service/$name -n $space -p '{"spec":{"loadBalancerIP":"'\${1:+$ip}'"}}'`;
  return [
    `each() { ${listServices("spec.type")} && awk -v mode="$1" '${join} ${skip} '"$2" ${TABLE} ${NOW}; }`,
    `request() { each "\${1-}" '${isDue} { print $1, $2, ask }' >"$SAVED/due" && while read -r space name ip; do ${patch} || return; done <"$SAVED/due"; }`,
    `settled() { each "\${1-}" '${lacks} { ${report}; failed = 1 } END { exit failed }'; }`,
  ].join("; ");
}
