import { groupBy } from "#model/index.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** Hosts that will send ICMP redirects. */
export const redirectsExpected = defineRule({
  name: "redirects-expected",
  title: "ICMP redirects are to be expected",
  explanation:
    "A host that forwards a packet out of the link on which it came, for a sender on that link, tells the sender a better next hop. Receivers keep that for 300 seconds and overrule their routes with it, also after a change. The router no longer sees the traffic that it was meant to filter.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const redirects = input.flows().flatMap((flow) => flow.redirects ?? []);
  return [...groupBy(redirects, ({ host }) => host)].map(([sender, sent]) => ({
    severity: "warning",
    message: `\`${sender}\` will send ICMP redirects: it forwards packets out of the link on which they came in.`,
    host: sender,
    source: null,
    evidence: fewLines([...new Set(sent.map(({ text }) => text))]),
    wayOut: `Give the senders the prefix or route that makes the detour unnecessary; or, if you want the detour, set \`net.ipv4.conf.all.send_redirects\` and the link's own to 0 on \`${sender}\`.`,
  }));
}
