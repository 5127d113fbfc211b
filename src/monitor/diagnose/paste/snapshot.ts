import { contains, type Ip, type Mac } from "#model/ip/index.js";
import type { LinkFact, NetworkFact } from "./links.js";
import type { Line } from "./pieces.js";

/**
 * The pasted state in the form that the checks compare. It has no defaults: a value that was not pasted is in no list, so no check finds
 * fault with it. The wiring is unknown too, and each rule chooses what it takes for one segment.
 */
export interface PartialSnapshot {
  /** On interfaces that lead to other hosts, from `ip address` or from the `src` of a connected route. */
  readonly addresses: readonly PastedAddress[];
  readonly macs: readonly (Pasted<LinkFact> & { readonly link: { readonly mac: Mac } })[];
  /** The MTUs of those interfaces, once per network on them. `line` shows the MTU. */
  readonly mtus: readonly (Pasted<NetworkFact> & { readonly link: { readonly mtu: number } })[];
}

/** An address with the line that shows it. */
export interface PastedAddress extends Pasted<NetworkFact> {
  readonly address: { readonly ip: Ip; readonly length: number };
}

interface Pasted<Fact> {
  readonly host: { readonly id: string };
  readonly line: Line;
  readonly fact: Fact;
}

/** If an interface was pasted with several MTUs, the first counts. */
export function buildPartialSnapshot(
  links: readonly LinkFact[],
  wired: readonly NetworkFact[],
): PartialSnapshot {
  const keyOf = ({ line, link }: LinkFact | NetworkFact): string => `${line.piece.host} ${link}`;
  const sized = new Map(
    links.toReversed().flatMap((fact) => (fact.mtu === null ? [] : [[keyOf(fact), fact]])),
  );
  return {
    addresses: wired.flatMap((fact) => {
      const { own: ip, prefix } = fact;
      return ip !== null && contains(prefix, ip)
        ? { ...pasted(fact), address: { ip, length: prefix.length } }
        : [];
    }),
    macs: links.flatMap((fact) => (fact.mac === null ? [] : { ...pasted(fact), link: { mac: fact.mac } })),
    mtus: wired.flatMap((fact) => {
      const size = sized.get(keyOf(fact));
      return size?.mtu == null ? [] : { ...pasted(fact), line: size.line, link: { mtu: size.mtu } };
    }),
  };
}

function pasted<Fact extends { readonly line: Line }>(fact: Fact): Pasted<Fact> {
  return { host: { id: fact.line.piece.host }, line: fact.line, fact };
}
