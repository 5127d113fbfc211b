import { err, type HostId, type Issue, linkName, notRead, ok, type Result } from "#model/index.js";
import { familyOf, type Ip, parseIp } from "#model/ip/index.js";
import type { VrrpInstance } from "#model/pools/index.js";
import type { Scan } from "./look.js";

/** What one keepalived.conf(5) says. */
interface VrrpReading {
  readonly instances: readonly VrrpInstance[];
  readonly issues: readonly Issue[];
}

/** Comments, quoted commands and passwords, which may contain anything. */
const FREE_TEXT = /[#!].*|(?<=\b(?:notify\w*|script)[ \t]+)".*"|(?<=\bauth_pass[ \t]+)[^\s}]+/g;

/**
 * The VRRP instances of a file. One is not read if its advertisements are not plain VRRP between known addresses, as with AH, another
 * multicast group, or a variable.
 */
export function parseVrrpInstances(text: string, host: HostId, file: string): VrrpReading {
  const bare = text.replace(FREE_TEXT, "");
  const issueAt = (index: number, why: string, isNote = false): Issue => {
    const source = { file, line: bare.slice(0, index).split("\n").length, column: 1 };
    return notRead(
      { input: "vrrp", hosts: [host], ...(isNote && { isNote }) },
      source,
      why,
      "Make sure that firewalls pass its advertisements.",
    );
  };
  const group = bare.search(/\bvrrp_mcast_group[46]\b/);
  if (group !== -1)
    return { instances: [], issues: [issueAt(group, "another multicast group is not modelled", true)] };
  const [instances, issues]: [VrrpInstance[], Issue[]] = [[], []];
  let end = 0;
  for (const part of bare.split(/(?=\bvrrp_instance\s)/)) {
    const start = end;
    end += part.length;
    if (!/^vrrp_instance\s/.test(part)) continue;
    const block = firstBlock(part);
    const read = readInstance(block, host);
    if (/\bauth_type\s+AH\b|\buse_vmac\b/.test(block ?? ""))
      issues.push(issueAt(start, "this instance uses AH or `use_vmac`, which is not modelled", true));
    else if (read.ok) instances.push(read.value);
    else issues.push(issueAt(start, `this instance ${read.error}`));
  }
  return { instances, issues };
}

function readInstance(block: string | null, host: HostId): Result<VrrpInstance, string> {
  if (block === null) return err("lacks a closing brace");
  if (/[$@]/.test(block)) return err("has a variable");
  const link = /\binterface\s+([\w.-]{1,15})(?!\S)/.exec(block)?.[1];
  const addresses = listedIn(block, /\bvirtual_ipaddress\s*\{([^{}]*)/);
  const peers = listedIn(block, /\bunicast_peer\s*\{([^{}]*)/);
  const sender = listedIn(block, /\b(?:unicast|mcast)_src_ip\s+(\S+)/)[0] ?? null;
  if (addresses.length + peers.length === 0) return err("has no valid virtual address or peer");
  return ok({ host, link: link === undefined ? null : linkName(link), addresses, peers, sender });
}

/** The text up to the brace that closes its first block; null if there is none. */
function firstBlock(text: string): string | null {
  let depth = 0;
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    depth += brace === "{" ? 1 : -1;
    if (depth <= 0) return text.slice(0, index);
  }
  return null;
}

function listedIn(block: string, list: RegExp): readonly Ip[] {
  const words = (list.exec(block)?.[1] ?? "").replace(/\b(?:brd|peer)\s+\S+/g, "");
  return words.split(/\s+/).flatMap(addressOf);
}

function addressOf(word: string): readonly Ip[] {
  const ip = parseIp(word.replace(/\/\d+$/, ""));
  return ip === null ? [] : [ip];
}

/** The same from the scan of a host, which has only addresses: one instance for each virtual address, with all peers of its family. */
export function findScannedInstances({ found }: Scan, host: HostId): readonly VrrpInstance[] {
  const lines = found.flatMap((place) => place.lines).filter(({ kind }) => kind === "keepalived");
  const named = (key: string): readonly Ip[] => [
    ...new Set(lines.flatMap((line) => (line.key === key ? line.addresses.flatMap(addressOf) : []))),
  ];
  return named("virtual_ipaddress").map((address) => {
    const isOfFamily = (ip: Ip): boolean => familyOf(ip) === familyOf(address);
    const senders = named("unicast_src_ip").filter(isOfFamily);
    return {
      host,
      link: null,
      addresses: [address],
      peers: named("unicast_peer").filter(isOfFamily),
      sender: senders.length === 1 ? (senders[0] ?? null) : null,
    };
  });
}
