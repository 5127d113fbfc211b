import { hasRole } from "#model/index.js";
import type { Evidence } from "../paste/evidence.js";
import type { LinkFact } from "../paste/links.js";
import { behind } from "../paste/words.js";
import { namedAll, naming } from "./naming.js";
import { by, byHost, given, hostOf, linesOf, type PasteRule, suspect } from "./rule.js";

/** Proxmox VE makes these only to put them into a bridge: pve-common, Network.pm, `tap_plug`. */
const ALWAYS_BRIDGED = /^(?:(?:tap|veth)\d+i|fwpr\d+p)\d+$/;
/** libvirt, Incus and Xen can also route to a guest. `tap0` is more often a VPN's. */
const OFTEN_BRIDGED = /^(?:vnet\d+|(?:tap|veth)[\da-f]{8}|vif\d+\.\d+)$/;
const BRIDGE = /^(?:vm|vir|xen|incus|lx[cd])?br(?:\d|-|idge)/;

/** A bridge that is made anew has only the ports that the host's files name. */
export const portLeftBridge: PasteRule = (evidence) => {
  const used = findUsed(evidence);
  // Only the long form of `ip` has the master, which comes before the state.
  const listed = suspect(evidence.links).filter(({ line }) => /> mtu \d+ .*\bstate /.test(line.text));
  return [...byHost(listed).values()].flatMap((links) => {
    const bridges = links.filter(({ link }) => BRIDGE.test(link) && !hasRole(link, "container-bridge"));
    const hasVeth = links.some((each) => each.link.startsWith("veth") && masterOf(each) !== null);
    // Pod networks without a bridge have such veths too.
    const mayBeBridged = (name: string): boolean =>
      bridges.length > 0 && OFTEN_BRIDGED.test(name) && !(hasVeth && name.startsWith("veth"));
    const loose = links.filter(
      (each) =>
        (ALWAYS_BRIDGED.test(each.link) || mayBeBridged(each.link)) &&
        masterOf(each) === null &&
        each.line.text.includes("LOWER_UP") &&
        !used.has(`${hostOf(each)} ${each.link}`),
    );
    return given(loose, ({ link }) => ({
      basis: loose.some((each) => ALWAYS_BRIDGED.test(each.link)) ? "fault" : "sign",
      summary: `No bridge holds ${namedAll(loose.map(by("link")))}, so the guests there are cut off. A restart of the network recreates a bridge${naming(" such as", bridges.slice(0, 1).map(by("link")))} without its guests' ports.`,
      lines: linesOf(loose),
      values: { INTERFACE: link },
    }));
  });
};

/** A port with an address or a route needs no bridge. */
function findUsed({ addresses, routes }: Evidence): ReadonlySet<string> {
  return new Set([...addresses, ...routes].map((each) => `${hostOf(each)} ${each.link}`));
}

function masterOf({ line }: LinkFact): string | null {
  return behind("master", line.text);
}
