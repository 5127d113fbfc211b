import { type ConfigurationTree, distinctBy } from "#model/index.js";
import { type FirewallDocument, parseFirewall } from "./parse.js";

/** What a node's options decide for its own rules and for those of its guests. */
export interface ProxmoxBackend {
  /** proxmox-firewall (nftables) runs instead of pve-firewall (iptables). */
  readonly isNft: boolean;
  readonly dropsInvalid: boolean;
}

/** proxmox-firewall drops invalid packets only while the node's own firewall is on; firewall.rs, handle_host_options. */
export function backendOf({ options }: FirewallDocument): ProxmoxBackend {
  const isNft = options.get("nftables")?.text === "1";
  const isOff = isNft && options.get("enable")?.text === "0";
  return { isNft, dropsInvalid: !isOff && options.get("nf_conntrack_allow_invalid")?.text !== "1" };
}

/** The different backends of the nodes that a guest may run on; at least one. A node without `host.fw` has the defaults. */
export function findBackends(tree: ConfigurationTree, clusterFile: string): readonly ProxmoxBackend[] {
  const root = rootOf(clusterFile);
  const nodes = tree
    .list(`${root}nodes`)
    .flatMap((path) => /^nodes\/[^/]+\//.exec(path.slice(root.length)) ?? []);
  const others = [`${root}local/host.fw`, clusterFile.replace(/cluster\.fw$/, "host.fw")];
  const texts = [
    ...[...new Set(nodes)].map((node) => tree.read(`${root}${node}host.fw`) ?? ""),
    ...others.flatMap((path) => tree.read(path) ?? []),
  ];
  const all = (texts.length > 0 ? texts : [""]).map((text) => backendOf(parseFirewall(text, "host.fw")));
  return distinctBy(all, (backend) => JSON.stringify(backend));
}

/** The directory that stands for /etc/pve, with its slash. */
export function rootOf(clusterFile: string): string {
  return clusterFile.replace(/(?<=^|\/)(?:firewall\/)?[^/]*$/, "");
}
