import type { ChangeEntry } from "#formats/change/index.js";
import { findOwnLinkFile, listNicNames } from "#formats/networkd/index.js";
import { err, etcOf, linkName, linkOf, ok, type Result } from "#model/index.js";
import { listHostFiles } from "#plan/file/index.js";
import { hasTool, type Obstacle } from "#plan/guarded/index.js";
import { wordOfLink } from "#simulate/boot/index.js";
import type { Granting } from "./granting.js";
import type { HostAim } from "./host-aim.js";
import { requestWork } from "./request-work.js";

type Request = Extract<ChangeEntry, { readonly kind: "rename" }>;

/** New texts by their paths on the host. */
type HostFiles = ReadonlyMap<string, string>;

/** Ties names to the MAC addresses of NICs with `.link` files, and replaces the old names in all files of the hosts. */
export function renameNics(granting: Granting, { names, source }: Request): void {
  for (const aim of granting.aims) {
    const renamed = renameOnHost(aim, names);
    if (!renamed.ok) {
      granting.refusals.push({ host: aim.host.id, ...renamed.error, source });
      continue;
    }
    const files = [...renamed.value].map(([at, text]) => ({ at, text, hasCommand: !hasTool(aim.host, at) }));
    requestWork(granting, aim.host, { source, files });
  }
}

function renameOnHost(aim: HostAim, names: Request["names"]): Result<HostFiles, Obstacle> {
  const { host, tree } = aim;
  const [etc, facts] = [etcOf(host), host.configuration[0]?.host];
  if (etc === null || facts === undefined || host.os === "openwrt")
    return err({
      message: "Pointsman cannot give this host a `.link` file.",
      hint: "Leave it out of `hosts`.",
    });
  const old = readCopies(aim, etc);
  const texts = new Map(old);
  const named = listNicNames(tree, etc, facts).filter(({ source }) => source.file.startsWith(`${etc}/`));
  for (const [from, to] of [...names].filter(([one, other]) => hasName(aim, one) || !hasName(aim, other))) {
    const mac = findMac(aim, from, to);
    if (!mac.ok) return mac;
    for (const [at, text] of texts) texts.set(at, text.replace(wordOfLink(from), to));
    const isNamed =
      named.some(({ nic }) => nic === from) || [...old.values()].some((text) => setsName(text, from));
    if (isNamed) continue;
    const other = findOwnLinkFile(tree, etc, facts, from);
    if (other !== undefined) return err(refuseSecondFile(from, other));
    // udev applies the first file by name, and installers pin NICs in files that a checkout lacks, such as `50-pmx-nic0.link`.
    texts.set(`/etc/systemd/network/00-pointsman-${to}.link`, renderLinkFile(mac.value, to));
  }
  return ok(new Map([...texts].filter(([at, text]) => text !== old.get(at))));
}

function refuseSecondFile(nic: string, file: string): Obstacle {
  return {
    message: `\`${file}\` may be about \`${nic}\`, and udev applies only one file to a NIC.`,
    hint: `Give the NIC a file of its own in /etc with those settings, its \`PermanentMACAddress=\` and \`Name=${nic}\`. Then plan again.`,
  };
}

function hasName({ host, live, booted }: HostAim, name: string): boolean {
  return host.macs.has(linkName(name)) || linkOf(live ?? booted, linkName(name)) !== null;
}

/** The MAC address of a NIC that can have this new name. */
function findMac(aim: HostAim, from: string, to: string): Result<string, Obstacle> {
  const mac = aim.host.macs.get(linkName(from));
  if (mac === undefined)
    return err({
      message: `The fleet file has no MAC address for a NIC named \`${from}\`.`,
      hint: "Check the name. Then run `pointsman init`, or add it under `macs`.",
    });
  if ((to !== from && hasName(aim, to)) || /^(?:eth|wlan)\d+$/.test(to))
    return err({
      message: `\`${to}\` is in use, or is a name that the kernel may give to another NIC.`,
      hint: "Choose another, such as `lan0`.",
    });
  return ok(mac);
}

function readCopies({ host, tree }: HostAim, etc: string): HostFiles {
  const copies = tree
    .list(etc)
    .map((path) => [`/etc${path.slice(etc.length)}`, tree.read(path) ?? ""] as const);
  const read = listHostFiles(host, tree).flatMap(({ at, text }) =>
    at === null ? [] : [[at, text] as const],
  );
  return new Map([...copies, ...read]);
}

/** netplan writes a `.link` file of its own for `set-name`. */
function setsName(text: string, name: string): boolean {
  return [...text.matchAll(/set-name["']?:\s*["']?([\w.-]+)/g)].some(([, value]) => value === name);
}

/** Bonds and VLANs take over a NIC's MAC address, but not as their permanent one. */
function renderLinkFile(mac: string, name: string): string {
  return `[Match]\nPermanentMACAddress=${mac}\n\n[Link]\nName=${name}\n`;
}
