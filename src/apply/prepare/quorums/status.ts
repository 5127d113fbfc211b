import { z } from "zod";
import { QUORUM_SCRIPT } from "#formats/quorum/index.js";
import { askAsRoot, inParallel, type RootReading, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { type HostId, tryParseJson } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { say } from "./messages.js";

/** What one member says of its cluster. */
export interface QuorumStatus {
  readonly host: HostId;
  readonly votes: number;
  readonly isQuorate: boolean;
  /** Proxmox HA would reboot this member without quorum. */
  readonly hasHa: boolean;
  /** The IDs of corosync's links. */
  readonly rings: readonly string[];
  /** `ring` is set for a link of corosync. */
  readonly down: readonly { readonly id: string; readonly message: string; readonly ring?: string }[];
  /** Those that its daemons listen on. */
  readonly addresses: readonly string[];
}

/** Without quorum, `ceph` would wait for minutes. */
const SCRIPTS = {
  corosync: `${QUORUM_SCRIPT}corosync-quorumtool -s; corosync-cfgtool -s; [ -z "$(ha_resources)" ] || echo 'HA: active'`,
  ceph: 'ask() { timeout 10 ceph --connect-timeout 5 --format json "$@"; }; ask quorum_status && echo && ask osd dump',
};

/** What each kind of cluster says of its members. */
export const QUORUM_READINGS: Readonly<Record<Quorum["kind"], RootReading>> = {
  corosync: { name: "corosync", script: () => `${TOOL_PATH}\n${SCRIPTS.corosync}` },
  ceph: { name: "ceph", script: () => `${TOOL_PATH}\n${SCRIPTS.ceph}` },
};

const TIMEOUT_MS = 25_000;

/** The answers of those hosts that give one. Never throws. */
export async function askQuorum(
  sessionOf: SessionOf,
  kind: Quorum["kind"],
  hosts: readonly HostId[],
): Promise<readonly QuorumStatus[]> {
  const answers = await inParallel(hosts, 16, async (host) => {
    const answer = await askAsRoot(sessionOf, host, QUORUM_READINGS[kind], { timeoutMs: TIMEOUT_MS });
    return answer.ok ? (kind === "ceph" ? parseCeph : parseCorosync)(host, answer.value.stdout) : null;
  });
  return answers.filter((status) => status !== null);
}

function parseCorosync(host: HostId, text: string): QuorumStatus | null {
  const [, quorate] = /^Quorate: +(Yes|No)/m.exec(text) ?? [];
  if (quorate === undefined) return null;
  const links = text
    .split(/^LINK ID /m)
    .slice(1)
    .flatMap((part) => {
      const ring = part.charAt(0);
      return [
        ...part.matchAll(/nodeid:? +(\d+):\s+(?:disconnected|link enabled:\d\s+link connected:0)/g),
      ].map(([, node = ""]) => ({
        id: `${host}/${ring}/${node}`,
        ring,
        message: say.linkDown(host, ring, node),
      }));
    });
  return {
    host,
    votes: Number(/^Total votes: +(\d+)/m.exec(text)?.[1] ?? 0),
    isQuorate: quorate === "Yes",
    hasHa: /^HA: active$/m.test(text),
    rings: text.match(/(?<=^LINK ID )\d/gm) ?? [],
    down: [...(quorate === "Yes" ? [] : [{ id: host, message: say.notQuorate(host) }]), ...links],
    addresses: [...text.matchAll(/^\taddr\t= (\S+)/gm)].map(([, address = ""]) => address),
  };
}

const cephAnswers = z.tuple([
  z.object({
    quorum_names: z.array(z.string()),
    monmap: z.object({ mons: z.array(z.object({ name: z.string(), addr: z.string() })) }),
  }),
  z.object({
    osds: z.array(
      z.object({
        osd: z.number(),
        up: z.number(),
        in: z.number(),
        public_addr: z.string(),
        cluster_addr: z.string(),
      }),
    ),
  }),
]);

function parseCeph(host: HostId, text: string): QuorumStatus | null {
  const parsed = cephAnswers.safeParse(
    text
      .split("\n")
      .filter((line) => line.startsWith("{"))
      .map(tryParseJson),
  );
  if (!parsed.success) return null;
  const [{ quorum_names: voters, monmap }, { osds }] = parsed.data;
  const down = [
    ...monmap.mons.flatMap(({ name }) => (voters.includes(name) ? [] : `mon.${name}`)),
    ...osds.flatMap(({ osd, up, in: hasData }) => (up || !hasData ? [] : `osd.${osd}`)),
  ];
  const sockets = [
    ...monmap.mons.map(({ addr }) => addr),
    ...osds.flatMap((osd) => (osd.up ? [osd.public_addr, osd.cluster_addr] : [])),
  ];
  return {
    host,
    votes: voters.length,
    isQuorate: true,
    hasHa: false,
    rings: [],
    down: down.map((id) => ({ id, message: say.daemonDown(id) })),
    addresses: sockets.flatMap((socket) => /\d+(?:\.\d+){3}/.exec(socket)?.[0] ?? []),
  };
}
