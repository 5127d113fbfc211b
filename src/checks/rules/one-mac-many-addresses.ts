import { grouped, type Host, type Neighbour } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import { compileHost, type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import { listNeighboursInUse } from "../facts/neighbour-state.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check An ARP cache maps several hosts to one MAC address, so one machine receives their traffic. If that machine's
 * sysctls are known, the finding says whether proxy ARP or a program is answering.
 *
 * **Fix:** Turn off `proxy_arp` for `all` and the interface, or move the load balancer's pool away from host and DHCP
 * addresses. With MetalLB, start k3s with `--disable servicelb`. Then flush the ARP caches.
 */
export const oneMacManyAddresses = defineRule({
  name: "one-mac-many-addresses",
  harm: "breaks",
  title: "Several hosts resolve to one MAC address",
  explanation:
    "One machine answers ARP for other hosts and receives their traffic. The cause is proxy ARP, or a program that announces addresses (MetalLB, kube-vip, keepalived). VXLAN alone cannot cause this.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  return [...input.snapshot.hosts.values()].flatMap((host) =>
    grouped(listNeighboursInUse(host), (entry) => `${entry.link} ${entry.mac}`).flatMap((entries) =>
      checkMac(input, host, entries),
    ),
  );
}

function checkMac(input: CheckInput, host: Host, entries: readonly Neighbour[]): readonly Found[] {
  const { ownersOf, neighboursOf } = topologyOf(input.snapshot);
  const owned = entries.filter((entry) => ownersOf(entry.ip).length > 0);
  const [first] = owned;
  if (first === undefined) return [];
  const isOneHost = ownersOf(first.ip).some((one) =>
    owned.every((entry) => ownersOf(entry.ip).includes(one)),
  );
  if (isOneHost) return [];
  const holder = neighboursOf(host, first.link).find((member) => member.link.mac === first.mac);
  const who = holder === undefined ? "an unknown host" : `\`${holder.link.name}\` on \`${holder.host.id}\``;
  const answerer = holder === undefined ? null : answererAt(holder, owned);
  const line = ({ ip }: Neighbour): string =>
    `\`${formatIp(ip)}\` belongs to ${quoted(ownersOf(ip).map(({ id }) => id))}`;
  const evidence = [...fewLines(owned.map(line))];
  if (holder !== undefined && answerer === "program")
    evidence.push(
      `proxy ARP is off for \`${holder.link.name}\` on \`${holder.host.id}\`, so a program is answering`,
    );
  return [
    {
      severity: "error",
      subject: `${first.mac}`,
      message: `The ARP cache on \`${host.id}\` maps ${owned.length} addresses of different hosts to ${first.mac} (${who}).`,
      host: host.id,
      source: null,
      evidence,
      wayOut:
        holder === undefined || answerer === null
          ? `Find the switch port of ${first.mac}, and stop that host from answering ARP for others. Then flush the ARP caches.`
          : fix(holder, answerer),
    },
  ];
}

/** What may answer for addresses that the host does not own: its kernel, because of sysctls or proxy entries, or a program. */
type Answerer = "kernel" | "program" | "either";

function answererAt({ host, link }: DomainMember, entries: readonly Neighbour[]): Answerer {
  const compiled = compileHost(host).linkByName.get(link.name);
  const isProxy = compiled?.isArpProxy === true || compiled?.isPvlanProxy === true;
  const isAsked = entries.some(({ ip }) =>
    host.neighbours.some((entry) => entry.isProxy && entry.ip === ip && entry.link === link.name),
  );
  if (isProxy || isAsked) return "kernel";
  return host.sysctls.size === 0 ? "either" : "program";
}

function fix({ host, link }: DomainMember, answerer: Answerer): string {
  const kernel = `On \`${host.id}\`, turn off \`net.ipv4.conf.all.proxy_arp\` and \`net.ipv4.conf.${link.name}.proxy_arp\`, then flush the ARP caches. Flushing alone only helps until the next ARP reply.`;
  const program = `Find the program that answers ARP on \`${host.id}\`: MetalLB in layer 2 mode, kube-vip or keepalived. Check whether its pool includes host addresses (\`kubectl get ipaddresspools -A\`), and whether k3s servicelb assigns node addresses to Services (\`kubectl get services -A\`). Remove the host addresses from the pool, then flush the ARP caches.`;
  switch (answerer) {
    case "kernel":
      return kernel;
    case "program":
      return program;
    case "either":
      return `${kernel} If proxy ARP is already off, ${program.charAt(0).toLowerCase()}${program.slice(1)}`;
  }
}
