import { formatIp, formatPrefix, type Ip } from "#model/ip/index.js";
import { movesOfQuorum, type Quorum, type QuorumLink, ringsOf } from "#model/quorum/index.js";
import { quoted } from "#model/text/index.js";

/**
 * The manual steps that take corosync or Ceph to its new addresses, or back, while the hosts have both. Their config is shared by all
 * members and needs quorum, so no host's rollback timer could restore it.
 */
export function renderQuorumSteps(quorum: Quorum, direction: "forward" | "rollback"): readonly string[] {
  const { kind, links, target } = quorum;
  if (target === undefined) return [];
  const move = direction === "forward" ? { ...quorum, target } : { ...quorum, links: target, target: links };
  return kind === "corosync" ? renderCorosync(move) : renderCeph(move);
}

/** The same for all clusters that move at the start of a phase, counted from 1, or with null after the run. */
export function renderQuorumPhase(
  { quorums = [] }: { readonly quorums?: readonly Quorum[] },
  phase: number | null,
  direction: "forward" | "rollback",
): readonly string[] {
  return quorums.flatMap((quorum) =>
    (quorum.movesIn ?? null) === phase ? renderQuorumSteps(quorum, direction) : [],
  );
}

type Moving = Quorum & Required<Pick<Quorum, "target">>;

/** A reload accepts new and removed links, but no new address on a link (exec/totemconfig.c, check_things_have_not_changed). */
function renderCorosync(quorum: Moving): readonly string[] {
  const [old, next, moves] = [ringsOf(quorum.links), ringsOf(quorum.target), movesOfQuorum(quorum)];
  const missingIn = (links: readonly QuorumLink[]) => (link: QuorumLink) =>
    links.every(({ id }) => id !== link.id);
  const [added, removed] = [next.filter(missingIn(old)), old.filter(missingIn(next))];
  const moved = next.filter(({ id }) => moves.some(({ link }) => link === id));
  const temporary =
    old.length + added.length > 1 ? [] : moved.map((link) => ({ ...link, id: link.id === "1" ? "0" : "1" }));
  const edits = [
    ...[...added, ...temporary].map(addRing),
    ...moved.flatMap((link) => [removeRing(link), addRing(link)]),
    ...[...removed, ...temporary].map(removeRing),
    ...moves.flatMap(({ link, to }) =>
      link === "qdevice" && to !== null
        ? `Set the quorum device's \`host\` to ${formatIp(to)}. Then restart \`corosync-qdevice\` on one node at a time.`
        : [],
    ),
  ];
  const how = quorum.file.startsWith("/etc/pve/")
    ? `edit a copy of \`${quorum.file}\` on a node with quorum, raise \`config_version\`, and move the copy into place`
    : `edit \`${quorum.file}\` on all nodes, raise \`config_version\`, and run \`corosync-cfgtool -R\` on one`;
  const first = `For each of the next corosync steps, ${how}. Each node needs a \`name\`. Go on only when \`corosync-cfgtool -s\` shows all links connected on all nodes.`;
  return edits.length === 0 ? [] : [first, ...edits];
}

function addRing({ id, ends }: QuorumLink): string {
  const addresses = ends.map(({ name, ip }) => `${renderIp(ip)} for \`${name}\``).join(", ");
  return `Add corosync link ${id}: an \`interface\` with \`linknumber: ${id}\`, and \`ring${id}_addr\` ${addresses}.`;
}

function removeRing({ id }: QuorumLink): string {
  return `Remove corosync link ${id}: its \`interface\`, and each \`ring${id}_addr\`.`;
}

/**
 * A monitor's address is its identity in the monitor map. Other daemons take the first interface in any listed network when they start
 * (src/common/pick_address.cc, find_ip_in_subnet_list), so the old networks go before they restart. `pveceph` prefers the config database
 * to the file, and reads no list with a space from it (PVE/API2/Ceph/MON.pm, find_mon_ips).
 */
function renderCeph(quorum: Moving): readonly string[] {
  const { file, links, target, members } = quorum;
  const settings = ["public_network", "cluster_network"].flatMap((id) => {
    const [old = [], next = []] = [links, target].map((all) =>
      all.find((link) => link.id === id)?.networks?.map(formatPrefix),
    );
    return String(old) === String(next) ? [] : { id, next, both: [...new Set([...next, ...old])] };
  });
  const set = (which: "both" | "next"): string =>
    quoted(settings.map((each) => `${each.id} = ${each[which].join()}`.trim()));
  const monitors = movesOfQuorum(quorum).filter(({ link }) => link === "mon_host");
  const needsBoth = monitors.length > 0 && settings.some(({ next, both }) => next.length < both.length);
  const where = `In \`${file}\`, and with \`ceph config set\` if \`ceph config dump\` lists the option`;
  const hosts = quoted(
    [...new Set((settings.length > 0 ? members : movesOfQuorum(quorum)).map(({ name }) => name))],
    8,
  );
  return [
    ...(settings.length === 0
      ? []
      : [
          `${where}, set ${set(needsBoth ? "both" : "next")}. Ceph's clients must reach all public networks.`,
        ]),
    ...monitors.map(
      ({ name, to }) =>
        `${replaceMonitor(quorum, name, renderIp(to))} Wait until \`ceph quorum_status\` lists all monitors.`,
    ),
    ...(needsBoth ? [`${where}, drop the old networks: ${set("next")}.`] : []),
    `Update any \`public_addr\` or \`cluster_addr\` of single daemons. Run \`ceph osd set noout\`. Restart any OSDs, managers and metadata servers on one host at a time (${hosts}), and wait until all placement groups are \`active+clean\`. Run \`ceph osd unset noout\`.`,
    ...(monitors.length === 0
      ? []
      : [
          "Give Ceph's clients the new monitors: update their config, remount, and migrate or restart guests.",
        ]),
  ];
}

function replaceMonitor({ file, spareVotes }: Quorum, name: string, address: string): string {
  return file.startsWith("/etc/pve/") && spareVotes > 0
    ? `Replace the monitor on \`${name}\`: run \`pveceph mon destroy\` with its ID there, then \`pveceph mon create --mon-address ${address}\`.`
    : `Replace the monitor on \`${name}\`: add one at ${address}, wait until it joins the quorum, remove the old one, and update \`mon_host\`.`;
}

function renderIp(ip: Ip | null): string {
  return ip === null ? "its address" : formatIp(ip);
}
