import { join } from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { need } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { planIntent } from "#plan/planner/index.js";
import { listUses } from "#plan/uses/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { openNetwork } from "#workspace/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { runs } from "../../../test/builders/property-runs.js";
import { comparePackets } from "./compare-packets.js";
import type { AddressClass, PacketLoss } from "./packet-class.js";

const SOURCES = [1, 2, 3].map((n) => `10.1.${n}.0/24`);
const TARGETS = [1, 2, 3].map((n) => `10.2.${n}.0/24`);
const PORTS = [80, 81, 82];
const PACKETS = SOURCES.flatMap((from) => TARGETS.flatMap((to) => PORTS.map((port) => ({ from, to, port }))));

/** They give each network a class of its own. */
const PAIRS = SOURCES.map((from, at) => `ip saddr ${from} ip daddr ${TARGETS[at]} ip protocol icmp accept`);

/** The losses when a router between 10.1.0.0/16 and 10.2.0.0/16 gets other forwarding rules. */
function compare(before: readonly string[], after: readonly string[], nat = ""): readonly PacketLoss[] {
  const side = (tree: string, rules: readonly string[]) => ({
    [`${tree}/interfaces`]: [1, 2]
      .map((n) => `auto e${n}\niface e${n} inet static\naddress 10.${n}.0.1/16\n`)
      .join(""),
    [`${tree}/nftables.conf`]: `table ip own {
chain pre {\ntype nat hook prerouting priority -100;\n${nat}\n}
chain pass {\ntype filter hook forward priority 0;\nct state established accept\n${[...PAIRS, ...rules].join("\n")}\n}
}\n`,
  });
  const fleet = `version: 1
name: t
hosts:
  r: { os: debian, sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ ifupdown: interfaces }, { netfilter: nftables.conf }] }
segments: { one: { ports: [{ host: r, link: e1 }] }, two: { ports: [{ host: r, link: e2 }] } }`;
  return withFiles(
    { "pointsman.yaml": fleet, ...side("before", before), ...side("after", after) },
    (folder) => {
      const open = (tree: string) =>
        need(openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, tree) }));
      const ends = changeBetween(open("before"), open("after"));
      const intent = planIntent(ends);
      return comparePackets(ends, intent, listUses(ends, intent)).losses;
    },
  );
}

function selectLost(losses: readonly PacketLoss[]): typeof PACKETS {
  const has = (end: AddressClass | null, network: string) =>
    end?.networks.map(formatPrefix).includes(network);
  const hasPort = ({ ports }: PacketLoss, port: number): boolean =>
    ports?.some(
      ({ sample, ranges }) =>
        sample?.protocol === "tcp" && ranges.some(({ from, to }) => from <= port && port <= to),
    ) ?? true;
  return PACKETS.filter(({ from, to, port }) =>
    losses.some((loss) => has(loss.from, from) && has(loss.to, to) && hasPort(loss, port)),
  );
}

interface Rule {
  readonly from: string | null;
  readonly to: string | null;
  readonly port: number;
  readonly verdict: string;
}

function render({ from, to, port, verdict }: Rule): string {
  return `${from ? `ip saddr ${from}` : ""} ${to ? `ip daddr ${to}` : ""} tcp dport ${port} ${verdict}`;
}

function passes(rules: readonly Rule[], { from, to, port }: (typeof PACKETS)[number]): boolean {
  return (
    rules.find((rule) => (rule.from ?? from) === from && (rule.to ?? to) === to && rule.port === port)
      ?.verdict !== "drop"
  );
}

it("The classes lose exactly the packets that the old rules pass and the new ones drop", async () => {
  const rules = fc.array(
    fc.record({
      from: fc.option(fc.constantFrom(...SOURCES), { freq: 3 }),
      to: fc.option(fc.constantFrom(...TARGETS), { freq: 3 }),
      port: fc.constantFrom(...PORTS),
      verdict: fc.constantFrom("accept", "drop"),
    }),
    { maxLength: 8 },
  );
  await fc.assert(
    fc.property(rules, rules, (before, after) => {
      expect(selectLost(compare(before.map(render), after.map(render)))).toEqual(
        PACKETS.filter((packet) => passes(before, packet) && !passes(after, packet)),
      );
    }),
    { numRuns: runs(30) },
  );
});

it("Networks that share no rule with the sender are tried once, and so are the ports of consecutive rules", () => {
  const losses = compare([], ["tcp dport 80 drop", "tcp dport 82 drop"]).filter(
    ({ from }) => from?.networks.map(formatPrefix).join() === "10.1.1.0/24",
  );
  expect(losses.map(({ to, ports }) => `${to.networks.map(formatPrefix)} ${ports?.length}`)).toEqual([
    "10.2.0.0/16,10.2.2.0/24,10.2.3.0/24 1",
    "10.2.1.0/24 1",
  ]);
});

it("Ports stay apart if a rule with another verdict is between theirs", () => {
  const rules = ["tcp dport 80 drop", "tcp dport 80-81 accept", "tcp dport 81 drop"];
  expect(selectLost(compare([], rules))).toEqual(PACKETS.filter(({ port }) => port === 80));
});

it("A rule for an address that only NAT gives the packets still tells their ports apart", () => {
  const losses = compare(
    [],
    ["ip daddr 10.2.9.9 tcp dport 81 drop"],
    "ip daddr 10.2.3.0/24 dnat to 10.2.9.9",
  );
  expect(selectLost(losses)).toEqual(SOURCES.map((from) => ({ from, to: "10.2.3.0/24", port: 81 })));
});

it("A rule between the router and a network keeps that network apart for all senders, since NAT may give them its address", () => {
  const losses = compare([], ["ip saddr 10.2.0.1 ip daddr 10.2.3.0/24 accept", "tcp dport 80 drop"]);
  const targets = losses.map(({ to }) => to.networks.map(formatPrefix).join());
  expect(new Set(targets.filter((each) => each.includes("10.2.3.0/24")))).toEqual(new Set(["10.2.3.0/24"]));
});
