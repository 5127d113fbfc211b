import { effectOfPath, type RequestedFile } from "#model/index.js";

/** What a file for the next boot does that can cost a host its network. */
export type BootSetting =
  /** `ended`: the names that NICs lose. `what`: a verb phrase about the file. */
  | { readonly kind: "naming"; readonly ended: RegExp; readonly what: string }
  /** The module is not loaded, or for `ipv6` is disabled. */
  | { readonly kind: "module"; readonly name: string };

/** The module behind each type of interface. */
export const MODULES_OF_LINKS: Readonly<Record<string, string>> = {
  bond: "bonding",
  bridge: "bridge",
  vlan: "8021q",
  vxlan: "vxlan",
};

/** The common drivers of wired NICs, from the kernel's drivers/net. */
export const NIC_DRIVER =
  /^(?:e1000e?|igbv?f?|igc|ixgbe(?:vf)?|i40e|iavf|ice|r81\d\d|8139(?:too|cp)|tg3|bnx2x?|bnxt_en|mlx[45]_(?:core|en)|virtio_net|vmxnet3|hv_netvsc|xen_netfront|ena|gve|atlantic|alx|atl1\w*|sky2|sfc|qede|be2net|cxgb4|enic|ax88179_178a|asix|cdc_(?:ether|ncm)|lan78xx|smsc95xx|stmmac|macb|genet)$/;

/** systemd.net-naming-scheme(7). */
const PREDICTABLE = /^(?:en|wl|ww)[aobdicsvxpPX]/;
/** An empty file at one of these places masks systemd's own. */
const MASKS = /^\/etc\/(?:systemd\/network\/99-default\.link|udev\/rules\.d\/80-net-setup-link\.rules)$/;

/** The settings that a changed file has and its old text had not. Without a copy of that, all count as new. */
export function findBootSettings({ at, text, old = "" }: RequestedFile): readonly BootSetting[] {
  const effect = effectOfPath(at);
  if (effect.kind !== "boot") return [];
  const [was, is] = [withoutComments(old), withoutComments(text ?? "")];
  const naming = (ended: RegExp, what: string): BootSetting => ({ kind: "naming", ended, what });
  const gains = (word: RegExp): boolean => word.test(is) && !word.test(was);
  const isKernelNamed = /\bnet\.ifnames=0\b/;
  const known = listModules(was);
  return [
    ...(gains(isKernelNamed) ? [naming(PREDICTABLE, "sets `net.ifnames=0`")] : []),
    ...(MASKS.test(at) && text !== null && is.trim() === ""
      ? [naming(PREDICTABLE, "masks the default names")]
      : []),
    ...(gains(/\bbiosdevname=0\b/) ? [naming(/^(?:em\d|p\d+p\d)/, "sets `biosdevname=0`")] : []),
    ...(gains(/\bnet\.ifnames=1\b/) || (isKernelNamed.test(was) && !isKernelNamed.test(is))
      ? [naming(/^eth\d+$/, "turns on predictable names")]
      : []),
    ...[...listModules(is)].flatMap((name) => (known.has(name) ? [] : ({ kind: "module", name } as const))),
  ];
}

function withoutComments(text: string): string {
  return text.replace(/(?:^|\s)#.*/gm, "");
}

/** modprobe.d(5), kernel-command-line(7) and dracut.cmdline(7). */
const BLOCKS =
  /^\s*blacklist\s+([\w-]+)|^\s*install\s+([\w-]+)\s+\S*\b(?:true|false)\s*$|\b(?:modprobe\.|module_|rd\.driver\.)blacklist=([\w,-]+)|\b(ipv6)(?:\.|\s+)disable(?:_ipv6)?=1/gm;

function listModules(text: string): ReadonlySet<string> {
  const lists = [...text.matchAll(BLOCKS)].map((match) => match.slice(1).join(""));
  return new Set(lists.flatMap((names) => names.replaceAll("-", "_").split(",")));
}
