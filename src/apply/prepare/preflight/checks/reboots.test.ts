import { describe, expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { hostId, mapHosts } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { runIpLines } from "../../../../../test/builders/run-ip-lines.js";
import { open } from "../../../../../test/rule-files/fleets.js";
import { sessionsAnswering } from "../../../../../test/run/scripted-sessions.js";
import type { CheckContext } from "./check.js";
import { reboots } from "./reboots.js";

const FLEET = `version: 1
name: site
hosts:
  h1: { os: ubuntu, configuration: [{ netplan: h1/50.yaml }], macs: { eth0: "52:54:00:00:00:01" } }
  h2: { os: ubuntu, configuration: [{ netplan: h2/50.yaml }] }
segments:
  lan: { ports: [{ host: h1, link: eth0 }, { host: h2, link: eth0 }] }
`;

const netplan = (number: number, route = ""): string =>
  `network: { ethernets: { eth0: { addresses: [10.0.0.${number}/24], routes: [${route}] } } }\n`;

interface Situation {
  /** What the host's script prints. */
  readonly risks?: string;
  /** The files that `h1` has besides its netplan file. */
  readonly files?: Readonly<Record<string, string>>;
  /** A route that each of the two hosts has now. */
  readonly routes?: readonly [string, string];
  /** The address from which the login to `h2` arrives. */
  readonly source?: string;
  /** Commands that were typed on `h1`. */
  readonly typed?: readonly string[];
  /** Those that the plan starts with, and those that it ends with; by default, as typed. */
  readonly planned?: readonly [readonly string[], readonly string[]];
  /** What differs in the run. */
  readonly run?: Partial<RunProgram>;
}

/** The names by which the refusals to reboot `h1` can be accepted, and `note` for each warning. */
async function inspect(situation: Situation) {
  const { risks = "", files = {}, routes = ["", ""], source = "10.9.0.5", typed = [], run } = situation;
  const texts = {
    "pointsman.yaml": FLEET,
    "h1/50.yaml": netplan(1, routes[0]),
    "h2/50.yaml": netplan(2, routes[1]),
  };
  const { snapshot, fleet } = open(texts).network;
  const after = (lines: readonly string[]) =>
    mapHosts(snapshot, (host) => (host.id === "h1" && runIpLines(host, lines).stages.at(-1)) || host);
  const [start, end] = situation.planned ?? [typed, typed];
  const printed = Object.entries({ "etc/netplan/50.yaml": netplan(1), ...files })
    .map(([path, text]) => `\n\u0001${path}\n${text}`)
    .join("");
  const unused = (): never => expect.unreachable();
  const context: CheckContext = {
    program: programWith({ hosts: [hostId("h1"), hostId("h2")], boots: [{ host: hostId("h1") }], ...run }),
    fleet: fleet,
    reloads: { hosts: new Set(), live: after(typed), start: after(start), end: after(end), loading: [] },
    sessionOf: sessionsAnswering((host, script) => {
      if (script.includes("SSH_CONNECTION"))
        return host === "h1" ? "10.9.0.5 40000 10.0.0.1 22\n" : `${source} 40000 10.0.0.2 22\n`;
      return script.includes("crypttab") ? risks : printed;
    }),
    reach: { open: unused },
    ...{ statusOf: unused, firstStatusOf: unused, measure: unused, nowMs: unused },
    ...{ clusters: [], configurationFolder: null, skipped: [] },
  };
  const findings = await reboots.look(context);
  return findings.flatMap(({ outcome, waiver }) => {
    if (outcome === "failed") return waiver ?? "never";
    return outcome === "warning" ? "note" : [];
  });
}

describe("The pre-flight check for a reboot", () => {
  const LEASED = "route add default via 10.0.0.254 proto dhcp";
  const LINK = "etc/systemd/network/10-nic.link";
  const naming = (name: string): string => `[Match]\nMACAddress=52:54:00:00:00:01\n[Link]\nName=${name}\n`;

  it.each<readonly [string, Situation, readonly string[]]>([
    ["a plain host", {}, []],
    ["an encrypted root", { risks: "passphrase root_crypt\n" }, ["reboot-h1-passphrase"]],
    [
      "guests and a new kernel",
      { risks: "guests 2\nkernel 6.1.0-9\n" },
      ["reboot-h1-guests", "reboot-h1-kernel"],
    ],
    ["a host without systemd", { risks: "no-systemd\n" }, ["never"]],
    ["a route that no file has", { routes: ["{ to: 10.8.0.0/24, via: 10.0.0.9 }", ""] }, ["reboot-h1-files"]],
    [
      "a rule that no file has",
      { typed: ["rule add from 10.8.0.0/24 lookup 9 pref 9"] },
      ["reboot-h1-files"],
    ],
    ["the route of a lease", { typed: [LEASED] }, []],
    [
      "a typed route beside it",
      { typed: [LEASED, "route add 10.8.0.0/24 via 10.0.0.9"] },
      ["reboot-h1-files"],
    ],
    ["a name that any boot takes away", { files: { [LINK]: naming("lan0") } }, ["reboot-h1-files"]],
    ["a name that a boot gives again", { files: { [LINK]: naming("eth0") } }, []],
    ["the gateway of another host", { routes: ["", "{ to: default, via: 10.0.0.1 }"] }, ["reboot-h1-way-in"]],
    ["a jump host", { source: "10.0.0.1" }, ["reboot-h1-way-in"]],
  ])("judges %s", async (_, situation, names) => {
    expect(await inspect(situation)).toEqual(names);
  });
});

it.each([
  ["/etc/modprobe.d/x.conf", [], ["boot-file:/etc/modprobe.d/x.conf"]],
  ["/etc/modprobe.d/x.conf", ["h1"], []],
  ["/etc/sysctl.d/x.conf", [], []],
  ["/etc/systemd/network/00-pointsman-eth0.link", [], []],
])("A run that writes %s on two hosts and reboots %j stops for %j", async (path, booted, names) => {
  const persist = [{ kind: "file", path, before: null, text: "" }] as const;
  const steps = ["h1", "h2"].map((host) => ({ host: hostId(host), forward: [], revert: [], persist }));
  const gate = { consecutive: 3, settleSeconds: 10, timeoutSeconds: 60 };
  const boots = booted.map((host) => ({ host: hostId(host) }));
  expect(await inspect({ run: { phases: [{ number: 1, steps, gate, expected: [] }], boots } })).toEqual(
    names,
  );
});

describe("What a host has only at run time is judged by the files that the run leaves:", () => {
  const WAY_BACK = "{ to: 10.9.0.0/16, via: 10.0.0.254 }";
  const route = (to: string, via = "10.0.0.9"): string => `route add ${to} via ${via}`;
  const NAS = route("10.8.0.0/24");
  const writing = (path: string, text: string): Partial<RunProgram> => {
    const persist = [{ kind: "file", path, before: null, text }] as const;
    const steps = [{ host: hostId("h1"), forward: [], revert: [], persist }];
    const gate = { consecutive: 3, settleSeconds: 10, timeoutSeconds: 60 };
    return { phases: [{ number: 1, steps, gate, expected: [] }] };
  };
  const leaving = (...routes: readonly string[]): Situation => ({
    routes: [WAY_BACK, ""],
    files: { "etc/netplan/50.yaml": netplan(1, WAY_BACK) },
    run: writing("/etc/netplan/50.yaml", netplan(1, [WAY_BACK, ...routes].join())),
  });
  const written = leaving("{ to: 10.8.0.0/24, via: 10.0.0.9 }");

  it.each<readonly [string, Situation, readonly string[]]>([
    ["a route that it writes", { ...written, typed: [NAS] }, ["note"]],
    ["a route that it adds", { ...written, planned: [[], [NAS]] }, []],
    ["a route that it removes", { ...leaving(), typed: [NAS], planned: [[NAS], []] }, ["note"]],
    ["a route that it leaves", { ...leaving(), typed: [NAS] }, ["reboot-h1-files"]],
    ["one of two", { ...written, typed: [NAS, route("10.7.0.0/24")] }, ["reboot-h1-files", "note"]],
    [
      "a route that it moves, but does not write",
      { ...leaving(), typed: [NAS], planned: [[NAS], [route("10.8.0.0/24", "10.0.0.8")]] },
      ["reboot-h1-files", "note"],
    ],
    [
      "the route to the operator, without which the timer could not rescue it",
      { ...leaving("{ to: 10.9.0.0/24, via: 10.0.0.9 }"), typed: [route("10.9.0.0/24")] },
      ["reboot-h1-files"],
    ],
  ])("%s", async (_, situation, names) => {
    expect(await inspect(situation)).toEqual(names);
  });
});
