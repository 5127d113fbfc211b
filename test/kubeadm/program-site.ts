import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { expect, vi } from "vitest";
import { KubeadmSite } from "./cluster.js";
import { restartKubeVip, useKubeVip } from "./kube-vip.js";
import { joinTwins, type LoggedRequest, parseRequests } from "./outages.js";
import { deploy, importImages, readManifest, unpack, usePodNetwork } from "./real-programs.js";
import { useVip } from "./virtual-endpoint.js";

/** A cluster with real programs. */
export interface Setup {
  /** A few lower-case letters. */
  readonly name: string;
  readonly servers: number;
  readonly workers: number;
  /** What a client outside the cluster calls, each at an address that moves. */
  readonly urls: readonly string[];
  /** The labels of the pods that run the programs, if they are DaemonSets. */
  readonly agents: readonly string[];
  /** The router learns the URLs' addresses by BGP, so no node answers ARP for them. */
  readonly isRouted?: true;
  /** How long after a change the programs may still react to it. */
  readonly settleSeconds: number;
  readonly install: (site: KubeadmSite) => Promise<void>;
}

const VIP = "10.10.0.100";
/** MetalLB elects by a hash of node and address. With these two, each worker announces one. */
const OF_POOL = ["10.10.5.200", "10.10.5.205"];

const calico = (name: string, manifest: string): Setup => ({
  name,
  servers: 1,
  workers: 2,
  urls: [],
  agents: ["k8s-app=calico-node"],
  settleSeconds: 70,
  install: async (site) => {
    await importImages(site, "calico");
    await usePodNetwork(site, readManifest(manifest), "k8s-app=calico-node");
  },
});

/** The clusters of `programs.campaign.test.ts`. */
export const SETUPS = {
  "calico-vxlan": calico("kcv", "calico-vxlan"),
  "calico-bgp": calico("kcb", "calico-bgp"),
  "kube-vip": {
    name: "kkv",
    servers: 3,
    workers: 1,
    urls: [`https://${VIP}:6443/version`, "http://10.10.0.200/"],
    agents: [],
    settleSeconds: 20,
    install: async (site) => {
      await useVip(site, VIP);
      await useKubeVip(site, VIP);
      await deploy(site, service("10.10.0.200", "kube-vip.io/loadbalancerIPs"));
    },
  },
  metallb: {
    name: "kml",
    servers: 1,
    workers: 2,
    urls: OF_POOL.map((address) => `http://${address}/`),
    agents: ["app=flannel", "component=speaker"],
    settleSeconds: 10,
    install: (site) => useMetalLb(site, { L2Advertisement: "{}" }),
  },
  "metallb-bgp": {
    name: "kmb",
    servers: 1,
    workers: 2,
    urls: OF_POOL.map((address) => `http://${address}/`),
    agents: ["app=flannel", "component=speaker"],
    isRouted: true,
    settleSeconds: 10,
    install: async (site) => {
      const peers = ["10.10.0.11", "10.10.0.21", "10.10.0.22"].map(birdPeer).join("\n");
      await site.feed("gw", "mkdir -p /etc/bird /run/bird; cat >/etc/bird/bird.conf", `${BIRD}\n${peers}\n`);
      await unpack(site, "gw", "bird");
      await site.on("gw", "systemd-run -q bird -f");
      const BGPPeer = "{ myASN: 64501, peerASN: 64500, peerAddress: 10.10.0.1 }";
      await useMetalLb(site, { BGPAdvertisement: "{}", BGPPeer });
    },
  },
} as const satisfies Record<string, Setup>;

const BIRD = `router id 10.10.0.1;
protocol device {}
protocol kernel { merge paths on; ipv4 { export all; }; }`;

/** The lines of the router's `bird.conf` for one speaker. */
export function birdPeer(address: string): string {
  return `protocol bgp {\n  local as 64500;\n  neighbor ${address} as 64501;\n  ipv4 { import all; export none; };\n}`;
}

/** With flannel, one pool, its Services, and one more object for each kind in `specs`. */
async function useMetalLb(site: KubeadmSite, specs: Readonly<Record<string, string>>): Promise<void> {
  await importImages(site, "flannel");
  await usePodNetwork(site, readManifest("flannel"), "app=flannel");
  await importImages(site, "metallb");
  await deploy(site, readManifest("metallb"));
  await site.kubectl("-n metallb-system rollout status daemonset/speaker --timeout 300s");
  await site.kubectl("-n metallb-system rollout status deployment/controller --timeout 300s");
  const objects = Object.entries({ IPAddressPool: "{ addresses: [10.10.5.200-10.10.5.210] }", ...specs }).map(
    ([kind, spec]) => `apiVersion: metallb.io/${kind === "BGPPeer" ? "v1beta2" : "v1beta1"}
kind: ${kind}
metadata: { name: lan, namespace: metallb-system }
spec: ${spec}
`,
  );
  await site.feed("cp1", "cat >/run/pool.yaml", objects.join("---\n"));
  // The webhook answers some seconds after its pod is ready.
  const create = "kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f /run/pool.yaml";
  await site.on("cp1", `timeout 120 sh -c 'until ${create}; do sleep 2; done'`);
  for (const address of OF_POOL) await deploy(site, service(address, "metallb.io/loadBalancerIPs"));
}

function service(address: string, annotation: string): string {
  return `apiVersion: v1
kind: Service
metadata:
  name: shop-${address.split(".").at(-1)}
  annotations: { ${annotation}: ${address} }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`;
}

/** Nodes in 10.10.0.0/16 behind one router. The setup's URLs may also answer in 10.20.0.0/16. */
export class ProgramSite extends KubeadmSite {
  readonly setup: Setup;

  constructor(setup: Setup, log: string, keptIn: string | undefined) {
    const { name, servers, workers } = setup;
    super({
      ...{ name, servers, workers, log },
      networks: { lanLength: 16, office: "192.168.9", routers: ["gw"] },
      podRoutes: "daemon",
      keptIn: keptIn && join(keptIn, name),
    });
    this.setup = setup;
  }

  protected override async prepare(): Promise<void> {
    await this.setup.install(this);
    await this.sh(`sed -i -E 's/10.10.0.([12][1-9])/&,10.20.0.\\1,10.10.1.\\1/' "$KNOWN_HOSTS"`);
  }

  /** An earlier run may have moved a node, so the operator's SSH config follows first. */
  override async init(): Promise<void> {
    for (const node of this.nodes) {
      const [address] = (await this.readAddress(node)).split("/");
      await this.sh(`sed -i '/^Host ${node}$/ { n; s/HostName .*/HostName ${address}/ }' "$SSH_CONFIG"`);
    }
    await super.init();
  }

  /** A node's own address, with its prefix length. */
  async readAddress(node: string): Promise<string> {
    return (await this.on(node, "ip -4 -o address show scope global | awk 'NR == 1 { print $4 }'")).trim();
  }

  /** Starts the client outside the cluster. The result stops it, and gives what all clients have sent meanwhile. */
  watchRequests(): () => Promise<readonly LoggedRequest[]> {
    const startMs = Date.now();
    const urls = this.setup.urls.flatMap((url) => [url, url.replace("10.10.", "10.20.")]);
    const program = fileURLToPath(new URL("outside.py", import.meta.url));
    const [command, ...words] = this.wordsAtDesk(["python3", program, ...urls]);
    const client = spawn(command, words, { stdio: ["ignore", "pipe", "inherit"] });
    const printed = text(client.stdout);
    return async () => {
      client.kill();
      // Of later requests, only the answered ones may be in a log yet.
      const endMs = Date.now() - 3500;
      const script = `awk '$1 >= ${startMs}' /var/log/requests.log`;
      const ofPods = this.nodes.map(async (node) => parseRequests(node, await this.feed(node, script)));
      const all = [parseRequests("outside", await printed), ...(await Promise.all(ofPods))].flat();
      return joinTwins(all).filter((request) => request.startMs < endMs);
    };
  }

  /** What a rollback must bring back: the hosts' own addresses and files, and what the cluster says of Nodes and Services. */
  async readState(): Promise<string> {
    const own = "ip -4 -o address | awk '$4 !~ /\\/32$/ { print $2, $4 }' | sort; cat /etc/netplan/*";
    const hosts = await Promise.all([...this.nodes, "gw"].map((host) => this.on(host, own)));
    const files =
      "grep -rE '10[.][12]0[.]' /etc/kubernetes | grep -v initial-cluster= | sort; ls /etc/kubernetes/manifests";
    const ofKubernetes = await Promise.all(this.nodes.map((host) => this.on(host, files)));
    const objects = await this.kubectl(
      "get nodes,services -o 'jsonpath={..status.addresses[*].address} {..ingress[*].ip}'",
    );
    return [...hosts, ...ofKubernetes, objects].join("\n");
  }

  /** The node that answers for the first URL, or a worker if there is none. */
  async findHolder(): Promise<string> {
    const [url] = this.setup.urls;
    return (url && (await this.askHolders(url))[0]) ?? "w1";
  }

  /** Throws unless, within a failover's time, one node answers ARP for each URL or both workers announce it, and a call through the router's empty cache works. */
  async expectOneHolderEach(): Promise<void> {
    for (const url of this.setup.urls) {
      const count = async () =>
        this.setup.isRouted
          ? expect(await this.on("gw", `ip route show ${new URL(url).hostname}`), url).toMatch(/via.*via/s)
          : expect(await this.askHolders(url), url).toHaveLength(1);
      await vi.waitFor(count, { timeout: 25_000, interval: 1000 });
      await this.on("gw", "ip neighbour flush all");
      await this.sh(`curl -fskm 3 ${url} || curl -fskm 3 ${url.replace("10.10.", "10.20.")}`);
    }
  }

  /** Restarts the programs on all nodes, empties the ARP caches, and waits until the clients get their answers. */
  async restartAgents(): Promise<void> {
    if (this.setup.agents.length === 0) await restartKubeVip(this);
    for (const label of this.setup.agents) {
      await this.kubectl(`delete pods -A -l ${label}`);
      await this.kubectl(`wait -A --for=create pods -l ${label} --timeout 60s`);
    }
    await Promise.all([...this.nodes, "gw"].map((host) => this.on(host, "ip neighbour flush all")));
    await this.awaitHealthy();
  }

  /** The nodes that answer the router's broadcasts for a URL's address or its twin. */
  private async askHolders(url: string): Promise<readonly string[]> {
    const { hostname } = new URL(url);
    const addresses = `${hostname} ${hostname.replace("10.10.", "10.20.")}`;
    const script = readFileSync(new URL("who-has.py", import.meta.url), "utf8");
    const answers = await this.feed("gw", `python3 - eth0 ${addresses}`, script);
    const macs = await Promise.all(this.nodes.map((node) => this.feed(node, "cat /sys/class/net/*/address")));
    return this.nodes.filter((_, index) => answers.match(/\S+/g)?.some((mac) => macs[index]?.includes(mac)));
  }
}
