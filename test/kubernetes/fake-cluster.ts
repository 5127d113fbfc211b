import { type HostAnswer, type HostReach, ok } from "#model/index.js";
import type { VirtualClock } from "../rollout/virtual-clock.js";

/** A node, as the host program reports it. */
export interface FakeNode {
  name: string;
  ready: string;
  internal: string;
  external: string;
  annotated: string;
  announced: string;
  member: string;
  controlPlane: string;
  unschedulable: string;
  mark: string;
  args: string;
  backend?: string;
  renewed: string;
}

/** A pod; `address` is set on the host network, and `owner` is `KIND/NAME`. */
export interface FakePod {
  readonly name: string;
  readonly node: string;
  readonly owner?: string;
  readonly address?: string;
  readonly app?: string;
  readonly service?: string;
  readonly phase?: string;
  readonly isMirror?: boolean;
  readonly hasEmptyDir?: boolean;
  /** The fields that its environment refers to. */
  readonly variables?: string;
  /** The grace period, the start, and when it became ready. */
  readonly times?: readonly string[];
  isReady?: boolean;
  isLeaving?: boolean;
}

/** An in-memory cluster that serves the `kube` subcommand, with slow kubelets and controllers. */
export class FakeCluster {
  nodes: FakeNode[] = [];
  pods: FakePod[] = [];
  endpoints: string[] = [];
  /** What these hosts answer in place of the API server. */
  readonly answers = new Map<string, { readonly code: number; readonly stdout: string }>();
  /** Pods protected by a disruption budget. */
  readonly held = new Set<string>();
  /** Each request as `HOST WHAT WORDS...`. */
  readonly requests: string[] = [];
  readonly evictions: { readonly name: string; readonly atMs: number }[] = [];
  start = "first";
  proxyPeers = (): string => "";
  goneAfterMs = 3000;
  readyAfterMs = 7000;
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  /** Adds a fully healthy node at this address, with the given overrides. */
  addNode(name: string, address: string, given: Partial<FakeNode> = {}): FakeNode {
    const addresses = {
      internal: address,
      external: "",
      annotated: address,
      announced: address,
      member: address,
    };
    const rest = { controlPlane: "true", unschedulable: "", mark: "", args: "", renewed: "0" };
    const node = { name, ready: "True", ...addresses, ...rest, ...given };
    this.nodes.push(node);
    return node;
  }

  get reach(): HostReach {
    return {
      open: async (host) =>
        ok({ host, run: async ({ words }) => this.#answer(host, words.slice(2)), close: async () => {} }),
    };
  }

  #answer(host: string, [verb, named = "", , ...words]: readonly string[]): HostAnswer {
    const ended = { kind: "ended", code: 0, stdout: "", stderr: "" } as const;
    if (verb === "claim") return ended;
    if (words[0] === "started") return { ...ended, stdout: `started ${this.start}\n` };
    if (words[0] === "proxy") return { ...ended, stdout: this.proxyPeers() };
    this.requests.push([host, ...words].join(" "));
    return {
      ...ended,
      ...(this.answers.get(host) ?? { stdout: this.#carryOut(named.split("@")[0] ?? "", words) }),
    };
  }

  #carryOut(run: string, [what, first, second]: readonly string[]): string {
    if (what === "nodes")
      return `${this.nodes.map(nodeRows).join("")}endpoints\t${this.endpoints.join(" ")}\n`;
    if (what === "pods") return this.pods.map(podRow).join("");
    if (what === "pods-on")
      return this.pods
        .filter(({ node }) => node === (first ?? ""))
        .map(podRow)
        .join("");
    if (what === "evict") return this.#evict(second ?? "");
    const change = what === "cordon" ? { unschedulable: "true", mark: run } : { unschedulable: "", mark: "" };
    Object.assign(this.nodes.find(({ name }) => name === first) ?? {}, change);
    return `${what}ed\n`;
  }

  #evict(name: string): string {
    const pod = this.pods.find((each) => each.name === name);
    if (pod === undefined) return "gone\n";
    if (this.held.has(name)) return "later\n";
    const atMs = this.#clock.monotonicMs();
    this.evictions.push({ name, atMs });
    const home = this.nodes.find((each) => each.name === pod.node);
    const node =
      home?.unschedulable === "true" && !pod.owner?.startsWith("DaemonSet") ? "elsewhere" : pod.node;
    const next = {
      ...pod,
      name: `${name}+`,
      node,
      isReady: false,
      address: (pod.address && home?.internal) ?? "",
    };
    pod.isLeaving = true;
    this.#clock.at(atMs + this.goneAfterMs, () => {
      this.pods = [...this.pods.filter((each) => each !== pod), next];
    });
    this.#clock.at(atMs + this.readyAfterMs, () => Object.assign(next, { isReady: true }));
    return "evicted\n";
  }
}

function nodeRows(node: FakeNode): string {
  const { name, ready, internal, external, annotated, announced, member, controlPlane, unschedulable } = node;
  const fields = [name, ready, internal, external, annotated, announced, member, controlPlane, unschedulable];
  return `node\t${[...fields, node.mark, node.args, node.backend].join("\t")}\nlease\t${name}\t${node.renewed}\n`;
}

function podRow(pod: FakePod): string {
  const { name, node, phase = "Running", isReady = true, owner = "/", address = "", app, service } = pod;
  const state = [phase, isReady ? "True" : "False", pod.isLeaving ? "now" : ""];
  const network = address === "" ? ["", "10.42.0.9"] : ["true", address];
  const marks = [
    pod.isMirror ? "hash" : "",
    app,
    service,
    pod.hasEmptyDir ? "tmp" : "",
    pod.variables,
    "",
    ...(pod.times ?? []),
  ];
  return `${["pod", "ns", name, name, node, ...state, ...network, ...owner.split("/"), ...marks].join("\t")}\n`;
}
