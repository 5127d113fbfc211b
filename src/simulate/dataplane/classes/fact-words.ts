import { cached, type Firewall, type HostId, type OverlayTable } from "#model/index.js";
import { type Family, IPV6 } from "#model/ip/index.js";
import type { FixedNetworks } from "./fixed-networks.js";
import type { Homes } from "./homes.js";
import type { LinkWords } from "./link-words.js";
import { isMacName, type Name } from "./names.js";
import type { RuleFacts } from "./rule-facts.js";

/** The tables of a fleet's overlays in all stages, each with a number, and the indexes of the hosts that they name. */
export interface OverlayTables {
  readonly tables: ReadonlyMap<OverlayTable, number>;
  readonly indexOf: ReadonlyMap<HostId, number>;
}

/** The context for reading the facts of a fleet's hosts. */
export interface FactsContext {
  readonly family: Family;
  readonly homes: Homes;
  readonly fixed: FixedNetworks;
  readonly overlays: OverlayTables;
  readonly rules: ReadonlyMap<Firewall, RuleFacts>;
  /** Unique hosts, whose names are taken literally. null if not known yet; facts that name several hosts are then omitted. */
  readonly constants: ReadonlySet<number> | null;
  /** Called for each host that is named together with another, or in facts whose order matters. */
  readonly freeze: (host: number) => void;
  /** Maps a text to a number, consistently across the fleet. */
  readonly numberOf: (text: string) => number;
}

/** Numbers texts in the order in which they come. */
export function buildNumbers(): FactsContext["numberOf"] {
  const numbers = new Map<string, number>();
  const next = (): number => numbers.size;
  return (text) => cached(numbers, text, next);
}

/** A host's fact about other hosts: the number of its text without their names, and the hosts that it applies to. */
export interface Mention {
  readonly fact: number;
  readonly hosts: readonly number[];
}

/** Markers for a fact that does not name exactly one other host. */
export const NOBODY = -1;
export const SEVERAL = -2;

/** Writes the names of one host's facts. */
export class FactWords {
  readonly context: FactsContext;
  readonly #self: number;
  readonly #links: LinkWords;
  #other = NOBODY;

  constructor(context: FactsContext, self: number, links: LinkWords = new Map()) {
    this.context = context;
    this.#self = self;
    this.#links = links;
  }

  /** One of the host's links; null for none. */
  link(name: string | null): string {
    return name === null ? "//" : (this.#links.get(name) ?? word(name));
  }

  /** A name in a list whose order matters. Other hosts' names are taken literally. */
  ordered(name: Name): string {
    if (this.#isForeign(name)) return "foreign";
    const home = this.context.homes.homeOf(name);
    if (home?.host === this.#self) return `@${home.place}`;
    if (home !== null) this.context.freeze(home.host);
    return `${name}`;
  }

  /** A name in an unordered fact; null for none. */
  name(name: Name | null): string {
    if (name === null) return "-";
    if (this.#isForeign(name)) return "foreign";
    const home = this.context.homes.homeOf(name);
    if (home === null || this.context.constants?.has(home.host) === true) return `${name}`;
    if (home.host === this.#self) return `@${home.place}`;
    this.#other = this.#other === NOBODY || this.#other === home.host ? home.host : SEVERAL;
    return `?${home.place}`;
  }

  /** No walk follows an address of the other family, such as a tunnel's end. */
  #isForeign(name: Name): boolean {
    return (typeof name === "string") !== (this.context.family === IPV6) && !isMacName(name);
  }

  /** Finishes a fact and returns which other host it named. */
  takeOther(): number {
    const other = this.#other;
    this.#other = NOBODY;
    return other;
  }
}

const PLAIN_WORD = /^[\w.@-]+$/;

/** Encodes an external name so that its end is unambiguous. */
export function word(text: string): string {
  return PLAIN_WORD.test(text) ? text : JSON.stringify(text);
}
