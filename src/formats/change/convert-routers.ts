import { keySourceAt, type ParsedDocument, sourceAt } from "#formats/document/index.js";
import { destinationText, type Issue } from "#model/index.js";
import { type Ip, parseCidr, parseIPv4, samePrefix } from "#model/ip/index.js";
import type { StatedRouter } from "./change.js";
import { parseForwarded } from "./forwarded-network.js";
import { say } from "./messages.js";
import type { ChangeDocument } from "./schema.js";

/** Converts the file's statements about routers into facts; a duplicate is an issue. */
export function convertRouters(
  { document, tree }: ParsedDocument<ChangeDocument>,
  issues: Issue[],
): readonly StatedRouter[] {
  const addresses = new Set<Ip>();
  return Object.entries(document.routers ?? {}).flatMap(([text, router]) => {
    const source = keySourceAt(tree, ["routers", text]);
    const cidr = parseCidr(text);
    const ip = cidr?.address ?? parseIPv4(text);
    if (ip === null) return [];
    if (addresses.has(ip)) issues.push(say.statedTwice(source, text));
    addresses.add(ip);
    const forwards = [router.forwards].flat().flatMap((each, index) => {
      const network = parseForwarded(each);
      return network === null
        ? []
        : { ...network, source: sourceAt(tree, ["routers", text, "forwards", index]) };
    });
    forwards.forEach(({ destination, source: place }, index) => {
      if (forwards.slice(0, index).some((other) => samePrefix(other.destination, destination)))
        issues.push(say.statedTwice(place, destinationText(destination)));
    });
    return [{ ip, length: cidr?.length ?? null, forwards, answers: router.answers ?? true, source }];
  });
}
