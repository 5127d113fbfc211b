import { expect, it } from "vitest";
import { describeReadings } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { type Cell, nameTarget } from "#model/probes/index.js";
import { ofMetalLb, POOLS, reportedService } from "../../../../test/kubernetes/pool-manifests.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { buildMeasure } from "./measure-workloads.js";

const [OLD, NEW] = ["10.0.0.200", "10.0.0.210"];
const MACS: Readonly<Record<string, string>> = { a: "02:00:00:00:00:0a", b: "02:00:00:00:00:0b" };
const POOL = POOLS.metallb(`${OLD}-${NEW}`);
const [L2, BGP] = [POOL + ofMetalLb("L2Advertisement"), POOL + ofMetalLb("BGPAdvertisement")];
const shop = (address = OLD, ready = true): string => reportedService("shop", address, ready);

const common = { from: hostId("a"), expected: "delivered", path: { address: OLD } } as const;
const asked = ["a", "b"].map(hostId);
const VIP: Cell = { ...common, to: nameTarget("holder", OLD), asked };
const SHOP: Cell = { ...common, to: nameTarget("announcer", "default/shop"), asked, servers: [hostId("a")] };
const ROUTE: Cell = { ...common, to: nameTarget("learnt-route", "default/shop"), servers: [hostId("a")] };

/** What `a` and `b` say of each address: a word of the script, the name of a host that replied, or null for no answer. */
type Said = Readonly<Record<string, readonly [a: string | null, b: string | null]>>;

async function measure(cell: Cell, said: Said, cluster: string | null): Promise<string> {
  const sessionOf = sessionsAnswering((host, script, [, ...addresses]) => {
    if (script.includes("kubectl"))
      return cluster === null ? "" : `${cluster.replace(/^/gm, "pools ")}\nend\n`;
    const words = addresses.map((address) => (said[address] ?? NONE)[host === "a" ? 0 : 1]);
    const lines = words.map(
      (word, at) => `${addresses[at]} ${MACS[word ?? ""] ? `resolved ${MACS[word ?? ""]}` : word}`,
    );
    return words.includes(null) ? null : [`own ${MACS[host]}`, ...lines].join("\n");
  });
  const [reading] = await buildMeasure(sessionOf)([cell]);
  if (reading?.observed === "lost") return describeReadings([reading], 1).join();
  return reading?.isGone ? "skipped" : `${reading?.observed} ${reading?.path?.address ?? ""}`.trim();
}

const NONE = ["unresolved", "unresolved"] as const;
const BY_A = ["unresolved", "a"] as const;
const IT = `\`${OLD}\` of the Service \`default/shop\``;

it.each<[string, Said, string | null, string]>([
  ["passes with one holder, and needs no API for that", { [OLD]: BY_A }, null, `delivered ${OLD}`],
  ["fails with none", {}, L2 + shop(), `no host answers for ${IT}`],
  ["fails with none while the API is down", {}, null, `no host answers for ${IT}`],
  ["fails with two", { [OLD]: ["b", "a"] }, L2 + shop(), `\`a\` and \`b\` both answer for ${IT}`],
  ["fails if nothing is to announce it", {}, POOL + shop(), `no host answers for ${IT}`],
  ["fails without an address", {}, L2 + shop('""'), "the Service `default/shop` has no address"],
  ["follows its pool", { [NEW]: BY_A }, L2 + shop(NEW), `delivered ${NEW}`],
  [
    "follows it to another subnet",
    { [OLD]: ["off-link", "off-link"], [NEW]: BY_A },
    L2 + shop(NEW),
    `delivered ${NEW}`,
  ],
  ["is skipped without a ready endpoint", {}, L2 + shop(OLD, false), "skipped"],
  ["is skipped once it is deleted", {}, L2, "skipped"],
  ["is skipped once it is left to BGP", {}, BGP + shop(), "skipped"],
  [
    "is skipped if only its possible holder can ask",
    { [OLD]: ["unresolved", "in-use"] },
    L2 + shop(),
    "skipped",
  ],
  [
    "is not measured without a node that may hold it",
    { [OLD]: ["unresolved", null] },
    L2 + shop(),
    "not-measured",
  ],
])("A Service %s", async (_, said, cluster, expected) => {
  expect(await measure(SHOP, said, cluster)).toBe(expected);
});

it.each<[string, Said[string], string]>([
  ["one holder", ["holder", "in-use"], `delivered ${OLD}`],
  ["one holder, and a host that is down", ["holder", null], `delivered ${OLD}`],
  ["two", ["holder", "holder"], `\`a\` and \`b\` both answer for \`${OLD}\``],
  ["none, although old entries remain", ["in-use", "in-use"], `no host answers for \`${OLD}\``],
  [
    "one on the wrong segment",
    ["holder", "unresolved"],
    `\`a\` has \`${OLD}\`, but does not answer ARP for it`,
  ],
])("A virtual IP with %s", async (_, words, expected) => {
  expect(await measure(VIP, { [OLD]: words }, null)).toBe(expected);
});

it.each<[string, string, string, string]>([
  ["is there", "learnt-route", BGP, `delivered ${OLD}`],
  ["is withdrawn", "off-link", BGP, `\`a\` has no learnt route to ${IT}`],
  ["gives way to layer 2", "off-link", L2, "skipped"],
])("A router's route to a Service %s", async (_, word, pool, expected) => {
  expect(await measure(ROUTE, { [OLD]: [word, null] }, pool + shop())).toBe(expected);
});
