import { groupBy } from "#model/index.js";
import { FAMILIES, IPV6 } from "#model/ip/index.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Hosts that will send ICMP redirects. */
export const redirectsExpected = defineRule({
  name: "redirects-expected",
  families: FAMILIES,
  title: "A host will send ICMP redirects",
  explanation:
    "A host that forwards a packet back out of its incoming interface sends an ICMP redirect. The sender caches it for 300 seconds, even if its routes change, and bypasses the router's firewall.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const icmp = input.family === IPV6 ? "ICMPv6" : "ICMP";
  const redirects = input.flows().flatMap((flow) => flow.redirects ?? []);
  return [...groupBy(redirects, ({ host }) => host)].map(([sender, sent]) => ({
    severity: "warning",
    message: `\`${sender}\` will send ${icmp} redirects: it forwards packets back out of the incoming interface.`,
    host: sender,
    cause: sender,
    source: null,
    evidence: fewLines([...new Set(sent.map(({ text }) => text))]),
    shared: {
      fault: `These hosts will send ${icmp} redirects: they forward packets back out of the incoming interface.`,
      cells: [],
      fix: fixOn(input, "each host"),
    },
    wayOut: fixOn(input, `\`${sender}\``),
  }));
}

function fixOn({ family }: CheckInput, hosts: string): string {
  if (family === IPV6)
    return "Give the senders a direct route. If the detour is intended, set `net.ipv6.conf.IFACE.accept_redirects` to 0 on the senders.";
  return `Give the senders a direct route. If the detour is intended, set \`net.ipv4.conf.all.send_redirects\` and the per-interface value to 0 on ${hosts}.`;
}
