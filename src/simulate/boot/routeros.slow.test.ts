import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check, edit, type PlanResult, plan, trace } from "#commands/index.js";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import type { FleetSource } from "#workspace/index.js";
import { acceptingAll } from "../../../test/builders/accept-all.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import { runbookOf, withFiles } from "../../../test/builders/plan-files.js";

const EXPORT = readFileSync(new URL("../../formats/routeros/fixtures/home.rsc", import.meta.url), "utf8");

function netplan(address: string, gateway: string, to = "default"): string {
  return `network: { version: 2, ethernets: { eth0: { addresses: [${address}/24], routes: [{ to: ${to}, via: ${gateway} }] } } }\n`;
}

const FILES = {
  "gw.rsc": EXPORT,
  "n1.yaml": netplan("10.0.0.11", "10.0.0.1"),
  "n2.yaml": netplan("10.0.20.12", "10.0.20.1"),
  "isp.yaml": netplan("192.0.2.1", "192.0.2.2", "10.0.0.0/24"),
  "pointsman.yaml": `version: 1
name: home
hosts:
  gw: { role: router, configuration: [{ routeros: gw.rsc }] }
${["n1", "n2", "isp"].map((id) => `  ${id}: { os: ubuntu, sysctls: { net.ipv4.ip_forward: 1 }, ssh: root@${id}, configuration: [{ netplan: ${id}.yaml }] }`).join("\n")}
segments:
  main: { ports: [{ host: gw, link: ether2 }, { host: n1, link: eth0 }] }
  lab: { ports: [{ host: gw, link: ether3 }, { host: n2, link: eth0 }] }
  wan: { ports: [{ host: gw, link: ether1 }, { host: isp, link: eth0 }] }
`,
};

function sourceIn(folder: string): FleetSource {
  return { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" };
}

function verdictOf(more: string, flow: string): string {
  const [from = "", to = "", tcp] = flow.split(" ");
  return withFiles({ ...FILES, "gw.rsc": `${EXPORT}${more}` }, (folder) => {
    const traced = trace({ source: sourceIn(folder), from, to, size: null, tcp });
    return traced.ok ? traced.value.flow.verdicts.join() : traced.error.message;
  });
}

describe("A RouterOS router", () => {
  const FILTER = "/ip firewall filter add chain=forward";

  it.each([
    ["", "n1 10.0.20.12", "delivered"],
    ["", "n1 192.0.2.1", "delivered"],
    ["", "isp 192.0.2.2", "delivered"],
    ["", "isp 10.0.0.11", "lost"],
    ["", "isp 192.0.2.2 22", "lost"],
    ["", "isp 192.0.2.2 443", "delivered"],
    [`${FILTER} action=drop in-interface=lab out-interface=bridge`, "n2 10.0.0.11", "lost"],
    [`${FILTER} action=drop in-interface=!ether3`, "n2 10.0.0.11", "delivered"],
    [
      `${FILTER} action=jump jump-target=DROP\n/ip firewall filter add action=reject chain=DROP icmp-options=8:0-255 protocol=icmp`,
      "n2 10.0.0.11",
      "lost",
    ],
    [
      `${FILTER} action=drop src-address-list=lab\n/ip firewall address-list add address=10.0.20.2-10.0.20.99 list=lab`,
      "n2 10.0.0.11",
      "lost",
    ],
    [`${FILTER} action=drop protocol=tcp tcp-flags=syn,!ack dst-port=20-23,80`, "n2 10.0.0.11 22", "lost"],
    [`${FILTER} action=drop time=8h-17h,mon`, "n2 10.0.0.11", "unknown"],
    [
      "/ip firewall mangle add action=mark-routing chain=prerouting in-interface=lab new-routing-mark=a",
      "n2 10.0.0.11",
      "unknown",
    ],
    ["/interface vlan set lab arp=reply-only", "n2 10.0.20.1", "unknown"],
    ["/interface vlan set lab arp=reply-only", "n1 10.0.0.1", "delivered"],
    ["/routing bgp connection add name=metallb", "n1 10.0.20.12", "delivered"],
    ["/routing bgp connection add name=metallb", "n1 10.8.0.1", "unknown"],
  ])("with %j makes %s %s", (more, flow, verdict) => {
    expect(verdictOf(more, flow)).toBe(verdict);
  });

  it("has no findings except for traffic that its firewall blocks", () => {
    const checked = withFiles(FILES, (folder) => check(sourceIn(folder)));
    expect(checked.ok && checked.value.findings.map(({ message }) => message)).toEqual([
      expect.stringContaining("from `isp` to `10.0.0.11`"),
    ]);
  });
});

describe("A change to a RouterOS router", () => {
  const changed = (changes: string): typeof FILES => ({
    ...FILES,
    ...{ "change.yaml": `version: 1\nchanges:\n${changes}` },
  });
  const ROUTE = "  - { hosts: gw, routes: { add: [10.8.0.0/16 via 192.0.2.1] } }\n";
  const ADD = "/ip route add dst-address=10.8.0.0/16 gateway=192.0.2.1 distance=1";
  const REMOVE =
    "/ip route remove [find where static and dst-address=10.8.0.0/16 and gateway=192.0.2.1 and distance=1 and routing-table=main]";

  function fileOf(made: PlanResult | string): NonNullable<PlanResult["file"]> {
    if (typeof made === "string" || made.file === null)
      throw new Error(JSON.stringify(typeof made === "string" ? made : made.outcome));
    return made.file;
  }

  function editOf(changes: string): { readonly text: string; readonly notes: readonly string[] } {
    const edited = withFiles(changed(changes), (folder) =>
      edit({ from: sourceIn(folder), change: join(folder, "change.yaml") }),
    );
    if (!edited.ok || edited.value.refusals.length > 0)
      throw new Error(JSON.stringify(edited.ok ? edited.value.refusals : edited.error));
    return {
      text: edited.value.files.find(({ path }) => path === "gw.rsc")?.after ?? "",
      notes: edited.value.notes,
    };
  }

  it("is a manual step with a rollback, which is proved again and writes no file", () => {
    const file = fileOf(planChangeFile(changed(ROUTE)));
    expect(file.phases.flatMap(({ steps }) => steps)).toMatchObject([
      {
        operations: [{ command: `# by hand: on \`gw\`: run \`${ADD}\`` }],
        revert: [`# by hand: on \`gw\`: run \`${REMOVE}\``],
      },
    ]);
    expect([file.files, file.hosts[0]?.device]).toEqual([[], true]);
    expect(runbookOf(file)).toContain(`- [ ] On \`gw\`: run \`${ADD}\`.`);
    expect(runbookOf(file)).not.toMatch(/ssh (?:\S+ )*gw/);
    const read = parsePlanFile(renderPlanFile(file), "plan.json");
    expect(read.ok && reprovePlan(read.value).kind).toBe("proved");
  });

  it("is described with the router's names if another export has more links and tables", () => {
    const more = `/interface vlan add interface=bridge name="iot things" vlan-id=30
/interface bridge vlan add bridge=bridge tagged=bridge vlan-ids=30
/ip route add gateway=192.0.2.1 routing-table=vpn
/routing rule add dst-address=172.16.0.0/12 table=vpn`;
    const target = Object.entries({ ...FILES, "gw.rsc": `${EXPORT}${more}` }).map(([path, text]) => [
      `to/${path}`,
      text,
    ]);
    const made = withFiles({ ...FILES, ...Object.fromEntries(target) }, (folder) => {
      const [from, to] = [sourceIn(folder), sourceIn(join(folder, "to"))];
      return acceptingAll((accepted) =>
        plan({
          from,
          to,
          names: { from: ".", to: "to" },
          strategy: "auto",
          version: "0",
          accepted,
        }),
      );
    });
    const steps = fileOf(made.ok ? made.value : made.error.message).phases.flatMap((phase) => phase.steps);
    const lines = steps.flatMap(({ operations, revert }) => [
      ...operations.map(({ command }) => command),
      ...revert,
    ]);
    expect(lines.map((line) => line.replace("# by hand: on `gw`: ", ""))).toMatchInlineSnapshot(`
      [
        "run \`/interface vlan add name="iot things" disabled=yes interface=bridge vlan-id=30\`",
        "run \`/interface enable [find where name="iot things"]\`",
        "in \`/interface bridge vlan\`, list \`bridge\` as \`tagged\` for \`vlan-ids=30\`",
        "run \`/routing table add name=vpn fib\`, then \`/ip route add dst-address=0.0.0.0/0 gateway=192.0.2.1 distance=1 routing-table=vpn\`",
        "in \`/routing rule\`, add, at the correct position, a rule with \`dst-address=172.16.0.0/12 action=lookup table=vpn\`",
        "in \`/routing rule\`, remove the rule with \`dst-address=172.16.0.0/12 action=lookup table=vpn\`",
        "run \`/ip route remove [find where static and dst-address=0.0.0.0/0 and gateway=192.0.2.1 and distance=1 and routing-table=vpn]\`, then \`/routing table remove [find where name=vpn]\`",
        "in \`/interface bridge vlan\`, remove \`bridge\` from \`vlan-ids=30\`, and make sure that the port does not use this VLAN as its \`pvid\`",
        "run \`/interface vlan remove [find where name="iot things"]\`",
      ]
    `);
  });

  it("is planned from the state of the other hosts too", () => {
    const { phases } = fileOf(planLiveChange(changed(ROUTE), ["gw"]));
    expect(phases[0]?.steps[0]?.operations[0]?.command).toContain(ADD);
  });

  it("is written into the export, and shown as commands", () => {
    const { text, notes } = editOf(ROUTE);
    expect(text).toBe(
      EXPORT.replace("/system", "add distance=1 dst-address=10.8.0.0/16 gateway=192.0.2.1\n/system"),
    );
    expect(notes.slice(1)).toEqual([`gw: run \`${ADD}\``, `gw: to roll back, run \`${REMOVE}\``]);
  });

  it("names a port as the router does, and changes an entry in place", () => {
    const { text, notes } = editOf(
      "  - { hosts: gw, link: ether1, prefix: 23, mtu: 1400 }\n  - { hosts: gw, gateway: 192.0.2.9 }\n",
    );
    expect(text).toContain('name="to the ISP" mtu=1400\n');
    expect(notes.filter((note) => note.startsWith("gw: run"))).toEqual([
      'gw: run `/interface ethernet set [find where name="to the ISP"] mtu=1400`',
      'gw: run `/ip address set [find where address="192.0.2.2/24" and actual-interface="to the ISP"] address=192.0.2.2/23 interface="to the ISP" network=192.0.2.0`',
      "gw: run `/ip route set [find where static and dst-address=0.0.0.0/0 and gateway=192.0.2.1 and distance=1 and routing-table=main] dst-address=0.0.0.0/0 gateway=192.0.2.9 distance=1`",
    ]);
  });
});
