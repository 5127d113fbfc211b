import { linkName, type VirtualServer } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { portOf } from "../walk/header.js";
import type { TrackedConnection } from "../walk/held.js";
import { askAbout, describePlace, describeTuple, type FirewallPassage, noteAt } from "./explain.js";
import { rewrite } from "./nat.js";

/** kube-proxy binds the address of each Service to this link. */
const SERVICE_LINK = linkName("kube-ipvs0");

/**
 * Sends a packet for a virtual service to any of its servers; net/netfilter/ipvs/ip_vs_core.c, ip_vs_in_hook. IPVS informs conntrack
 * (`net.ipv4.vs.conntrack`, which kube-proxy sets), so replies are translated back as with DNAT.
 */
export function balance(passage: FirewallPassage): "passed" | "dropped" | "balanced" {
  const { held } = passage;
  const { connection, tuple, firewall, state } = held;
  const port = portOf(tuple);
  if (port === null || connection === null || held.isReply) return "passed";
  if (connection.isBalanced) return rewrite(held, "destination") ? "balanced" : "passed";
  if (
    firewall.virtualServers === null &&
    state.linkByName.get(SERVICE_LINK)?.addresses.some(({ ip }) => ip === tuple.destination)
  ) {
    askAbout(passage, {
      rule: "IPVS",
      what: `\`${formatIp(tuple.destination)}\` is an address of \`${SERVICE_LINK}\`, and \`ipvs.txt\` is missing or is not /proc/net/ip_vs`,
    });
  }
  const service = firewall.virtualServers?.find(
    (each) =>
      each.address === tuple.destination &&
      each.port.number === port.number &&
      each.port.protocol === port.protocol,
  );
  return service === undefined ? "passed" : schedule(passage, service, connection);
}

function schedule(
  passage: FirewallPassage,
  { servers, source }: VirtualServer,
  connection: TrackedConnection,
): ReturnType<typeof balance> {
  const { walk, held } = passage;
  const [rule, before] = [`IPVS (${describePlace(source)})`, describeTuple(held.tuple)];
  const server = servers[walk.chooser.choose(servers.length)];
  if (server === undefined) {
    noteAt(passage, { decision: "drop", rule, why: `${before} is for a service with no backends` });
    return "dropped";
  }
  if (!server.isTranslated) {
    askAbout(passage, { rule, what: "IPVS direct routing and tunnelling are not modelled" });
    return "passed";
  }
  connection.isBalanced = true;
  connection.reply = { ...connection.reply, source: server.address, sourcePort: server.port };
  rewrite(held, "destination");
  noteAt(passage, { decision: "translate", rule, why: `${before} becomes ${describeTuple(held.tuple)}` });
  return "balanced";
}
