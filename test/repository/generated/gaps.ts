import { listEntries, renderList } from "./tagged-entries.js";

/** The causes of gaps, from each `@gap`. */
export function renderGaps(): string {
  return `# Gaps

A *gap* is a loss that a plan declares on its line \`Interrupts\`: connections that are already open break, or traffic
stops for a time. Outside its gaps, [the proof](limits.md#proof) shows that new connections can be opened throughout the
change. Gaps do not affect the exit code. [Measurements](measurements.md) compares them with what was seen in a lab.

A host's own connections survive a new prefix length, a new route, and a move of their address to another interface.

## <a id="causes-of-gaps"></a>Causes

${renderList(listEntries("gap"))}

## Masqueraded connections

Connections that a host masquerades for others are more fragile than its own. The kernel forgets them if their outgoing
interface changes or goes down. It also forgets them if the host's address is deleted even briefly, as it is for a new
prefix length. To predict this gap, the plan assumes that:

- Every cluster node masquerades for its pods.
- The default route of an uplink with a public address reaches no private network. Routing a private network elsewhere
  therefore resets nothing.

## What is not declared

- A rollback ends connections to addresses that the plan added.
- The plan does not consider sockets that are bound to an interface, or masquerading by firewall rules that were not
  read.
- When a host lowers its MTU, connections from machines outside the fleet may hang too. The plan declares that only if
  there is a sign of such machines: the host is the fleet's only one on that network, or its gateway is not in the
  fleet.

## Gaps in JSON

Each entry of \`gaps\` has a \`cause\` from the list above; later releases may add more.

- \`kind\` is \`open-connections\` if only open connections suffer, or \`interruption\` if new connections fail too.
- \`phase\` is \`null\` if the gap occurs only in a rollback. It is also \`null\` for \`netifd-reload\`, which occurs in its
  host's last phase.
- \`seconds\` is \`null\` if the gap does not end by itself, or its length is not known.
- An empty \`addresses\` means all addresses of the entry's \`hosts\`.
- \`destinations\` names the affected networks if only some routes move to another interface.

Deleting a gap from a plan file does not hide it, because commands work the gaps out again from the plan's steps. Only
\`speaker-moves\` and the gaps of guarded phases are taken from the file.
`;
}
