import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openSshReach, type Reach } from "#hosts/transport/index.js";
import { type HostSession, hostId } from "#model/index.js";
import { ADDRESS, SshNetwork } from "./ssh-network.js";

const TIMEOUT_MS = 20_000;
const LONG = { words: ["wc", "-c"], input: "x".repeat(20_000), timeoutMs: TIMEOUT_MS } as const;
const COUNTED = { stdout: "20000\n" };

describe("After a host has lowered its MTU", { timeout: 120_000 }, () => {
  let network: SshNetwork;
  let reach: Reach;
  let old: HostSession;

  const open = async (purpose: "probe" | "change", use?: "sole"): Promise<HostSession> => {
    const opened = await reach.open(hostId("alpha"), purpose, use);
    return opened.ok ? opened.value : expect.unreachable(opened.error.why);
  };

  beforeEach(async () => {
    network = new SshNetwork();
    reach = openSshReach({ ...network.reachOptions(ADDRESS.server), connectSeconds: 60, aliveSeconds: 60 });
    await network.serve("s", "server");
    // A veth hands on a burst whatever the MTU of its peer.
    network.at("c", ["ip", "link", "set", "dev", "e0", "gso_max_segs", "1"]);
    old = await open("probe");
    expect(await old.run(LONG)).toMatchObject(COUNTED);
    network.at("s", ["ip", "link", "set", "dev", "e0", "mtu", "1400"]);
  });
  afterEach(async () => {
    await reach.close();
    await network.remove();
  });

  it("a long request hangs on the old connection", async () => {
    expect(await old.run({ ...LONG, timeoutMs: 1000 })).toMatchObject({ kind: "timed-out" });
    expect(old).toMatchObject({ isOpen: false });
  });

  it("a sole login takes over the probes, and lets one that runs finish", async () => {
    const running = old.run({ words: ["sh", "-c", "sleep 1; echo on"], timeoutMs: TIMEOUT_MS });
    expect(await (await open("change", "sole")).run(LONG)).toMatchObject(COUNTED);
    expect(await (await open("probe")).run(LONG)).toMatchObject(COUNTED);
    expect(await running).toMatchObject({ stdout: "on\n" });
    await expect.poll(() => old, { timeout: TIMEOUT_MS }).toMatchObject({ isOpen: false });
  });
});
