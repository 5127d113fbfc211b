import { adviseOnMisheld, describeMisheld, findMisheldServices, type MisheldService } from "#checks/index.js";
import { type Cluster, type Host, type HostId, hostId, networkOf } from "#model/index.js";
import { contains, formatIp, IPV4, type Ip } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { listHeld } from "#model/pools/index.js";
import type { SceneFact } from "../scene/fact.js";
import { isRead, type Scene } from "../scene/scene.js";
import { type Hypothesis, type Suspect, some } from "./hypothesis.js";

/** Addresses that move and have no holder, and Services that several nodes answer for. */
export const suspectHolders: Suspect = (scene) => [
  ...scene.clusters.flatMap((cluster) => findOrphan(scene, cluster)),
  ...(scene.family === IPV4 ? findServices(scene) : []),
];

/** The API may be down with its address, so `kubectl logs` is no help. */
const KUBE_VIP_LOG = "tail -n 20 /var/log/pods/*_kube-vip*/*/*.log";

/** A host that did not answer may hold it. */
function findOrphan(scene: Scene, { vip, servers, name }: Cluster): readonly Hypothesis[] {
  if (vip === null || !scene.virtualAddresses.has(vip) || scene.ownersOf(vip).length > 0) return [];
  const hosts = servers.map(({ host }) => host);
  const read = scene.hosts.filter(({ id }) => hosts.includes(id));
  const orphan: Hypothesis = {
    class: "vip-on-no-host",
    cluster: name,
    hosts,
    standing: "oddity",
    summary: `No server in cluster \`${name}\` holds the virtual IP ${formatIp(vip)}.`,
    evidence: read.map(({ id }) => [id, "ip address", `no ${formatIp(vip)}`]),
    loses: ({ to }) => to === vip,
  };
  const isOfKubeVip =
    scene.answers.kubeVips?.some(({ host }) => hosts.includes(host)) ||
    scene.moving.some(({ ip, program }) => ip === vip && program === "kube-vip");
  if (!isOfKubeVip) return [orphan];
  const decide = [KUBE_VIP_LOG, "that kube-vip does not start, or does not get its Lease"] as const;
  return [blameInterface(scene, read, { ...orphan, decide })];
}

/** kube-vip does not start without its interface (pkg/kubevip/config_manager.go). */
function blameInterface(
  { answers: { kubeVips = [] } }: Scene,
  servers: readonly Host[],
  orphan: Hypothesis,
): Hypothesis {
  const lacking = servers.flatMap((host) =>
    kubeVips
      .filter((each) => each.host === host.id && each.link !== "")
      .filter(({ link }) => !host.links.some(({ name }) => name === link))
      .map((each) => ({ ...each, own: host.addresses.find(({ ip }) => ip === nodeAddressOf(host))?.link })),
  );
  if (lacking.length === 0) return orphan;
  const hosts = lacking.map(({ host }) => host);
  const owns = lacking.flatMap(({ own }) => own ?? []);
  return {
    ...orphan,
    standing: "fault",
    summary: `${orphan.summary} kube-vip cannot start on ${some(hosts)}, because \`vip_interface\` names ${some(lacking.map(({ link }) => link))}, which does not exist there.`,
    evidence: [
      ...lacking.map(
        ({ host, file, link }): SceneFact => [host, "configuration", `${file}: vip_interface ${link}`],
      ),
      ...orphan.evidence,
    ],
    runOn: hosts,
    rival: "The interface has been renamed, or its NIC has failed.",
    decide: [KUBE_VIP_LOG, "that kube-vip rejects its interface"],
    advice: `Set \`vip_interface\` in ${some(lacking.map(({ file }) => file))} to the interface with the node's address${owns.length === 0 ? "" : `, ${some(owns)}`}. Keep no copy in that directory.`,
  };
}

/** One that is on two hosts' interfaces is a duplicate address, and is found as such. */
function findServices(scene: Scene): readonly Hypothesis[] {
  const isDuplicate = (ip: Ip): boolean =>
    scene.hosts.filter((host) => listHeld(host, ip).length > 0).length > 1;
  return findMisheldServices({ ...scene, replies: scene.answers.ofServices })
    .filter(({ address }) => !isDuplicate(address.ip))
    .map((service) => describeService(scene, service));
}

function describeService(scene: Scene, service: MisheldService): Hypothesis {
  const { address, holders, mute, seenIn } = service;
  const text = formatIp(address.ip);
  const known = holders.map(hostId).filter((id) => scene.snapshot.hosts.has(id));
  const hosts = mute === undefined ? known : [mute.host];
  const replies = scene.answers.ofServices?.filter(({ ip }) => ip === address.ip) ?? [];
  const asker = findAsker(scene, address.ip, hosts);
  return {
    class: holders.length === 0 ? "service-not-announced" : "service-announced-twice",
    hosts: hosts.length === 0 ? address.candidates : hosts,
    standing: "fault",
    summary: describeMisheld(service),
    evidence: [
      ...(mute === undefined ? [] : listPorts(scene, mute.host, mute.interfaces)),
      ...replies.map(
        ({ observer, macs }): SceneFact => [observer, "arping", `${text}: ${macs.join(", ") || "no reply"}`],
      ),
    ],
    values: { ADDRESS: text, ...(asker && { IFACE: asker.link }) },
    ...(asker && { runOn: [asker.host] }),
    shown: seenIn === "arp" && holders.length > 0 ? "Both replied while the hosts were read." : undefined,
    advice: adviseOnMisheld(service),
  };
}

function listPorts({ snapshot }: Scene, id: HostId, names: readonly string[]): readonly SceneFact[] {
  const links = snapshot.hosts.get(id)?.links ?? [];
  return names.map((name) => {
    const master = links.find((link) => link.name === name)?.master;
    return [id, "ip link", master ? `${name} is a port of ${master}` : `no ${name}`];
  });
}

/** A host on the address's segment, best no node: a holder does not receive its own reply. */
function findAsker(
  { lans, nodes }: Scene,
  ip: Ip,
  suspects: readonly HostId[],
): { readonly host: HostId; readonly link: string } | undefined {
  const near = lans
    .flat()
    .filter(
      ({ host, address }) => isRead(host) && !suspects.includes(host.id) && contains(networkOf(address), ip),
    );
  const chosen = near.find(({ host }) => !nodes.has(host.id)) ?? near[0];
  return chosen && { host: chosen.host.id, link: chosen.link.name };
}
