import type { NameKind } from "./known-names.js";

/** Hands out stand-ins, the same one for the same thing, and none that the page has as an original. */
export class StandIns {
  readonly #given = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  readonly #kinds = new Map<string, NameKind>();
  readonly #originals: ReadonlySet<string>;

  constructor(names: readonly (readonly [NameKind, string])[], page: string) {
    for (const [kind, name] of names.toReversed()) this.#kinds.set(name.toLowerCase(), kind);
    const alike = page.toLowerCase().match(/(?<![a-z])[a-z]+-\d+|02:00:5e(?::[0-9a-f]{2}){3}/g) ?? [];
    this.#originals = new Set([...alike, ...this.#kinds.keys()]);
    for (const [kind, name] of names) if (kind === "host") this.of(kind, name);
  }

  /** Of a name; `kind` counts where the subjects do not know it. */
  of(kind: NameKind, name: string): string {
    const key = name.toLowerCase();
    const known = this.#kinds.get(key) ?? kind;
    return this.#give(key, known, (count) => `${known}-${count}`);
  }

  /** Of a name with dots: a known host in its domain stays that host. */
  ofDomain(name: string): string {
    const [first = "", ...rest] = name.split(".");
    if (this.#kinds.has(name.toLowerCase()) || rest.length === 0) return this.of("host", name);
    if (this.#kinds.get(first.toLowerCase()) !== "host") return this.of("domain", name);
    return `${this.of("host", first)}.${this.of("domain", rest.join("."))}`;
  }

  /** Of Ethernet addresses in a row, in any spelling; what is left after the last whole one is dropped. */
  ofMacs(text: string): string {
    const macs = text.toLowerCase().replace(/[:.-]/g, "").match(/.{12}/g) ?? [];
    const hidden = macs.map((mac) =>
      /^(?:0+|f+)$/.test(mac) ? colons(mac) : this.#give(`mac ${mac}`, "mac", makeMac),
    );
    return /[:.-]/.test(text) ? hidden.join(":") : hidden.join("").replaceAll(":", "");
  }

  #give(key: string, kind: string, make: (count: number) => string): string {
    let standIn = this.#given.get(key);
    while (standIn === undefined || this.#originals.has(standIn)) {
      const count = (this.#counts.get(kind) ?? 0) + 1;
      this.#counts.set(kind, count);
      standIn = make(count);
    }
    this.#given.set(key, standIn);
    return standIn;
  }
}

function makeMac(count: number): string {
  return colons(`02005e${count.toString(16).padStart(6, "0")}`);
}

function colons(digits: string): string {
  return digits.replace(/..(?=.)/g, "$&:");
}
