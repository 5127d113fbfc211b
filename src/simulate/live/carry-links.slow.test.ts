import { describe, expect, it } from "vitest";
import { findMisfits, findUnplannedRouteOptions } from "#apply/prepare/index.js";
import { renderOperation, renderSnapshot } from "#formats/iproute2/index.js";
import { hostId, type Snapshot } from "#model/index.js";
import { findPlan, revertCommands } from "#plan/planner/index.js";
import { findChanges } from "#plan/search/index.js";
import { changeBetween } from "#simulate/boot/index.js";
import { changeLive, loadSnapshot, openNetwork } from "#workspace/index.js";
import { filesOf } from "../../../test/builders/link-changes.js";
import { planFiles, withFiles } from "../../../test/builders/plan-files.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";

// biome-ignore lint/suspicious/noExplicitAny: what `ip -j` prints
type Printed = Record<string, any>;
type Edit = (links: Printed[], named: (name: string) => Printed, routes: Printed[]) => void;
type Stanzas = readonly [before: readonly string[], after: readonly string[]];

/** Both ends from their files, and a snapshot of the first in which `edit` has changed the output of `ip -d -j addr` on `node`. */
function withSnapshot<T>(
  [before, after]: Stanzas,
  edit: Edit,
  work: (directory: string, ends: Parameters<typeof changeLive>[1]) => T,
): T {
  return withFiles(filesOf(before, after), (folder) => {
    const open = (tree: string) => {
      const opened = openNetwork({
        kind: "fleet",
        file: `${folder}/pointsman.yaml`,
        tree: `${folder}/${tree}`,
      });
      return opened.ok ? opened.value : expect.unreachable(opened.error.message);
    };
    const ends = { before: open("before"), after: open("after") };
    const files = Object.fromEntries(renderSnapshot(ends.before.snapshot));
    const links: Printed[] = JSON.parse(files["hosts/node/addr.json"] ?? "");
    const routes: Printed[] = JSON.parse(files["hosts/node/route.json"] ?? "");
    edit(links, (name) => links.find(({ ifname }) => ifname === name) ?? expect.unreachable(name), routes);
    writeFiles(`${folder}/state`, {
      ...files,
      "hosts/node/addr.json": JSON.stringify(links),
      "hosts/node/route.json": JSON.stringify(routes),
    });
    return work(`${folder}/state`, changeBetween(ends.before, ends.after));
  });
}

/** The commands of the plan and of its rollback, or why there is none. */
function planLive(stanzas: Stanzas, edit: Edit): string {
  return withSnapshot(stanzas, edit, (directory, ends) => {
    const live = changeLive(directory, ends);
    if (!live.ok) return live.error.message;
    const [before, after] = [live.value.before.snapshot, live.value.after.snapshot];
    const invariants = ends.before.fleet?.invariants ?? [];
    const outcome = findPlan({ before, after, clusters: [], invariants, strategies: ["live"] });
    if (outcome.kind !== "proved") return `${outcome.kind}: ${"why" in outcome ? outcome.why : ""}`;
    const { operations = [], stages = [] } = outcome.change.changes[0] ?? {};
    return [
      ...operations.map(renderOperation),
      ...revertCommands(stages).map((each) => `back: ${each}`),
    ].join("\n");
  });
}

function added(ifname: string, more: Printed): Printed {
  return {
    ifname,
    flags: ["UP", "LOWER_UP"],
    mtu: 1500,
    link_type: "ether",
    address: "02:00:00:00:09:09",
    promiscuity: 0,
    ...more,
  };
}

const BRIDGE = "br0: bridge-ports e1";
const GUEST: Edit = (links) => links.push(added("tap100i0", { master: "br0" }));
const VLAN: Stanzas = [["lan: vlan-raw-device e1; vlan-id 20"], ["lan: vlan-raw-device e1; vlan-id 30"]];

describe("From a snapshot", () => {
  it("a bridge with a guest becomes VLAN-aware in place, and the guest keeps its tags.", () => {
    expect(planLive([[BRIDGE], [`${BRIDGE}; bridge-vlan-aware yes`]], GUEST).split("\n")).toEqual([
      "bridge vlan add dev tap100i0 vid 2-4094",
      "ip link set dev br0 type bridge vlan_filtering 1",
      "back: ip link set dev br0 type bridge vlan_filtering 0",
      "back: bridge vlan del dev tap100i0 vid 2-4094",
    ]);
  });

  it("the rollback restores the settings of a deleted bridge and its port that were not in the files.", () => {
    const commands = planLive([[BRIDGE], []], (_, named) => {
      Object.assign(named("br0"), { txqlen: 50, ifalias: "the lab" });
      Object.assign(named("br0")["linkinfo"].info_data, {
        ageing_time: 999,
        gc_timer: 3.5,
        fdb_max_learned: 0,
      });
      named("e1")["linkinfo"] = {
        info_slave_kind: "bridge",
        info_slave_data: { hairpin: true, cost: 4, state: "forwarding" },
      };
    });
    expect(commands).toMatch(/^back: ip link add name br0 .* type bridge ageing_time 1000$/m);
    expect(commands).toContain("back: ip link set dev br0 txqueuelen 50");
    expect(commands).toContain("back: ip link set dev br0 alias 'the lab'");
    expect(commands).toContain("back: ip link set dev e1 type bridge_slave hairpin on");
  });

  it("a VLAN that is created again keeps its flags.", () => {
    const commands = planLive(VLAN, (_, named) => {
      named("lan")["linkinfo"].info_data.flags = ["REORDER_HDR", "GVRP"];
    });
    expect(commands).toMatch(/^ip link add .* type vlan id 30 gvrp on$/m);
    expect(commands).toMatch(/^back: ip link add .* type vlan id 20 gvrp on$/m);
  });

  it("a NIC that is up, though the files leave it down, goes down before it joins a bond.", () => {
    const commands = planLive([[], ["bond0: bond-slaves e1"]], (_, named) => named("e1")["flags"].push("UP"));
    expect(commands).toContain("ip link set dev e1 down\nip link set dev e1 master bond0");
  });

  it("a NIC with a macvlan on it does not join a bridge.", () => {
    const linkinfo = { info_kind: "macvtap", info_data: { mode: "bridge" } };
    const said = planLive([["e1: mtu 1500"], [BRIDGE]], (links) =>
      links.push(added("mv", { link: "e1", linkinfo })),
    );
    expect(said).toContain("the kernel does not let `e1` join `br0` while `mv` is on it");
  });

  it("a bridge loses its last port, and gets it again in the rollback.", () => {
    const commands = planLive([[BRIDGE], ["br0: bridge-ports none"]], () => undefined);
    expect(commands).toMatch(/^ip link set dev e1 nomaster$/m);
    expect(commands).toMatch(/^back: ip link set dev e1 master br0$/m);
  });

  it("options that `ip` did not print are taken from the files.", () => {
    const commands = planLive([[`${BRIDGE}; bridge-stp on`], [BRIDGE]], (_, named) => {
      named("br0")["linkinfo"].info_data = {};
    });
    expect(commands).toContain("ip link set dev br0 type bridge stp_state 0");
  });

  const STATIC = { family: "inet6", local: "fd00::9", prefixlen: 64, scope: "global" };
  it.each<[string, Edit, string]>([
    ["a guest", GUEST, "`tap100i0`"],
    [
      "a VLAN",
      (links) =>
        links.push(added("br0.7", { link: "br0", linkinfo: { info_kind: "vlan", info_data: { id: 7 } } })),
      "`br0.7`",
    ],
    [
      "a macvlan",
      (links) =>
        links.push(
          added("mv", { link: "br0", linkinfo: { info_kind: "macvlan", info_data: { mode: "bridge" } } }),
        ),
      "`mv`",
    ],
    [
      "an unknown attribute",
      (_, named) => Object.assign(named("br0")["linkinfo"].info_data, { novelty: 3 }),
      "`novelty 3`",
    ],
    ["a qdisc", (_, named) => Object.assign(named("br0"), { qdisc: "htb" }), "`qdisc htb`"],
    ["ARP switched off", (_, named) => named("br0")["flags"].push("NOARP"), "`arp off`"],
    ["an IPv6 address", (_, named) => named("br0")["addr_info"].push(STATIC), "`fd00::9/64`"],
  ])("a bridge is not deleted with %s that no file lists.", (_, edit, named) => {
    const said = planLive([[BRIDGE], []], edit);
    expect(said).toContain(named);
    expect(said).not.toContain("ip link del");
  });
});

const ADDRESS = "address 10.0.30.11/24";
const ROUTE = "up ip route add 10.9.0.0/16 via 10.0.30";
const GATEWAY: Stanzas = [[`e1: ${ADDRESS}; ${ROUTE}.1`], [`e1: ${ADDRESS}; ${ROUTE}.2`]];
const INTO_BRIDGE: Stanzas = [[`e1: ${ADDRESS}; ${ROUTE}.1`], [`${BRIDGE}; ${ADDRESS}; ${ROUTE}.1`]];

function tuned(destination: string, more: Printed): Edit {
  return (_, __, routes) => Object.assign(routes.find(({ dst }) => dst === destination) ?? {}, more);
}

describe("A live route with an attribute that is not in its files", () => {
  const TUNED = { metrics: [{ initcwnd: 20, advmss: 1300 }], prefsrc: "10.0.30.11", flags: ["onlink"] };
  const KEPT = "src 10.0.30.11 advmss 1300 initcwnd 20 onlink";

  it("keeps it with a new gateway, and in the rollback.", () => {
    expect(planLive(GATEWAY, tuned("10.9.0.0/16", TUNED)).split("\n")).toEqual([
      `ip route replace 10.9.0.0/16 via 10.0.30.2 dev e1 ${KEPT}`,
      `back: ip route replace 10.9.0.0/16 via 10.0.30.1 dev e1 ${KEPT}`,
    ]);
  });

  it("keeps it when its address moves to a bridge.", () => {
    const commands = planLive(INTO_BRIDGE, tuned("10.9.0.0/16", TUNED));
    expect(commands).toMatch(new RegExp(`^ip route \\w+ 10.9.0.0/16 via 10.0.30.1 dev br0 ${KEPT}$`, "m"));
    expect(commands).toMatch(
      new RegExp(`^back: ip route \\w+ 10.9.0.0/16 via 10.0.30.1 dev e1 ${KEPT}$`, "m"),
    );
  });

  it("keeps it as the connected route of an address that gets a new prefix.", () => {
    const wider: Stanzas = [[`e1: ${ADDRESS}`], ["e1: address 10.0.30.11/23"]];
    const commands = planLive(wider, tuned("10.0.30.0/24", { metrics: [{ initcwnd: 20 }] }));
    expect(commands).toMatch(/^ip route replace 10.0.30.0\/23 dev e1 .* initcwnd 20$/m);
    expect(commands).toMatch(/^back: ip route replace 10.0.30.0\/24 dev e1 .* initcwnd 20$/m);
  });

  it.each([
    [{ metrics: [{ mtu: 1400, initcwnd: 20 }] }, "`mtu 1400`"],
    [{ metrics: [{ ecn: null }] }, "`ecn`"],
    [{ nhid: 7 }, "`nhid 7`"],
    [{ flow: { to: "5" } }, "`realms 5`"],
  ])("stops a plan that replaces it with %j, and no other plan.", (more, named) => {
    const said = planLive(GATEWAY, tuned("10.9.0.0/16", more));
    expect(said).toMatch(/^unknown: /);
    expect(said).toContain(named);
    expect(planLive(GATEWAY, tuned("10.0.30.0/24", more))).toMatch(/^ip route replace/);
  });

  it("stops `apply` of a plan from files only if the plan touches that route.", () => {
    const lines = (destination: string): readonly string[] =>
      withSnapshot(GATEWAY, tuned(destination, { metrics: [{ initcwnd: 20 }] }), (directory, ends) => {
        const live = loadSnapshot(directory);
        const found: Snapshot = live.ok ? live.value.snapshot : expect.unreachable();
        const planned = findChanges(ends.before.snapshot, ends.after.snapshot);
        return [
          ...findMisfits(found, ends.before.snapshot, new Set()),
          ...findUnplannedRouteOptions(found, "changes" in planned ? planned.changes : []),
        ].flatMap((misfit) => misfit.lines);
      });
    expect(lines("10.0.30.0/24")).toEqual([]);
    expect(lines("10.9.0.0/16")).toEqual([
      "# the plan would drop `initcwnd 20` from the route `10.9.0.0/16 via 10.0.30.1 dev e1`",
    ]);
  });
});

describe("A live address", () => {
  it("keeps its broadcast address when it moves to a bridge.", () => {
    const commands = planLive(INTO_BRIDGE, (_, named, routes) => {
      named("e1")["addr_info"][0].broadcast = "10.0.30.127";
      routes.push({ ...routes.find(({ dst }) => dst === "10.0.30.255"), dst: "10.0.30.127" });
    });
    expect(commands).toMatch(/^ip addr add 10.0.30.11\/24 brd 10.0.30.127 dev br0$/m);
    expect(commands).toMatch(/^back: ip addr add 10.0.30.11\/24 brd 10.0.30.127 dev e1$/m);
  });
});

describe("Without the MAC addresses of its NICs", () => {
  const BOND = `bond0: ${ADDRESS}; bond-mode active-backup; bond-miimon 100; bond-slaves`;
  const WIRED = "segments: { back: { ports: [{ host: node, link: e1 }, { host: node, link: e2 }] },";
  const SET = `e1: ${ADDRESS}; hwaddress 02:11:22:33:44:55`;

  it.each<[string, Stanzas, string]>([
    [
      "take the first port out of a bond",
      [[`${BOND} e1 e2`], [`${BOND} e2`, "e1: address 10.0.40.11/24"]],
      "`bond0` would keep the MAC address of its former port `e1`",
    ],
    ["start to set a MAC address", [[`e1: ${ADDRESS}`], [SET]], "The MAC address of `e1` on `node` changes"],
    ["stop setting one", [[SET], [`e1: ${ADDRESS}`]], "The MAC address of `e1` on `node` changes"],
  ])("a host cannot %s.", (_, stanzas, why) => {
    const files = filesOf(...stanzas);
    expect(planFiles(files).outcome.kind).toBe("proved");
    const fleet = String(files["pointsman.yaml"])
      .replace(/macs: \{.*?\}, /, "")
      .replace("segments: {", WIRED);
    expect(planFiles({ ...files, "pointsman.yaml": fleet }).outcome).toMatchObject({
      kind: "unknown",
      why: expect.stringContaining(why),
    });
  });
});

describe("A changed line", () => {
  it.each([
    ["up ip link set e1 arp off", "unknown"],
    ["broadcast 10.0.30.127", "unknown"],
  ])("stops the plan, since no step does `%s`.", (line, kind) => {
    const { outcome } = planFiles(filesOf([`e1: ${ADDRESS}`], [`e1: ${ADDRESS}; ${line}`]));
    expect(outcome.kind).toBe(kind);
  });
});

describe("Before a plan from files is applied", () => {
  function misfits(stanzas: Stanzas, edit: Edit): readonly string[] {
    return withSnapshot(stanzas, edit, (directory, { before, after }) => {
      const live = loadSnapshot(directory);
      const found: Snapshot = live.ok ? live.value.snapshot : expect.unreachable();
      const all = findMisfits(found, before.snapshot, new Set(), [before.snapshot, after.snapshot]);
      return all.find(({ host }) => host === hostId("node"))?.lines ?? [];
    });
  }
  const AGEING: Edit = (_, named) => Object.assign(named("br0")["linkinfo"].info_data, { ageing_time: 500 });

  it("an attribute counts only if the plan changes or destroys it.", () => {
    const reset = ["ip link set dev br0 type bridge ageing_time 30000"];
    expect(misfits([[BRIDGE], [`${BRIDGE}; bridge-stp on`]], AGEING)).toEqual([]);
    expect(misfits([[BRIDGE], [`${BRIDGE}; bridge-ageing 9`]], AGEING)).toEqual(reset);
    expect(misfits([[BRIDGE], []], AGEING)).toEqual(reset);
  });

  it("a guest on a bridge that it deletes is named.", () => {
    expect(misfits([[BRIDGE], []], GUEST)).toEqual([
      "# the plan deletes `br0`, which would cut off `tap100i0`",
    ]);
  });
});
