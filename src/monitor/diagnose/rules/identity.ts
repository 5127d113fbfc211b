import { findDuplicateMacs } from "#checks/index.js";
import type { Group } from "#model/index.js";
import { described, type Evidence, logged, said } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import type { PartialSnapshot } from "../paste/snapshot.js";
import { addressesIn, hostAddressesIn, macsIn } from "../paste/words.js";
import { findShared, isVirtual } from "./holders.js";
import { aside, named, namedAll, naming } from "./naming.js";
import { GUEST_NAT } from "./nodes.js";
import {
  by,
  captured,
  conflicts,
  distinct,
  gathered,
  given,
  hostOf,
  linesOf,
  oncePerHost,
  type PasteRule,
  type Suspicion,
  withAddress,
} from "./rule.js";

const SAME = /(?<!not (?:the )?)\b(?:identical|same|equal)\b/i;

/**
 * networkd derives its DHCP client identifier from the machine id, and udev derives a virtual link's MAC address from it:
 * machine-id(5), systemd.link(5).
 */
export const duplicateMachineId: PasteRule = (evidence) => [
  ...findOneLease(evidence),
  ...sharing(evidence, /machine.?id/i, /\b[\da-f]{32}\b/).map(
    (twins): Suspicion => ({
      basis: "fault",
      summary: `${distinct(twins, hostOf).length > 1 ? namedAll(twins.map(hostOf)) : "Several nodes"} have the same \`/etc/machine-id\`, ${named(twins[0]?.value)}, so DHCP treats them as one client${naming(
        " at",
        findShared(evidence).map(([{ address }]) => address.ip),
      )}. Their virtual interfaces also get the same MAC addresses.`,
      lines: linesOf(twins),
    }),
  ),
  ...sharedMacs(evidence, "tunnel").map(
    (twins): Suspicion => ({
      basis: "fault",
      summary: `${named(twins[0].fact.link)} has the same MAC address ${named(twins[0].link.mac)} on ${namedAll(twins.map(hostOf))}. udev derives it from \`/etc/machine-id\`, which clones share.`,
      lines: linesOf(twins),
    }),
  ),
  ...given(said(evidence, /machine.?id/i, SAME), (line) => ({
    basis: "fault",
    summary:
      "Several hosts have the same `/etc/machine-id`, so DHCP treats them as one client and gives them the same address.",
    lines: [line],
  })),
];

/** Hosts with different MAC addresses get the same address from DHCP. */
function findOneLease(evidence: Evidence): readonly Suspicion[] {
  const clones = described(
    evidence,
    /\bclon|templat|\bcop(?:y|ie)|(?:same|one) (?:\w+ )?(?:image|box|OVA)/i,
  ).slice(0, 1);
  const granted = logged(evidence, /DHCP(?:ACK|OFFER)|\bipv4 [\d.]+\/\d/).flatMap((line) => {
    const [[ip], [mac]] = [addressesIn(line.text), macsIn(line.text)];
    return ip === undefined || mac === undefined ? [] : [{ line, ip, mac }];
  });
  const listed = withAddress(logged(evidence, /\| RUNNING +\| [\d.]+/));
  const shared = findShared(evidence)
    .filter((all) => !all.some(isVirtual))
    .map((all) => all.map(({ line, address }) => ({ line, ip: address.ip })))
    .filter((all) => all.every(({ ip }) => ip !== GUEST_NAT));
  const told = described(
    evidence,
    /\b(?:same|identical|duplicate)\b.{0,20}\b(?:IP|address|lease|DUID|client.?id)/i,
  );
  const isLeased = said(evidence, /dhcp|\bdynamic\b|lease/i).length > 0;
  const twins = [
    ...conflicts(granted, by("ip"), by("mac")),
    ...(clones.length > 0 ? [...shared, ...conflicts(listed, by("ip"), by("line"))] : []),
  ].flat();
  const lines = [...linesOf(twins), ...(clones.length > 0 && isLeased ? told : [])];
  return given(lines, () => ({
    basis: twins.length > 0 && clones.length > 0 ? "fault" : "sign",
    summary: `DHCP gives the same address${naming("", [...twins.map(by("ip")), ...gathered(told, hostAddressesIn)])} to several hosts${aside(gathered(linesOf(twins), macsIn))}. Clones share \`/etc/machine-id\`, from which networkd derives its client identifier (DUID).`,
    lines: [...lines, ...clones],
  }));
}

/** Two nodes that the cluster treats as one. */
export const duplicateNodeIdentity: PasteRule = (evidence) => {
  const twins: readonly (readonly Shared[])[] = [
    ...sharing(evidence, /Our name is/, /(?:[\da-f]{2}:){5}[\da-f]{2}/),
    ...sharing(
      evidence,
      /^(?:hostname(?: -\w)?|uname -[an]|cat \/etc\/hostname)$/,
      /^(?!hostname$)[\w.-]+$|(?<=^Linux )\S+/,
    ),
    ...sharing(evidence, /^(?:Static hostname|node-name): /, /\S+$/),
    ...sharing(evidence, /product_uuid|system.?uuid/i, /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b/i),
    ...sharedMacs(evidence, "wire").map((all) => all.map(({ line, link }) => ({ line, value: link.mac }))),
  ];
  const refused = logged(
    evidence,
    /peer names collision|cannot connect to ourself.*Peer|Peer.*cannot connect to ourself|Node password rejected|duplicate (?:host|node) ?name|Node with name .* already exists|node \S+ hash does not match/i,
  );
  return [
    ...twins.map(
      (all): Suspicion => ({
        basis: "fault",
        summary: `${distinct(all, hostOf).length > 1 ? namedAll(all.map(hostOf)) : "Several nodes"} share the hostname or identity ${namedAll(all.map(by("value")))}. This is typical of cloned machines.`,
        lines: [...linesOf(all), ...refused],
      }),
    ),
    ...given(refused, ({ text }) => ({
      basis: "fault",
      summary: `The cluster rejects a node because it already knows that name${aside([...macsIn(text), ...captured(refused, /(?:with name \W*|for node '?)([\w.-]+)/i)])}. Either this machine was reinstalled and its old record remains (the node, its password or its etcd member), or another machine has the same name.`,
      lines: refused,
    })),
    ...given(
      described(evidence, SAME, /\b(?:same|identical) (?:host ?name|node ?name|product.uuid)/i),
      (line) => ({
        basis: "fault",
        summary: `Several nodes have the same hostname or UUID${aside(evidence.nodes.map(by("name")))}, so the cluster treats them as one.`,
        lines: [line],
      }),
    ),
  ];
};

interface Shared {
  readonly line: Line;
  readonly value: string;
}

function sharing(evidence: Evidence, topic: RegExp, form: RegExp): readonly (readonly Shared[])[] {
  const values = said(evidence, topic).flatMap(
    (line) => form.exec(line.text)?.map((value) => ({ line, value })) ?? [],
  );
  // `kubectl` prints those of several hosts.
  return conflicts(values, by("value"), (each) =>
    /kubectl (?:get|describe) no/.test(each.line.piece.command) ? each : hostOf(each),
  );
}

/** The VRRP virtual MAC address is the same on all its routers: RFC 5798, 7.3. */
function sharedMacs({ snapshot }: Evidence, kind: string): readonly Group<PartialSnapshot["macs"][number]>[] {
  const own = snapshot.macs.filter(
    ({ link, fact }) => !link.mac.startsWith("00:00:5e:00:01:") && kindOfLink(fact.link) === kind,
  );
  return oncePerHost(findDuplicateMacs(own));
}
