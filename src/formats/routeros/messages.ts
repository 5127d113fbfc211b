import { printable } from "#formats/reading/index.js";
import { issuesOf } from "#model/index.js";

const AGAIN = "Save what `/export` prints on the router.";
const BY_FACTS =
  "Verdicts that depend on this router are unknown; `device:` in the fleet file can describe it instead.";

const { error, warning, unmodelled } = issuesOf("routeros", printable);

/** The messages about RouterOS exports. */
export const say = {
  missingFile: error("missing-file", (path: string) => ({
    message: `Expected the export of a router at \`${path}\`, found no such file.`,
    hint: AGAIN,
  })),
  empty: error("empty", () => ({
    message: "Expected commands such as `/ip address`, found none.",
    hint: AGAIN,
  })),
  syntax: error("syntax", (found: string) => ({
    message: `Expected a command as \`/export\` prints it, found ${found}.`,
    hint: AGAIN,
  })),
  badValue: error("bad-value", (expected: string, key: string, found: string) => ({
    message: `Expected ${expected} for \`${key}\`, found \`${found}\`.`,
    hint: AGAIN,
  })),
  incomplete: unmodelled("incomplete", (line: string) => ({
    message: `Found \`${line}\`: a part of the configuration is missing here.`,
    hint: AGAIN,
  })),
  partial: unmodelled("partial", () => ({
    message: "Expected the export of a whole router, found neither an address nor a bridge.",
    hint: "Run `/export` at the top, not inside a menu.",
  })),
  script: unmodelled("script", (command: string) => ({
    message: `Found \`${command}\`, which belongs to a script and is not carried out.`,
    hint: AGAIN,
  })),
  unmodelledMenu: unmodelled("unmodelled-menu", (menu: string) => ({
    message: `Found settings of \`/${menu}\`, which are not modelled.`,
    hint: BY_FACTS,
  })),
  unmodelledSetting: unmodelled("unmodelled-setting", (setting: string, menu: string) => ({
    message: `Found \`${setting}\` in \`/${menu}\`, which is not modelled.`,
    hint: BY_FACTS,
  })),
  unmodelledFilter: unmodelled("unmodelled-filter", (filter: string) => ({
    message: `Found \`${filter}\`, which filters packets in a way that is not modelled.`,
    hint: "Verdicts of packets that meet this router are unknown.",
  })),
  noVersion: unmodelled("no-version", (vlan: string) => ({
    message: `Found the VLAN \`${vlan}\` on a bridge that is not tagged for it: RouterOS adds that by itself from 7.16 on, and no line names the version.`,
    hint: "Keep the first line of the export, `# ... by RouterOS 7.16`.",
  })),
  learntRoutes: unmodelled("learnt-routes", (menu: string) => ({
    message: `Found \`/${menu}\`: the routes that it learns are not in the export.`,
    hint: "Nothing to do; packets that no connected network and no static route but the default one takes are unknown.",
  })),
  runTimeGateway: unmodelled("run-time-gateway", (gateway: string) => ({
    message: `Found the gateway \`${gateway}\`, which is in no network of the export and may be in one that the router gets at run time.`,
    hint: "Nothing to do; packets that take this route are unknown.",
  })),
  largerVlan: unmodelled("larger-vlan", (vlan: string, lower: string) => ({
    message: `Found an MTU of the VLAN \`${vlan}\` above that of \`${lower}\`, which Linux does not allow: it keeps the smaller one here.`,
    hint: "Give both the same MTU if full-size packets are to be judged.",
  })),
  inactiveRoute: warning("inactive-route", (gateway: string) => ({
    message: `Expected a gateway in a connected network, found \`${gateway}\`: RouterOS keeps this route inactive.`,
    hint: "Correct the gateway, or remove the route.",
  })),
  checkedGateway: warning("checked-gateway", () => ({
    message: "Found `check-gateway` on a route that has a spare one: the gateway is taken to answer.",
    hint: "Nothing to do while it does; verdicts do not follow the failover.",
  })),
  lostInterface: warning("lost-interface", (name: string) => ({
    message: `Found the interface \`${name}\`, which the router does not have any more: the entry has no effect.`,
    hint: "Remove the entry, or name another interface.",
  })),
  onPort: warning("on-port", (menu: string, port: string, master: string) => ({
    message: `Found \`/${menu}\` on \`${port}\`, which is a port of \`${master}\`: RouterOS does not run it there.`,
    hint: "Name the bridge or bond instead.",
  })),
  unknownPort: warning("unknown-port", (port: string) => ({
    message: `Expected an interface of the export or a port such as \`ether1\`, found \`${port}\` in the fleet file.`,
    hint: "Name the port in the fleet file as the router does.",
  })),
  renamedPort: warning("renamed-port", (port: string, link: string) => ({
    message: `Found \`${port}\` in the fleet file, which is no name for a link of Linux: this interface is \`${link}\` here.`,
    hint: "Use that name in the fleet file.",
  })),
  unplacedAddress: warning("unplaced-address", (address: string) => ({
    message: `Expected an interface for the address \`${address}\`, found none: the router does not have it.`,
    hint: "Give the address an interface on the router, or remove it.",
  })),
  leaseWithoutNetwork: warning("lease-without-network", (address: string) => ({
    message: `Expected an entry of \`/ip dhcp-server network\` for the lease of \`${address}\`, found none: its mask and router are not known.`,
    hint: "Add the network on the router, and export again.",
  })),
  changingScript: warning("changing-script", (menu: string) => ({
    message: `Found a script in \`/${menu}\` that may change the network: verdicts are those of the export as it stands.`,
    hint: "Nothing to do unless it runs during a change.",
  })),
  tooMany: unmodelled("too-many", (most: number) => ({
    message: `Found more than ${most} issues; the others are left out.`,
    hint: AGAIN,
  })),
  /** Why an export is not edited, and what to do. */
  cannotEdit: (path: string, what: string): { readonly message: string; readonly hint: string } => ({
    message: `Expected an edit of \`${path}\` that means the change alone, but ${what}.`,
    hint: "Write the change into a copy of the export by hand, and plan to that tree with `--to`.",
  }),
} as const;
