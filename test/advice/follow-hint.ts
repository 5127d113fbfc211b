import { parse } from "yaml";

/** A YAML mapping, as plain data. */
export type Keys = Readonly<Record<string, unknown>>;

/** One way to follow a hint. */
export interface Way {
  readonly keys: Keys;
  /** Whether the operator had to fill in a value that the hint could not know. */
  readonly isFilledIn: boolean;
}

const PLACEHOLDER = /\b(?!MTU)[A-Z_]{3,}\b/g;

/** What an operator would type for the words in capitals. */
const VALUES: Readonly<Record<string, string>> = {
  OLD_NETWORK: "10.0.0.0/24",
  NETWORK: "10.20.0.0/16",
  NEW: "10.1.0.0/24",
  ADDRESS: "10.0.0.254",
  GATEWAY: "10.0.0.254",
  LENGTH: "24",
  HOST: "n1",
  INTERFACE: "eth0",
  CLUSTER: "home",
  NAME: "lan",
};

/** One `key: value`, or several that are joined by commas and "and". */
const OFFER = /`[\w$]+: [^`]+`(?:(?:, `\w+: [^`]+`)* and `\w+: [^`]+`)?/g;

/**
 * Each way in which an operator could follow a hint about `key` of a mapping, word for word. What a sentence offers takes the place of
 * that key, unless the sentence says to add it, to write only it, or to replace other keys.
 */
export function followHint(hint: string, wrong: Keys, key = ""): readonly Way[] {
  const meant = /^Did you mean `([^`]+)`\?/.exec(hint)?.[1];
  if (meant !== undefined)
    return [{ keys: { ...without(wrong, [key]), [meant]: wrong[key] }, isFilledIn: false }];
  if (hint.startsWith("Remove it.")) return [{ keys: without(wrong, [key]), isFilledIn: false }];
  const value = /^Write `((?:[^`:]|:[^ ])+)`/.exec(hint)?.[1];
  const start = value === undefined ? wrong : { ...wrong, [key]: correctValue(wrong[key], value) };
  const removed = [...hint.matchAll(/Remove `(\w+)`/g)].map(([, name = ""]) => name);
  const ways = hint.split(/(?<=[.?]) (?=[A-Z])/).flatMap((sentence) => {
    const kept = without(keptBy(sentence, start, key), removed);
    return (sentence.match(OFFER) ?? []).map((offer) => ({
      keys: { ...kept, ...readOffer(offer) },
      isFilledIn: offer.search(PLACEHOLDER) >= 0 || / give each /.test(sentence.split(offer)[1] ?? ""),
    }));
  });
  return ways.length > 0 || value === undefined
    ? ways
    : [{ keys: start, isFilledIn: value.search(PLACEHOLDER) >= 0 }];
}

function keptBy(sentence: string, wrong: Keys, key: string): Keys {
  if (/\bonly `\w+: /.test(sentence)) return {};
  if (/^Add |and add `/.test(sentence)) return wrong;
  const replaced = /replace (`\w+`.*?) with /i.exec(sentence)?.[1]?.match(/(?<=`)\w+(?=`)/g);
  return without(wrong, replaced ?? [key]);
}

function without(keys: Keys, names: readonly string[]): Keys {
  return Object.fromEntries(Object.entries(keys).filter(([name]) => !names.includes(name)));
}

/** A corrected value begins like the wrong one. */
function correctValue(old: unknown, value: string): unknown {
  const correct = (each: unknown): unknown =>
    typeof each === "string" && (value.startsWith(each) || each.startsWith(value)) ? fillIn(value) : each;
  return JSON.parse(JSON.stringify(old), (_, each) => correct(each));
}

function readOffer(offer: string): Keys {
  return parse(fillIn([...offer.matchAll(/`([^`]+)`/g)].map(([, line]) => line).join("\n")));
}

function fillIn(text: string): string {
  const isIpv6 = text.includes("::");
  return text.replace(PLACEHOLDER, (word) =>
    isIpv6 && word === "OLD_NETWORK" ? "fd00::/64" : (VALUES[word] ?? word),
  );
}
