import { parseAddressText, readIn } from "#formats/reading/index.js";
import { linkName } from "#model/index.js";
import { contains, IPV6, prefix } from "#model/ip/index.js";
import type { BootPlan } from "./boot-plan.js";
import { child, children, items, type NixFact, readBoolean, readText, reportUnmodelled } from "./fact.js";
import type { Hole } from "./value.js";

/** One virtual address as it is written, and the link that it goes to. */
interface Virtual {
  readonly text: string;
  readonly link: string | null;
}

/**
 * A virtual address belongs to the host that wins the election, so it is not assigned to a link. If it is in a subnet that its link
 * already has, it affects no other packet, and the link is marked as getting an address at run time. Any other virtual address is
 * reported.
 */
export function convertKeepalived(plan: BootPlan, root: NixFact): void {
  const keepalived = child(root, "services", "keepalived");
  if (readBoolean(child(keepalived, "enable")) === false) return;
  reportText(child(keepalived, "extraConfig"));
  for (const [name, fact] of children(child(keepalived, "vrrpInstances"))) {
    reportText(child(fact, "extraConfig"));
    const virtuals = virtualsOf(fact);
    const moving = virtuals.filter((each) => !isOnOwnNetwork(plan, each));
    if (moving.length > 0) reportUnmodelled(fact, describeInstance(name, fact, moving));
    for (const link of new Set(moving.length > 0 ? [] : virtuals.flatMap((each) => each.link ?? [])))
      plan.dynamicLinks.push({
        link: linkName(link),
        protocol: "vrrp",
        hasNoDefault: true,
        source: fact.source,
      });
  }
}

/** IPv4 addresses only. */
function virtualsOf(instance: NixFact): readonly Virtual[] {
  return items(child(instance, "virtualIps")).flatMap((item) => {
    const text = readText(child(item, "addr"));
    const link = readText(child(item, "dev") ?? child(instance, "interface"));
    if (text?.includes(":"))
      readIn(IPV6, item.reader.issues, () => reportUnmodelled(item, `\`${text}\` moves between hosts`));
    return text === null || text.includes(":") ? [] : [{ text, link }];
  });
}

function isOnOwnNetwork({ steps }: BootPlan, { text, link }: Virtual): boolean {
  const cidr = parseAddressText(text);
  return steps.some(({ operation }) => {
    if (cidr === null || operation.kind !== "address-add" || operation.address.link !== link) return false;
    const { ip, length } = operation.address;
    return (cidr.length === length || cidr.length === 32) && contains(prefix(ip, length), cidr.address);
  });
}

function describeInstance(name: string, fact: NixFact, moving: readonly Virtual[]): string {
  const link = readText(child(fact, "interface"));
  const state = readText(child(fact, "state"));
  const held = moving.map((each) => `\`${each.text}\`${each.link === link ? "" : ` on \`${each.link}\``}`);
  const where = `VRRP instance \`${name}\`${link === null ? "" : ` on \`${link}\``}${state === null ? "" : `, \`${state}\``}`;
  return `${where}, moves ${held.join(", ")} between hosts`;
}

/** keepalived.conf(5): `virtual_ipaddress`, `virtual_routes`, `virtual_rules`, `virtual_server` and their static equivalents. */
function reportText(fact: NixFact | null): void {
  const found = /\b(?:virtual|static)_(?:ipaddress|routes|rules|server)/.exec(settingsOf(fact) ?? "")?.[0];
  if (fact !== null && found !== undefined) reportUnmodelled(fact, `\`${found}\` is not read`);
}

/** The path of a script is usually in the store, and so unknown. It sets no more than a known path does. */
function settingsOf(fact: NixFact | null): string | null {
  if (fact?.value.kind !== "string") return readText(fact);
  const { text, holes } = fact.value;
  const isArgument = ({ at }: Hole): boolean =>
    /^\s*(?:notify\w*|script|auth_pass)[ \t]/.test(text.slice(text.lastIndexOf("\n", at - 1) + 1, at));
  return holes.every(isArgument) ? text : readText(fact);
}
