import { expect } from "vitest";
import { must, platformOf } from "./daemon-platforms.js";
import { NETWORKMANAGER } from "./daemon-rules.js";
import type { PlatformHosts, RemoteHost } from "./platform-hosts.js";
import { sha256 } from "./test-host.js";

/** Lines that no plan can load. */
interface Unmodelled {
  /** Adds them to the text of the host's file. */
  readonly add: (text: string) => string;
  /** The names and values that `unloaded` prints. */
  readonly found: readonly string[];
  /** Prints their effect. */
  readonly probe: string;
  /** Makes the daemon read its file. */
  readonly reload: string;
}

const RESOLVED = "resolvectl dns eth0; resolvectl domain eth0";
const NETWORKD = "systemctl reset-failed systemd-networkd; systemctl restart systemd-networkd; sleep 1";

/** The neighbour entry would cut the host off from `deb`. */
const LINES = {
  net: {
    add: (text) => `${text}
[Network]
DNS=10.9.0.53
IPv4ProxyARP=yes
[Link]
AllMulticast=yes
[Neighbor]
Address=10.9.0.1
LinkLayerAddress=02:00:00:00:77:77
`,
    found: ["allmulticast on", "neighbour 10.9.0.1 02:00:00:00:77:77", "DNS 10.9.0.53", "ipv4/proxy_arp 1"],
    probe: `${RESOLVED}; ip neigh show nud permanent; cat /sys/class/net/eth0/flags /proc/sys/net/ipv4/conf/eth0/proxy_arp`,
    reload: NETWORKD,
  },
  ubu: {
    add: (text) =>
      `${text}      nameservers: { addresses: [10.9.0.53], search: [old.test] }\n      emit-lldp: true\n`,
    found: ["[Network] DNS 10.9.0.53", "[Network] Domains old.test", "[Network] EmitLLDP true"],
    probe: RESOLVED,
    reload: `netplan generate; ${NETWORKD}`,
  },
  nm: {
    add: (text) => text.replace("[ipv4]\n", "$&dns-search=old.test\ndns-priority=-5\n"),
    found: ["ipv4.dns-priority -5", 'ipv4.dns-search 1 "old.test"'],
    probe: "nmcli -g IP4.SEARCHES device show eth0",
    reload: "nmcli connection reload",
  },
  wrt: {
    add: (text) => text.replace("\toption ipaddr '10.9.0.6'\n", "$&\tlist dns '10.9.0.53'\n"),
    found: ["dns 10.9.0.53"],
    probe: "ubus call network.interface dump | grep -A 1 dns-server",
    reload: "ubus call network reload",
  },
} as const satisfies Record<string, Unmodelled>;

/** The hosts of `daemon-fleet` that have such lines. */
export const WITH_UNMODELLED = ["net", "ubu", "nm", "wrt"] as const;

/**
 * A comment stops nothing, and a reload keeps what others have set. The lines are found without a change; if they are loaded anyway, the
 * step fails, and the host undoes them and says so.
 */
export async function tryUnmodelled(hosts: PlatformHosts, id: keyof typeof LINES): Promise<void> {
  const host = hosts.host(id);
  const { add, found, probe, reload } = LINES[id];
  const { path, check } = id === "nm" ? NETWORKMANAGER : platformOf(id);
  const old = await host.sh(`cat ${path}`);
  const reloadWith = async (record: string, text: string): Promise<number | null> => {
    const file = { kind: "file", path, before: sha256(text), text: `${text}# Planned.\n` } as const;
    await host.stage(record, {
      forward: [],
      revert: [],
      persist: [file, { kind: "check", platform: check }],
    });
    await must(host, "arm", record, "900");
    const { code } = await host.run(["switch", record]);
    await must(host, "revert", record);
    return code;
  };
  const isNetworkd = id === "net" || id === "ubu";
  if (isNetworkd) await host.sh("systemctl start systemd-resolved; resolvectl dns eth0 10.9.0.99");
  const withOthers = await host.sh(probe);

  await host.sh(`cat >${path}`, `# Checked.\n${old}`);
  expect(await listUnloaded(host)).toEqual([]);
  expect(await reloadWith("comment-p1", `# Checked.\n${old}`)).toBe(0);
  expect(await host.sh(probe)).toBe(withOthers);
  expect(await releaseWithNote(host, "comment-p1")).toBe("");

  if (isNetworkd) await host.sh("resolvectl revert eth0");
  const before = await host.sh(probe);
  await host.sh(`cat >${path}`, add(old));
  expect(await listUnloaded(host)).toEqual(found);
  expect(await host.sh(probe)).toBe(before);
  expect(await reloadWith("lines-p1", add(old))).toBe(4);
  expect(await host.sh(probe)).toBe(before);
  await host.sh("ping -c 1 -w 5 10.9.0.1");
  expect(await releaseWithNote(host, "lines-p1")).toMatch(/^\[loaded\] .*not active before the run/);
  if (id === "net") {
    await host.sh(`cat >${path}`, old + REFUSED);
    expect(await listUnloaded(host)).toEqual([expect.stringMatching(/^refused/)]);
  }
  await host.sh(`cat >${path}; ${reload}`, old);
}

/** No kernel takes so many buckets; net/sched/sch_fq.c, fq_change. */
const REFUSED = "[FairQueueing]\nParent=root\nBuckets=1073741824\n";

/** The undo of a guarded step reloads the old files, and with them a neighbour entry that would cut the host off from `deb`. */
export async function tryGuarded(hosts: PlatformHosts): Promise<void> {
  const host = hosts.host("net");
  const { add, probe, reload } = LINES.net;
  const { path } = platformOf("net");
  const old = await host.sh(`cat ${path}`);
  const before = await host.sh(probe);
  await host.sh(`cat >${path}`, add(old));
  const activations = [{ tool: "networkd", activate: reload, undo: reload } as const];
  const guarded = { files: [], activations, checks: [], timeoutSeconds: 60 };
  await host.stage("guarded-p1", { forward: [], revert: [], guarded });
  await must(host, "arm", "guarded-p1", "900");
  await must(host, "switch", "guarded-p1");
  expect(await host.sh(probe)).not.toBe(before);
  await must(host, "revert", "guarded-p1");
  expect(await host.sh(probe)).toBe(before);
  expect(await releaseWithNote(host, "guarded-p1")).toMatch(/^\[loaded\] /);
  await host.sh(`cat >${path}; ${reload}`, old);
}

async function listUnloaded(host: RemoteHost): Promise<readonly string[]> {
  const { code, stdout } = await host.run(["unloaded"]);
  expect(code).toBe(0);
  return stdout.split("\n").flatMap((line) => line.split("\t").slice(4).join(" ") || []);
}

async function releaseWithNote(host: RemoteHost, record: string): Promise<string | undefined> {
  const { stdout } = await host.run(["status"]);
  await must(host, "release", record);
  return new RegExp(`^record ${record} reverted .*? note ?(.*)$`, "m").exec(stdout)?.[1];
}
