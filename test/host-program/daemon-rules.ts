import { expect } from "vitest";
import { must, type Platform, platformOf } from "./daemon-platforms.js";
import type { RemoteHost } from "./platform-hosts.js";
import { type Change, sha256 } from "./test-host.js";

/** A host of `daemon-fleet` whose daemon adds policy rules. */
export interface RulePlatform extends Pick<Platform, "host" | "name" | "path"> {
  readonly check: "netplan" | "networkd" | "networkmanager";
  /** Adds `RULES` to the text of its file. */
  readonly withRules: (text: string) => string;
}

/** Its link has IPv6 too. */
export const NETWORKMANAGER: RulePlatform = {
  host: "nm",
  name: "NetworkManager",
  path: "/etc/NetworkManager/system-connections/eth0.nmconnection",
  check: "networkmanager",
  withRules: (text) =>
    text
      .replace("[ipv4]\n", "$&routing-rule1=priority 600 to 10.30.0.0/16 table 101\n")
      .replace("[ipv6]\n", "$&routing-rule1=priority 600 to fd00:30::/64 table 101\n"),
};

const RULES = [
  { family: [], to: "10.30.0.0/16" },
  { family: ["-6"], to: "fd00:30::/64" },
] as const;

export const RULE_PLATFORMS: readonly RulePlatform[] = [
  {
    ...platformOf("net"),
    check: "networkd",
    withRules: (text) =>
      text + RULES.map(({ to }) => `\n[RoutingPolicyRule]\nTo=${to}\nTable=101\nPriority=600\n`).join(""),
  },
  {
    ...platformOf("ubu"),
    check: "netplan",
    withRules: (text) =>
      `${text}      routing-policy: [${RULES.map(({ to }) => `{ to: "${to}", table: 101, priority: 600 }`)}]\n`,
  },
  NETWORKMANAGER,
];

/** The commands that a plan has for `RULES`. */
export function ruleCommands(verb: "add" | "del"): Change["forward"] {
  return RULES.map(({ family, to }) => [
    "ip",
    ...family,
    "rule",
    ...`${verb} from all to ${to} priority 600 lookup 101`.split(" "),
  ]);
}

/** Runs commands and edits the host's file, in a record that is then confirmed. */
export async function changeForGood(
  host: RemoteHost,
  id: string,
  { path, check }: RulePlatform,
  change: Pick<Change, "forward" | "revert"> & { readonly edit: (text: string) => string },
): Promise<void> {
  const old = await host.sh(`cat ${path}`);
  const file = { kind: "file", path, before: sha256(old), text: change.edit(old) } as const;
  await host.stage(id, { ...change, persist: [file, { kind: "check", platform: check }] });
  await must(host, "arm", id, "900");
  await must(host, "switch", id);
  await must(host, "confirm", id);
}

/** Rolls back by the record's own commands, which must be enough. */
export async function revertExactly(host: RemoteHost, id: string): Promise<void> {
  expect(await host.run(["revert", id])).toMatchObject({ code: 0, stdout: `reverted ${id} level 1\n` });
}
