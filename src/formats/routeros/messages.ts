import { type IssueText, issueTable } from "#formats/reading/index.js";

const AGAIN = "Save what `/export` prints on the router.";
const BY_FACTS =
  "Verdicts that depend on this router are unknown; `device:` in the fleet file can describe it instead.";

const TEXTS = {
  "missing-file": ["error", "Expected the export of a router at `%s`, found no such file.", AGAIN],
  empty: ["error", "Expected commands such as `/ip address`, found none.", AGAIN],
  syntax: ["error", "Expected a command as `/export` prints it, found %s.", AGAIN],
  "bad-value": ["error", "Expected %s for `%s`, found `%s`.", AGAIN],
  incomplete: ["unmodelled", "Found `%s`: a part of the configuration is missing here.", AGAIN],
  partial: [
    "unmodelled",
    "Expected the export of a whole router, found neither an address nor a bridge.",
    "Run `/export` at the top, not inside a menu.",
  ],
  script: ["unmodelled", "Found `%s`, which belongs to a script and is not carried out.", AGAIN],
  "unmodelled-menu": ["unmodelled", "Found settings of `/%s`, which are not modelled.", BY_FACTS],
  "unmodelled-setting": ["unmodelled", "Found `%s` in `/%s`, which is not modelled.", BY_FACTS],
  "unmodelled-filter": [
    "unmodelled",
    "Found `%s`, which filters packets in a way that is not modelled.",
    "Verdicts of packets that meet this router are unknown.",
  ],
  "no-version": [
    "unmodelled",
    "Found the VLAN `%s` on a bridge that is not tagged for it: RouterOS adds that by itself from 7.16 on, and no line names the version.",
    "Keep the first line of the export, `# ... by RouterOS 7.16`.",
  ],
  "learnt-routes": [
    "unmodelled",
    "Found `/%s`: the routes that it learns are not in the export.",
    "Nothing to do; packets that no connected network and no static route but the default one takes are unknown.",
  ],
  "run-time-gateway": [
    "unmodelled",
    "Found the gateway `%s`, which is in no network of the export and may be in one that the router gets at run time.",
    "Nothing to do; packets that take this route are unknown.",
  ],
  "larger-vlan": [
    "unmodelled",
    "Found an MTU of the VLAN `%s` above that of `%s`, which Linux does not allow: it keeps the smaller one here.",
    "Give both the same MTU if full-size packets are to be judged.",
  ],
  "inactive-route": [
    "warning",
    "Expected a gateway in a connected network, found `%s`: RouterOS keeps this route inactive.",
    "Correct the gateway, or remove the route.",
  ],
  "checked-gateway": [
    "warning",
    "Found `check-gateway` on a route that has a spare one: the gateway is taken to answer.",
    "Nothing to do while it does; verdicts do not follow the failover.",
  ],
  "lost-interface": [
    "warning",
    "Found the interface `%s`, which the router does not have any more: the entry has no effect.",
    "Remove the entry, or name another interface.",
  ],
  "on-port": [
    "warning",
    "Found `/%s` on `%s`, which is a port of `%s`: RouterOS does not run it there.",
    "Name the bridge or bond instead.",
  ],
  "unknown-port": [
    "warning",
    "Expected an interface of the export or a port such as `ether1`, found `%s` in the fleet file.",
    "Name the port in the fleet file as the router does.",
  ],
  "renamed-port": [
    "warning",
    "Found `%s` in the fleet file, which is no name for a link of Linux: this interface is `%s` here.",
    "Use that name in the fleet file.",
  ],
  "unplaced-address": [
    "warning",
    "Expected an interface for the address `%s`, found none: the router does not have it.",
    "Give the address an interface on the router, or remove it.",
  ],
  "lease-without-network": [
    "warning",
    "Expected an entry of `/ip dhcp-server network` for the lease of `%s`, found none: its mask and router are not known.",
    "Add the network on the router, and export again.",
  ],
  "changing-script": [
    "warning",
    "Found a script in `/%s` that may change the network: verdicts are those of the export as it stands.",
    "Nothing to do unless it runs during a change.",
  ],
  "too-many": ["unmodelled", "Found more than %s issues; the others are left out.", AGAIN],
} as const satisfies Record<string, IssueText>;

/** Builds an issue of this dialect; the values fill its text in order. */
export const say = issueTable("routeros", TEXTS);

/** Why an export is not edited, and what to do. */
export function cannotEdit(path: string, what: string): { readonly message: string; readonly hint: string } {
  return {
    message: `Expected an edit of \`${path}\` that means the change alone, but ${what}.`,
    hint: "Write the change into a copy of the export by hand, and plan to that tree with `--to`.",
  };
}
