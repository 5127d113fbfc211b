import { parseIpOf } from "#formats/reading/index.js";
import { type Cidr, type Family, IPV4, type Ip, type Prefix, prefix } from "#model/ip/index.js";
import { child, type NixFact, readInteger, readText, wrongType } from "./fact.js";

/** `{ address = "10.0.0.1"; prefixLength = 16; }`; null where a part is missing, unknown or wrong, which is reported. */
export function readAddressPair(fact: NixFact, family: Family): Cidr | null {
  const addressFact = child(fact, "address") ?? child(fact, family === IPV4 ? "ipAddress" : "ipv6Address");
  const lengthFact =
    (family === IPV4 ? null : child(fact, "ipv6PrefixLength")) ?? child(fact, "prefixLength");
  if (addressFact === null || lengthFact === null) {
    const isKnownSet = fact.value.kind === "attributes";
    return isKnownSet && (addressFact ?? lengthFact) === null
      ? wrongType(fact, "`address` and `prefixLength`")
      : reportParts(fact, addressFact, lengthFact);
  }
  const text = readText(addressFact);
  const length = readInteger(lengthFact);
  if (text === null || length === null) return null;
  const address = parseIpOf(family, text);
  if (address === null) return wrongType(addressFact, `an ${family.name} address`);
  if (length < 0 || length > family.bits)
    return wrongType(lengthFact, `a prefix length from 0 to ${family.bits}`);
  return { address, length };
}

function reportParts(fact: NixFact, address: NixFact | null, length: NixFact | null): null {
  readText(address);
  readInteger(length);
  // A set of `config` may get the rest from a module that is not read.
  const rest =
    fact.value.kind === "attributes"
      ? fact.value.rest?.(address === null ? "address" : "prefixLength")
      : undefined;
  if (rest !== undefined || fact.value.kind === "unknown") readText({ ...fact, value: rest ?? fact.value });
  else wrongType(fact, "`address` and `prefixLength`");
  return null;
}

/** The network of an address pair. */
export function readNetworkPair(fact: NixFact, family: Family): Prefix | null {
  const pair = readAddressPair(fact, family);
  return pair === null ? null : prefix(pair.address, pair.length);
}

/** Reads an address from text; reports an invalid one. */
export function readIp(fact: NixFact | null, family = IPV4): Ip | null {
  const text = readText(fact);
  if (fact === null || text === null || text === "") return null;
  return parseIpOf(family, text) ?? wrongType(fact, `an ${family.name} address`);
}
