import { type Ip, isLoopbackIp } from "#model/ip/index.js";
import { described, type Evidence, logged, said, settingsOf } from "../paste/evidence.js";
import { kindOfLink } from "../paste/links.js";
import type { Line } from "../paste/pieces.js";
import { addressesIn, hostAddressesIn } from "../paste/words.js";
import { aside, namedAll, naming } from "./naming.js";
import { by, gathered, given, hostOf, linesOf, type PasteRule, suspect } from "./rule.js";

/** Flags, manifests and certificates keep the address of the first start. */
export const nodeAddressChanged: PasteRule = (evidence) => {
  const unbound = logged(
    evidence,
    /bind: cannot assign requested address|failed to find interface with specified node ip|not found in the host's network interfaces|no interface with given IP/i,
    /^(?!.*(?:\[::1?\]|127\.0\.0\.1|0\.0\.0\.0):\d+: bind)/,
  );
  const changed = logged(evidence, /NodeIPs changed/);
  const uncertified = logged(evidence, /certificate is valid for .*\d, not \d/);
  const held = [
    ...evidence.addresses
      .filter(({ link }) => kindOfLink(link) === "wire")
      .slice(0, 50)
      .map(({ cidr }) => cidr.address),
    ...gathered(said(evidence, /^hostname -I/), addressesIn).slice(0, 1),
  ];
  const asked = gathered(unbound, addressesIn);
  const isHeld = asked.length > 0 && asked.every((ip) => held.includes(ip));
  const moves = findMoves(evidence);
  const told = gathered(moves, hostAddressesIn);
  const stale = findStaleSettings(evidence);
  const restarts = held.length === 0 ? [] : described(evidence, /reboot|restart|dhcp|wi-?fi/i).slice(0, 1);
  const unreached = logged(
    evidence,
    /\d:(?:1?6443|10250|2379)\b/,
    /no route|time.?out|timed out|unreachable|refused/i,
  ).filter(
    ({ text }) =>
      moves.length + restarts.length > 0 &&
      !addressesIn(text).some((ip) => isLoopbackIp(ip) || held.includes(ip)),
  );
  const old = [...stale.map(by("ip")), ...gathered(unreached.slice(0, 1), addressesIn)];
  const kept = [...linesOf(stale), ...unreached];
  return [
    ...given(unbound, () => ({
      basis: isHeld ? "sign" : "fault",
      summary: `A program needed an address${aside(asked)} that no interface of the host had at that moment. ${
        isHeld
          ? "The paste shows it on an interface, so it may have come only after the program started."
          : `The host's address may have changed${naming(" to", [...held, ...told])}, or have come too late. A public address behind NAT is on no interface either.`
      }`,
      lines: [...unbound, ...moves],
    })),
    ...given(changed.slice(-1), ({ text }) => ({
      basis: "fault",
      summary: `The addresses in the Node object have changed${naming(" from", listOf("oldNodeIPs", text))}${naming(" to", listOf("newNodeIPs", text))} since kube-proxy started.`,
      lines: changed,
    })),
    ...given(uncertified, ({ text }) => ({
      basis: moves.length > 0 ? "fault" : "sign",
      summary: `The host is reached at ${namedAll(addressesIn(/, not .*/.exec(text)?.[0] ?? "").slice(0, 1))}, but its certificate was issued for ${namedAll(addressesIn(/valid for .*, not/.exec(text)?.[0] ?? ""))}. Either its address has changed, or this is a further one, such as a public or virtual address, that \`tls-san\` does not list.`,
      lines: [...uncertified, ...moves],
    })),
    ...given([...kept, ...(said(evidence, /kube|k3s|rke2|k8s/i).length > 0 ? moves : [])], () => ({
      basis: kept.length > 0 && moves.length > 0 ? "fault" : "sign",
      summary: `The node's address ${moves.length > 0 ? "has" : "may have"} changed${naming(
        " to",
        [...held, ...told].filter((ip) => !old.includes(ip)),
      )}. Flags, manifests, kubeconfig and certificates keep the old one${aside(old)}.`,
      lines: [...kept, ...moves, ...restarts],
    })),
  ];
};

function listOf(key: string, text: string): readonly string[] {
  return new RegExp(`${key}=\\[(.*?)\\]`).exec(text)?.[1]?.match(/[\da-f.:]+/g) ?? [];
}

/** The lines in which the operator reports changed addresses. */
export function findMoves(evidence: Evidence): readonly Line[] {
  return described(
    evidence,
    /renumber|dhcp.{0,60}instead of \d|\b(?:new|changed?|changing|moved?|other|another|different)\b.{0,30}\b(?:ips?|address\w*|subnet|network|lease)\b|\b(?:ips?|address\w*|subnet)\b.{0,40}\b(?:changed?|changes|moved)\b/i,
    /renumber|dhcp.{0,60}instead of \d|chang|\bmov|\bnew (?:\w+ )?(?:ip|address|subnet|network|lease)|\b(?:got|gets?|came|comes?|received|now|with|want)\b.{0,20}\b(?:other|another|different) (?:\w+ )?(?:ip|address|subnet|network|lease)/i,
  ).filter(({ text }) => !/(?:not|n't|never) (?:been )?chang|unchanged|\bMAC address/i.test(text));
}

/** The address that the cluster or a flag has for a host, if the host's links have a different one. */
function findStaleSettings(evidence: Evidence): readonly { readonly line: Line; readonly ip: Ip }[] {
  const flags = settingsOf(
    evidence,
    /^(?:node-ip|(?:apiserver-)?advertise-address|advertiseAddress|listen-peer-urls)$/,
  ).flatMap((each) =>
    hostAddressesIn(each.value)
      .slice(0, 1)
      .map((ip) => ({ line: each.line, name: hostOf(each), ip })),
  );
  const shown = new Set(evidence.addresses.filter(({ link }) => kindOfLink(link) === "wire").map(hostOf));
  const held = new Set(evidence.addresses.map(({ cidr }) => cidr.address));
  return [...suspect(evidence.nodes), ...flags].filter(({ name, ip }) => shown.has(name) && !held.has(ip));
}
