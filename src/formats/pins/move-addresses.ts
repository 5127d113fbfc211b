import { groupBy } from "#model/index.js";
import { contains, findIps, type Ip, moveIp, replaceIps, UNSPECIFIED } from "#model/ip/index.js";
import { type BalancerObject, isMetalLbPeer, type SubnetMove } from "#model/pools/index.js";
import { fieldsAt } from "./json-values.js";
import { readManifestTree } from "./manifest-tree.js";
import { readManifest, splitDocuments } from "./manifests.js";

/** An address after some renumberings. It keeps its host number. */
export function moveAddress(ip: Ip, moves: readonly SubnetMove[]): Ip {
  return moves.reduce(
    (now, { from, to }) => (contains(from, now) ? moveIp(now, from.length, to.address) : now),
    ip,
  );
}

/** An object with its pools and its requested addresses renumbered. */
export function moveObject(object: BalancerObject, moves: readonly SubnetMove[]): BalancerObject {
  const moved = JSON.parse(replaceIps(writableText(object), (ip) => findMoved(ip, moves)));
  return { ...object, content: { ...object.content, ...fieldsAt(moved) } };
}

/** The same for manifests, values and variables in YAML; returns the files that change. Their other addresses stay. */
export function moveManifests(
  files: ReadonlyMap<string, string>,
  moves: readonly SubnetMove[],
): ReadonlyMap<string, string> {
  const move = (ip: Ip): Ip | undefined => findMoved(ip, moves);
  const byFile = groupBy(readManifestTree(files).valueLines, ({ file }) => file);
  return new Map(
    [...files].flatMap(([file, text]) => {
      // SOPS rejects a file whose plain values were edited.
      if (!/\.(?:ya?ml|json)$/.test(file) || /^sops:/m.test(text)) return [];
      const numbers = new Set(byFile.get(file)?.map(({ line }) => line));
      const moved = splitDocuments(text)
        .map((document) => replaceAddresses(document.text, move))
        .join("")
        .split("\n")
        .map((line, index) => (numbers.has(index + 1) ? replaceIps(line, move) : line))
        .join("\n");
      return moved === text ? [] : [[file, moved]];
    }),
  );
}

/** What is left of a manifest without the objects and addresses that a plan can change. */
export function withoutBalancers(text: string, valueLines: readonly number[]): string {
  const lines = text.split("\n").filter((_, index) => !valueLines.includes(index + 1));
  return splitDocuments(lines.join("\n"))
    .filter((document) => !readManifest(document.text, "").objects.some(({ role }) => role === "setting"))
    .map((document) => replaceAddresses(document.text, () => UNSPECIFIED))
    .join("");
}

function replaceAddresses(document: string, replace: (ip: Ip) => Ip | undefined): string {
  const own = new Set(
    readManifest(document, "").objects.flatMap((object) => findIps(writableText(object)).map(({ ip }) => ip)),
  );
  return replaceIps(document, (ip) => (own.has(ip) ? replace(ip) : undefined));
}

/** A BGP session has another end, which a renumbering does not change. */
function writableText(object: BalancerObject): string {
  const { status: _, ...written } = object.content;
  return JSON.stringify(object.role === "evidence" || isMetalLbPeer(object) ? {} : written);
}

/** An address that stays keeps its spelling. */
function findMoved(ip: Ip, moves: readonly SubnetMove[]): Ip | undefined {
  const next = moveAddress(ip, moves);
  return next === ip ? undefined : next;
}
