import { expect } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import { loadRules } from "#formats/netfilter/index.js";
import { readUfw } from "#formats/ufw/index.js";
import { treeOf } from "#model/index.js";
import { tryBroken, tryUndo } from "./activation-trials.js";
import type { RemoteHost } from "./platform-hosts.js";

const OWN = ["ufw/ufw.conf", "ufw/user.rules"];
const STOCK = ["default/ufw", "ufw/before.rules", "ufw/after.rules"];

/** Compares the reader's rules with those that the host's ufw loads: as installed, and after a few commands. */
export async function compareWithUfw(host: RemoteHost): Promise<void> {
  const enabled = (value: string) => host.sh(`sed -i s/^ENABLED=.*/ENABLED=${value}/ /etc/ufw/ufw.conf`);
  const real = () => listAfter(host, "/lib/ufw/ufw-init start");
  await enabled("yes");
  const decides = (line: string): boolean => !/-j ufw-(logging|skip-to-policy)/.test(line);
  expect(await modelled(host, OWN)).toEqual((await real()).filter(decides));
  await enabled("no");
  await host.sh(`ufw limit 22/tcp; ufw allow in on eth0 from 10.9.0.0/24 to any port 2379:2380 proto tcp
ufw route deny log to 10.1.0.0/16; ufw default reject incoming; ufw default allow routed`);
  await enabled("yes");
  expect(await modelled(host, [...OWN, ...STOCK])).toEqual(await real());
  await enabled("no");
}

async function modelled(host: RemoteHost, names: readonly string[]): Promise<readonly string[]> {
  const files = new Map<string, string>();
  for (const name of names) files.set(`h/etc/${name}`, await host.sh(`cat /etc/${name}`));
  const parsed = parseFleet("{ version: 1, name: f, hosts: { h: { os: ubuntu } } }", "pointsman.yaml");
  const rules = (parsed.ok ? parsed.value.fleet.hosts : []).flatMap(
    (each) => readUfw(each, treeOf(files)).rules ?? [],
  );
  return listAfter(host, "iptables-restore", loadRules(rules).files.get("iptables-nft.txt"));
}

async function listAfter(host: RemoteHost, command: string, input?: string): Promise<readonly string[]> {
  const saved = await host.sh(`unshare -n sh -ec '${command}; iptables-save -t filter'`, input);
  return saved.split("\n").filter((line) => /^[:-]/.test(line));
}

/** Scripts that make ufw's files differ from its rules, each with a part of the refusal. */
const DIFFERENCES = [
  ["sed -i '/^COMMIT/i -A ufw-before-input -p tcp --dport 22 -j DROP' /etc/ufw/before.rules", "22 -j DROP"],
  ["sed -i s/--sport/--spotr/ /etc/ufw/before.rules", "/etc/ufw/before.rules has an error"],
  ["for verb in -D -A; do iptables $verb ufw-before-input -i lo -j ACCEPT; done", "another order"],
  ["iptables -P INPUT ACCEPT", "-P INPUT DROP"],
  ["iptables -I ufw-user-input -s 192.0.2.7 -j ACCEPT", "192.0.2.7"],
  ["/lib/ufw/ufw-init stop", "would start it"],
] as const;

/** A change of the rule files works after `ufw` commands, and is refused after each edit that bypasses them. */
export async function tryUnloadedRules(host: RemoteHost): Promise<void> {
  const rule = "-A ufw-user-input -p tcp --dport 8081 -j ACCEPT";
  const change = {
    name: "a port",
    setup: `ufw --force reset; ufw allow 22; ufw --force enable; ufw logging medium; ufw limit 2222
ufw insert 1 deny log from 192.0.2.9; ufw default allow routed; cp /etc/ufw/before.rules /run`,
    edits: { "/etc/ufw/user.rules": (old: string) => old.replace("COMMIT", `${rule}\nCOMMIT`) },
    isActive: "iptables -S | grep 8081",
  };
  await tryUndo(host, change);
  for (const [script, reason] of DIFFERENCES) {
    await host.sh(`cp /run/before.rules /etc/ufw; /lib/ufw/ufw-init force-reload; ${script}`);
    await tryBroken(host, { ...change, broken: [[change.edits, reason]] });
  }
  await host.sh("ufw disable");
}
