import { labWords } from "#hosts/lab/index.js";
import { hostId } from "#model/index.js";
import { type FlowWatch, watchFlows } from "../../src/commands/rehearse/flow-watch.js";
import type { LabNode } from "./fleet.js";
import type { RenumberLab } from "./renumber-lab.js";

/** A member as the list of one server has it. */
export interface Member {
  /** Hex digits. */
  readonly id: string;
  readonly host: string;
  /** The addresses in its peer URLs. */
  readonly addresses: readonly string[];
}

const ADDRESSES = /\d+\.\d+\.\d+\.\d+|2001:db8:[\da-f:]+/g;

/** The member list, in the order of the hosts. */
export async function memberList(lab: RenumberLab, askedAt = "s1"): Promise<readonly Member[]> {
  const lines = (await lab.etcdctl(askedAt, "member", "list")).split("\n");
  const members = lines.map((line) => {
    const [id = "", , name = "", urls = ""] = line.split(", ");
    return { id, host: name.replace(/-\w+$/, ""), addresses: urls.match(ADDRESSES) ?? [] };
  });
  return members.toSorted((a, b) => a.host.localeCompare(b.host));
}

/** The addresses in the peer certificate of a server, loopback apart. */
export async function certifiedAddresses(lab: RenumberLab, host: string): Promise<readonly string[]> {
  const text = await lab.sh(
    host,
    `openssl x509 -in ${lab.tls}/peer-server-client.crt -noout -ext subjectAltName`,
  );
  return (text.match(ADDRESSES) ?? []).filter((address) => address !== "127.0.0.1").toSorted();
}

/** What flannel announced at the last start of each node, by name. */
export async function announcedAddresses(lab: RenumberLab): Promise<Readonly<Record<string, string>>> {
  const announced = lab.nodes.map(async ({ name, unit }) => {
    const last = await lab.sh(name, `journalctl -q -o cat -u ${unit} | grep 'flannel announces' | tail -n 1`);
    return [name, last.match(ADDRESSES)?.[0] ?? "nothing"] as const;
  });
  return Object.fromEntries(await Promise.all(announced));
}

/** The addresses of a node's link, in the kernel's order. */
export async function heldAddresses(lab: RenumberLab, host: string): Promise<readonly string[]> {
  return (await lab.sh(host, "ip -4 -br addr show dev eth0")).match(ADDRESSES) ?? [];
}

/** `s1 -> a2` for each pod that gets no answer from another now. */
export async function silentPods(lab: RenumberLab): Promise<readonly string[]> {
  const silent = lab.nodes.map(async ({ name }) => {
    const script = 'ip netns exec standin-pod fping -a -r 2 -t 500 "$@" || true';
    const alive = (await lab.sh(name, script, ...lab.nodes.map(({ pod }) => pod))).split("\n");
    return lab.nodes.filter(({ pod }) => !alive.includes(pod)).map((other) => `${name} -> ${other.name}`);
  });
  return (await Promise.all(silent)).flat();
}

/** A ping every 10 ms from each node's pod to the next node's. A host's pings stop if it reboots. */
export function watchPods(lab: RenumberLab, podOf = (node: LabNode) => node.pod): FlowWatch {
  const flows = lab.nodes.map((node, index) => {
    const next = lab.nodes[(index + 1) % lab.nodes.length] ?? node;
    return { from: hostId(node.name), to: podOf(next), owner: hostId(next.name) };
  });
  return watchHosts(lab, flows, "root/run/netns/standin-pod");
}

/** The same for any flows, from the network namespace at this path below `/proc/PID` of each host's init. */
export function watchHosts(
  lab: RenumberLab,
  flows: Parameters<typeof watchFlows>[0],
  namespace = "ns/net",
): FlowWatch {
  return watchFlows(flows, (host, words) => {
    const [, program = "", number = ""] = labWords(lab.name, host, words, lab.places);
    return ["sh", "-c", IN_NAMESPACE, "sh", program, number, namespace, ...words];
  });
}

/** Not through the console, which forks: a signal has to reach the sender. */
const IN_NAMESPACE = 'init=$(sh "$1" "$2" leader) at=$3; shift 3; exec nsenter "--net=/proc/$init/$at" "$@"';

/** The links of the routes to other nodes' pods, each once. */
export async function podLinks(lab: RenumberLab): Promise<readonly string[]> {
  const tables = await Promise.all(
    lab.nodes.map(({ name }) => lab.sh(name, "ip route show root 10.42.0.0/16")),
  );
  return [...new Set([...tables.join("\n").matchAll(/ via \S+ dev (\S+)/g)].map(([, link = ""]) => link))];
}
