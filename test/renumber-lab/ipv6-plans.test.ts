import { describe, expect, it } from "vitest";
import type { PlanResult } from "#commands/index.js";
import { parsePlanFile, renderPlanFile, reprovePlan } from "#plan/file/index.js";
import { planChangeFile, planLiveChange } from "../plan-change-file.js";
import { checkFiles } from "../plan-files.js";
import { type Ipv6Case, ipv6Files, NEW_PREFIX } from "./ipv6-fleet.js";

const PREFIX = `hosts: all, ${NEW_PREFIX}`;

function filesOf(given: Ipv6Case, entry: string, alter = (text: string) => text): Record<string, string> {
  const files = Object.entries(ipv6Files({ agents: 0, ...given }));
  return {
    ...Object.fromEntries(files.map(([path, text]) => [path.replace("before/", ""), alter(text)])),
    "change.yaml": `version: 1\nchanges:\n  - { ${entry} }\n`,
  };
}

function whyOf(planned: PlanResult | string): string {
  return typeof planned === "string"
    ? planned
    : "why" in planned.outcome
      ? planned.outcome.why
      : planned.outcome.kind;
}

/** The commands of `s1` and their rollback, from a plan that is proved for IPv6 and again from its file. */
function commandsOf(planned: PlanResult | string): { readonly forward: string; readonly back: string } {
  if (typeof planned === "string" || planned.file === null) throw new Error(whyOf(planned));
  const { strategy, phases } = planned.file;
  const read = parsePlanFile(renderPlanFile(planned.file), "plan.json");
  expect(read.ok ? reprovePlan(read.value) : read).toMatchObject({ kind: "proved" });
  expect([strategy, phases[0]?.expectedIpv6 !== undefined]).toEqual(["live", true]);
  const steps = phases.flatMap((phase) => phase.steps).filter(({ host }) => host === "s1");
  return {
    forward: steps.flatMap(({ operations }) => operations.map(({ command }) => command)).join("\n"),
    back: steps
      .toReversed()
      .flatMap(({ revert }) => revert)
      .join("\n"),
  };
}

describe("A new IPv6 prefix for a cluster", () => {
  it.each<Ipv6Case>([{ families: [6, 4], backend: "host-gw" }, { families: [6] }])(
    "moves etcd if it uses IPv6: %j",
    (given) => {
      const { forward, back } = commandsOf(planLiveChange(filesOf(given, PREFIX)));
      expect(forward).toMatch(
        /addr add 2001:db8:20::1.*https:\/\/\[2001:db8:20::1\]:2380.*restart.*addr change 2001:db8:10::1.*addr del 2001:db8:10::1/s,
      );
      expect(back).toMatch(
        /addr del 2001:db8:10::1.*addr add 2001:db8:10::1.*restart.*addr del 2001:db8:20::1/s,
      );
    },
  );

  it("restarts the nodes and leaves etcd alone if IPv4 comes first", () => {
    const { forward } = commandsOf(planChangeFile(filesOf({ families: [4, 6], isPinned: false }, PREFIX)));
    expect(forward).toMatch(/restart.*2001:db8:20::1/);
    expect(forward).not.toContain("2380");
  });

  it.each<Ipv6Case>([{ families: [4, 6] }, { families: [6, 4] }, { families: [6] }])(
    "restarts kubeadm's control plane only if IPv6 comes first: %j",
    (given) => {
      const pods = given.families.map((family) => (family === 4 ? "10.42.0.0/16" : "fd00:42::/56"));
      const toKubeadm = (text: string): string =>
        text
          .replace(/, \{ k3s: .*? \}/g, "")
          .replace(/, podCidr: [\d./]+/g, "")
          .replace("  backend: vxlan", `  distribution: kubeadm\n    podCidr: ${pods}`);
      const { forward, back } = commandsOf(planLiveChange(filesOf(given, PREFIX, toKubeadm)));
      expect(forward).toMatch(/node IP 2001:db8:20::1\b.*addr del 2001:db8:10::1/s);
      expect(back).toMatch(/node IP 2001:db8:10::1\b.*addr del 2001:db8:20::1/s);
      for (const word of ["certificates", "2380", "control plane"])
        expect(forward.includes(word), word).toBe(given.families[0] === 6);
    },
  );

  it("is refused if the virtual IP is in the old one", () => {
    const withVip = (text: string): string => text.replace("  backend: vxlan", "  vip: 2001:db8:10::100");
    expect(whyOf(planChangeFile(filesOf({ families: [6] }, PREFIX, withVip)))).toContain(
      "would have to move",
    );
  });
});

describe("A dual-stack cluster", () => {
  it("gets a new IPv4 subnet while etcd stays on IPv6", () => {
    const entry = "hosts: all, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }";
    const { forward } = commandsOf(planLiveChange(filesOf({ families: [6, 4] }, entry)));
    expect(forward).toContain("10.20.0.1 and 2001:db8:10::1");
    expect(forward).not.toContain("2380");
  });

  it("changes its flannel backend in both families", () => {
    const planned = planLiveChange(filesOf({ families: [4, 6] }, "cluster: home, flannelBackend: host-gw"));
    expect(commandsOf(planned).forward).toContain("host-gw");
  });

  it("gets no additional address from which etcd would connect without a certificate", () => {
    const entry = 'hosts: s1, addresses: { add: ["2001:db8:10::99/64"] }';
    expect(whyOf(planChangeFile(filesOf({ families: [6, 4] }, entry)))).toContain("not in its certificates");
  });
});

describe("The checks of a cluster with IPv6", () => {
  const errorsOf = (families: Ipv6Case["families"], at: RegExp, line: string): readonly string[] =>
    checkFiles(filesOf({ families }, PREFIX, (text) => text.replace(at, `$&${line}\n`))).findings.flatMap(
      ({ severity, rule }) => (severity === "error" ? rule : []),
    );

  it.each([
    [[6, 4], "ip6tables", "tcp --dport 2380", ["cluster-port-closed"]],
    [[6, 4], "iptables", "tcp --dport 6443", []],
    [[4, 6], "ip6tables", "tcp --dport 2380", []],
    [[4, 6], "ip6tables", "udp --dport 8472", ["cluster-port-closed"]],
  ] as const)(
    "need a port only in the family that uses it: %j, %s, %s",
    (families, tool, match, expected) => {
      expect(
        errorsOf(families, /address 10.10.0.3.24\n/, `  up ${tool} -A INPUT -p ${match} -j DROP`),
      ).toEqual(expected);
    },
  );

  it("find a virtual IP outside the servers' prefix", () => {
    expect(errorsOf([6], /home:\n/, "    vip: 2001:db8:10::100")).toEqual([]);
    expect(errorsOf([6], /home:\n/, "    vip: 2001:db8:11::100")).toEqual(["vip-outside-subnets"]);
  });
});
