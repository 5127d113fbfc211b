import { describe, expect, it } from "vitest";
import type { HostStep } from "#apply/engine/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import { type HostSession, hostId, ok, type Snapshot } from "#model/index.js";
import { programWith } from "../../../../../test/builders/run-examples.js";
import { open } from "../../../../../test/rule-files/fleets.js";
import type { CheckContext } from "./check.js";
import { unloadedLines } from "./unloaded-lines.js";

const FLEET = `version: 1
name: site
hosts:
  h1: { os: ubuntu, configuration: [{ netplan: h1/50.yaml }] }
segments:
  lan: { ports: [{ host: h1, link: eth0 }] }
`;

const MAIN = "network: { ethernets: { eth0: { addresses: [10.0.0.2/24] } } }\n";
const ROUTE = "network:\n  ethernets:\n    eth0:\n      routes: [{ to: 10.8.0.0/24, via: 10.0.0.1 }]\n";
const WITH_ROUTE = `${ROUTE}      addresses: [10.0.0.2/24]\n`;

function stateOf(text: string): Snapshot {
  return open({ "pointsman.yaml": FLEET, "h1/50.yaml": text }).network.snapshot;
}

interface Situation {
  /** By name in /etc/netplan. */
  readonly onHost: Readonly<Record<string, string>>;
  /** The new text of 50.yaml. */
  readonly written: string;
  /** The file whose boot gives the state after the plan. */
  readonly planned?: string;
  readonly isLoading?: true;
  /** The fields of a line that the host program's `unloaded` prints. */
  readonly held?: readonly string[];
  readonly forward?: HostStep["forward"];
}

async function inspect(situation: Situation): Promise<readonly string[]> {
  return (await look(situation)).map(({ outcome, detail }) => `${outcome} ${detail}`);
}

async function look({ onHost, written, planned = MAIN, isLoading, held, forward = [] }: Situation) {
  const host = hostId("h1");
  const read = parseFleet(FLEET, "pointsman.yaml");
  const stdout = Object.entries(onHost)
    .map(([name, text]) => `\n\u0001etc/netplan/${name}\n${text}`)
    .join("");
  const file = { kind: "file", path: "/etc/netplan/50.yaml", before: null, text: written } as const;
  const gate = { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 };
  const steps = [{ host, forward, revert: [], persist: [file] }];
  const start = stateOf(MAIN);
  const unused = (): never => expect.unreachable();
  const sessionWith = (text: string): HostSession => ({
    host,
    run: async () => ({ kind: "ended", code: 0, stdout: text, stderr: "" }),
    close: async () => undefined,
  });
  const context: CheckContext = {
    program: programWith({ hosts: [host], phases: [{ number: 1, steps, gate, expected: [] }] }),
    fleet: read.ok ? read.value.fleet : null,
    clusters: [],
    reloads: {
      hosts: new Set([host]),
      live: start,
      start,
      end: stateOf(planned),
      loading: isLoading ? [host] : [],
    },
    sessionOf: async () => ok(sessionWith(stdout)),
    reach: { open: async () => ok(sessionWith(held ? `unloaded\t${held.join("\t")}\n` : "")) },
    hostProgram: { text: "", sha256: "", folderOf: () => "/var/lib/pointsman" },
    statusOf: unused,
    firstStatusOf: async () => ok({ bootId: "1", uptimeSeconds: 1, claim: null, records: [] }),
    measure: unused,
    configurationFolder: null,
    nowMs: unused,
    skipped: [],
  };
  return await unloadedLines.look(context);
}

describe("The pre-flight check for lines that were never loaded", () => {
  const PASSED = [expect.stringMatching(/^ok /)];

  it("passes a host that is as its files say, although the new file adds a route", async () => {
    expect(await inspect({ onHost: { "50.yaml": MAIN }, written: WITH_ROUTE })).toEqual(PASSED);
  });

  it("names a line in a file that the fleet file does not know", async () => {
    expect(await inspect({ onHost: { "50.yaml": MAIN, "90.yaml": ROUTE }, written: MAIN })).toEqual([
      expect.stringMatching(
        /^failed `\/etc\/netplan\/90\.yaml:4` sets the route `10\.8\.0\.0\/24 via 10\.0\.0\.1/,
      ),
    ]);
  });

  it("gives each setting a name of its own, with its values", async () => {
    const held = ["networkd", "-", "eth0", "DNS", "10.0.0.53"];
    const found = await look({ onHost: { "50.yaml": MAIN, "90.yaml": ROUTE }, written: MAIN, held });
    expect(found.map(({ waiver }) => waiver)).toEqual([
      "configuration-not-in-force:h1:route:10.8.0.0/24-via-10.0.0.1-dev-eth0",
      "configuration-not-in-force:h1:DNS:eth0:10.0.0.53",
    ]);
  });

  it("passes a line that the run removes", async () => {
    expect(await inspect({ onHost: { "50.yaml": WITH_ROUTE }, written: MAIN })).toEqual(PASSED);
  });

  it("passes a line that `plan --load` has read", async () => {
    const situation = { onHost: { "50.yaml": WITH_ROUTE }, written: WITH_ROUTE, isLoading: true } as const;
    expect(await inspect(situation)).toEqual(PASSED);
  });

  it("passes a line that the plan's commands load", async () => {
    const situation = { onHost: { "50.yaml": WITH_ROUTE }, written: WITH_ROUTE, planned: WITH_ROUTE };
    expect(await inspect(situation)).toEqual(PASSED);
  });

  it("names the line of a setting that only the daemon has missed, unless the run removes it", async () => {
    const text = `${WITH_ROUTE.replace(/ +routes.*\n/, "")}      nameservers: { search: [old.test] }\n`;
    const situation = { onHost: { "50.yaml": text }, held: ["netplan", "-", "-", "Domains", "old.test"] };
    expect(await inspect({ ...situation, written: text })).toEqual([
      expect.stringMatching(/^failed `\/etc\/netplan\/50\.yaml:5` sets `Domains old\.test`/),
    ]);
    expect(await inspect({ ...situation, written: MAIN })).toEqual(PASSED);
  });

  it("blames no file for a setting of a device, and stops only a run that would lose it", async () => {
    const held = ["device", "/run/netplan-eth0.nmconnection", "eth0", "ipv4.dns-priority", "5"];
    const situation = { onHost: { "50.yaml": MAIN }, written: MAIN, held };
    expect(await inspect(situation)).toEqual(PASSED);
    expect(await inspect({ ...situation, forward: [["ip", "link", "add", "name", "br0"]] })).toEqual([
      expect.stringMatching(/^failed NetworkManager runs `eth0` with `ipv4.dns-priority 5`, .*device modify/),
    ]);
  });

  it("does not take a gateway's line for that of the DNS server at the same address", async () => {
    const dns = "network: { ethernets: { eth0: { nameservers: { addresses: [10.0.0.1] } } } }\n";
    const onHost = { "50.yaml": WITH_ROUTE, "90.yaml": dns };
    expect(await inspect({ onHost, written: MAIN, held: ["netplan", "-", "-", "DNS", "10.0.0.1"] })).toEqual([
      expect.stringMatching(/^failed .*`DNS 10\.0\.0\.1` \(one of .*50\.yaml:4.*90\.yaml:1/),
    ]);
  });

  it("passes a profile of NetworkManager that the run does not reapply", async () => {
    const held = [
      "networkmanager",
      "/etc/NetworkManager/system-connections/a",
      "eth1",
      "ipv4.dns-priority",
      "5",
    ];
    expect(await inspect({ onHost: { "50.yaml": MAIN }, written: MAIN, held })).toEqual(PASSED);
  });

  it("does not pass a host whose files it cannot read", async () => {
    expect(await inspect({ onHost: { "50.yaml": "\u0002" }, written: MAIN })).toEqual([
      expect.stringMatching(/^skipped .*cannot be read/),
    ]);
  });
});
