import { keySourceAt, type ParsedDocument, sourceAt } from "#formats/document/index.js";
import { destinationText, type Issue } from "#model/index.js";
import { familyOf, type Ip, parseIp, parseIpCidr, samePrefix } from "#model/ip/index.js";
import type { StatedRouter } from "./change.js";
import { checkFamilies } from "./check-families.js";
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
    const cidr = parseIpCidr(text);
    const ip = cidr?.address ?? parseIp(text);
    if (ip === null) return [];
    if (addresses.has(ip)) issues.push(say.statedTwice(source, text));
    addresses.add(ip);
    const forwards = [router.forwards].flat().flatMap((each, index) => {
      const network = parseForwarded(each, familyOf(ip));
      return network === null
        ? []
        : { ...network, source: sourceAt(tree, ["routers", text, "forwards", index]) };
    });
    forwards.forEach(({ destination, gateway, source: place }, index) => {
      issues.push(...checkFamilies(place, [ip, destination.address, gateway]));
      if (forwards.slice(0, index).some((other) => samePrefix(other.destination, destination)))
        issues.push(say.statedTwice(place, destinationText(destination)));
    });
    return [{ ip, length: cidr?.length ?? null, forwards, answers: router.answers ?? true, source }];
  });
}
