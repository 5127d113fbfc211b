import { execFileSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { probeActivated, readHostProgram } from "#apply/prepare/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { sha256Of } from "#model/index.js";
import { openNetwork, type TestNetwork } from "../observe/namespaces.js";
import { makeScratch } from "../run/incident-plan.js";
import { guardedStep, lanOf } from "../run/run-parts.js";
import { hostsIn } from "../run/scripted-sessions.js";

const scratch = makeScratch();
const OWNER = "02:00:00:00:66:66";

afterAll(scratch.remove);

describe("`who-has` finds an owner that ignores pings, also outside the host's subnets", () => {
  let network: TestNetwork;

  beforeAll(() => {
    network = openNetwork({
      host: { addresses: ["10.1.0.2/24"] },
      owner: { addresses: ["10.1.0.60/24", "10.9.0.60/24"], mac: OWNER },
    });
    network.run("owner", "sysctl", "-w", "net.ipv4.icmp_echo_ignore_all=1");
    network.run("host", "ip", "route", "add", "default", "via", "10.1.0.1");
  });

  afterAll(() => network.close());

  const MISSING = "exit 127";
  const busybox = execFileSync("sh", ["-c", "command -v busybox"], { encoding: "utf8" }).trim();

  const NO_ARPING = { arping: MISSING, busybox: MISSING };
  const NO_TOOL = { ...NO_ARPING, perl: MISSING };

  /** The host program on a host that has these stubs and applets in place of its tools. */
  function withTools(name: string, stubs: Readonly<Record<string, string>>, applets: readonly string[] = []) {
    const bin = join(scratch.path, name.replace(/\W/g, ""));
    mkdirSync(bin);
    for (const [tool, text] of Object.entries(stubs)) writeFileSync(join(bin, tool), text, { mode: 0o755 });
    for (const applet of applets) symlinkSync(busybox, join(bin, applet));
    const text = readHostProgram().text.replace("\n", `\nPATH=${bin}:/usr/bin\n`);
    writeFileSync(join(bin, "pointsman-host"), text);
    const call = (...words: readonly string[]): string =>
      network.run("host", "sh", join(bin, "pointsman-host"), ...words);
    const whoHas = (...words: readonly string[]): readonly string[] =>
      call("who-has", ...words)
        .trim()
        .split("\n")
        .sort();
    return { call, whoHas, hostProgram: { text, sha256: sha256Of(text), folderOf: () => bin } };
  }

  it.each<[string, Readonly<Record<string, string>>, readonly string[], string]>([
    ["arping", { busybox: MISSING, perl: MISSING, ping: MISSING }, [], "none"],
    ["busybox's arping", { arping: MISSING, perl: MISSING, ping: MISSING }, [], "none"],
    ["perl", { ...NO_ARPING, ping: MISSING }, [], "none"],
    ["the kernel", { ...NO_TOOL, ping: MISSING }, [], "unsent"],
    ["busybox's ping", NO_TOOL, ["ip", "ping"], "unsent"],
  ])("by %s", (name, stubs, applets, outside) => {
    const state = () => network.run("host", "sh", "-c", "ip route; ip -4 neigh show nud reachable");
    const before = state();
    const answers = {
      "e0,10.1.0.60": OWNER,
      "e0,10.1.0.61": "none",
      "e0,10.9.0.60": OWNER,
      "e0,10.9.0.61": outside,
      "later0,10.9.0.60": outside,
    };
    expect(withTools(name, stubs, applets).whoHas(...Object.keys(answers))).toEqual(
      Object.entries(answers).map((pair) => pair.join(" ")),
    );
    expect(state()).toBe(before);
  });

  it("whose rp_filter drops requests from other subnets, or says that it cannot", () => {
    network.run("host", "ip", "addr", "add", "10.5.0.2/24", "dev", "e0");
    network.run("host", "ip", "addr", "del", "10.1.0.2/24", "dev", "e0");
    network.run("owner", "sysctl", "-w", "net.ipv4.conf.all.rp_filter=1");
    expect(withTools("filtered perl", NO_ARPING).whoHas("e0,10.9.0.60")).toEqual([`e0,10.9.0.60 ${OWNER}`]);
    expect(withTools("filtered", NO_TOOL).whoHas("e0,10.9.0.60")).toEqual(["e0,10.9.0.60 unsent"]);
  });

  it("after a guarded step has given it the address", async () => {
    const added = ["10.9.0.60/24", "10.9.0.61/24", "10.5.0.3/24"];
    for (const cidr of added) network.run("host", "ip", "addr", "add", cidr, "dev", "e0");
    const steps = [{ ...guardedStep("host"), addresses: { added, removed: [] } }];
    const probeWith = ({ hostProgram }: ReturnType<typeof withTools>, ...accepted: readonly string[]) => {
      const sessionOf: SessionOf = (host) => network.reach.open(host, "probe");
      return probeActivated(
        hostsIn(lanOf({}), { reach: network.reach, sessionOf, hostProgram }),
        steps,
        accepted,
      );
    };
    const [stock, bare] = [withTools("stock", NO_ARPING), withTools("bare", NO_TOOL)];
    expect(await probeWith(stock)).toEqual([expect.stringContaining(`10.9.0.60\`, but ${OWNER}`)]);
    expect(await probeWith(stock, "address-in-use:10.9.0.60")).toEqual([]);
    expect(await probeWith(bare, "unprobed-address:10.9.0.60")).toEqual([
      expect.stringContaining("--accept unprobed-address:10.9.0.61"),
    ]);
  });

  it("after a cutover, but takes no other NIC of the host for it", () => {
    const secondNic = `ip link add e1 up type veth peer name second netns "$0"
ip -n "$0" link set second master br0 up
ip addr add 10.7.0.2/24 dev e1; ip addr add 10.1.0.60/24 dev e1`;
    network.run("host", "sh", "-ec", secondNic, network.namespaceOf("switch"));
    const { call, whoHas } = withTools("two NICs", {});
    const probe = (ip: string): string => call("address-probe", `e1,${ip},10.7.0.7,10.7.0.8,10.7.0.9`);
    expect(whoHas("e1,10.7.0.2")).toEqual([expect.stringContaining(":")]);
    expect(probe("10.7.0.2")).toBe("");
    network.run("host", "sysctl", "-w", "net.ipv4.conf.e0.arp_ignore=1");
    expect(() => probe("10.1.0.60")).toThrow(
      expect.objectContaining({ stdout: expect.stringContaining(OWNER) }),
    );
  });
});
