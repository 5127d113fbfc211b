import { keySourceAt, type ParsedDocument, sourceAt } from "#formats/document/index.js";
import type { Issue } from "#model/index.js";
import { formatPrefix, type IPv4, parseCidr, parseIPv4 } from "#model/ip/index.js";
import type { ForwardedNetwork, StatedRouter } from "./change.js";
import { parseForwarded } from "./forwarded-network.js";
import { say } from "./messages.js";
import type { ChangeDocument, RoutersDocument } from "./schema.js";

/** Turns what the file states of routers into facts; what is said twice is an issue. */
export function convertRouters(
  { document, tree }: ParsedDocument<ChangeDocument>,
  issues: Issue[],
): readonly StatedRouter[] {
  const addresses = new Set<IPv4>();
  return Object.entries(document.routers ?? {}).flatMap(([text, router]) => {
    const source = keySourceAt(tree, ["routers", text]);
    const cidr = parseCidr(text);
    const ip = cidr?.address ?? parseIPv4(text);
    if (ip === null) return [];
    if (addresses.has(ip)) issues.push(say.statedTwice(source, text));
    addresses.add(ip);
    const forwards = convertForwards(router.forwards, (index) =>
      sourceAt(tree, ["routers", text, "forwards", ...(index === null ? [] : [index])]),
    );
    forwards.forEach(({ destination, source: place }, index) => {
      const name = formatPrefix(destination);
      if (forwards.slice(0, index).some((other) => formatPrefix(other.destination) === name))
        issues.push(say.statedTwice(place, destination.length === 0 ? "default" : name));
    });
    return [{ ip, length: cidr?.length ?? null, forwards, answers: router.answers ?? true, source }];
  });
}

function convertForwards(
  forwards: RoutersDocument[string]["forwards"],
  placeOf: (index: number | null) => ForwardedNetwork["source"],
): readonly ForwardedNetwork[] {
  const texts = typeof forwards === "string" ? [forwards] : forwards;
  return texts.flatMap((text, index) => {
    const network = parseForwarded(text);
    const source = placeOf(typeof forwards === "string" ? null : index);
    return network === null ? [] : [{ ...network, source }];
  });
}
