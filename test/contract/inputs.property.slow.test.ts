import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { CONFIG_FORMATS } from "#formats/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import { type ConfigFormat, FORMAT_NAMES, type HostConfiguration } from "#model/index.js";
import { readFormat } from "#simulate/boot/index.js";
import { runs } from "../builders/property-runs.js";
import { treeOf } from "./files.js";
import { SAMPLES } from "./format-samples.js";
import { isReported, lan, OTHER_INPUTS, passesCheck, planWith, type Told } from "./other-inputs.js";

const SECRET = "hT7xq2LmW9";

/** Remarks that look like secrets, like syntax, or like another program's settings. */
const remarks = fc
  .array(
    fc.constantFrom(
      ...[`password=${SECRET}`, `token: ${SECRET}`, "Ticket key: NET-142", "key=", "the secret", "psk '"],
      ...["from commit 3f2a9c41d07be5566a18c0de94b7712ab3c8e0f5", "$HOME", "ops@site", "{", "}", '"', "<b>"],
      ...["10.5.0.207", "MTU: 9000", "ENABLED=no", "-j DROP", "kind: Secret", "vrrp_instance x"],
    ),
    { minLength: 1, maxLength: 3 },
  )
  .map((words) => words.join(", "));

/** A line that no format has. */
const STRAY_LINES = ["\t}]<: [", "\0\0\0", "<<<<<<< HEAD\n=======\n>>>>>>> main"];

/** What a bad merge, copy or editor does to a text. */
const damages = fc.oneof(
  fc.tuple(fc.nat(), fc.constantFrom(...STRAY_LINES)).map(([at, line]) => (text: string) => {
    const lines = text.split("\n");
    return lines.toSpliced(at % lines.length, 0, line).join("\n");
  }),
  fc.constant((text: string) => text.replaceAll("\n", "\r")),
);

const hasPlan = ({ result }: Told): boolean => ["proved", "guarded", "nothing-to-do"].includes(result);
const verdictOf = ({ result, lost, notCovered }: Told) => ({ result, lost, notCovered });

describe.each(OTHER_INPUTS)("The reader of $name", (input) => {
  const { text, remark } = input;
  let known: Told | undefined;
  const intact = (): Told => (known ??= planWith(input, text));

  let passes: boolean | undefined;

  function expectNoGain(spoilt: string): void {
    passes ??= passesCheck(input, text);
    if (!passes) expect(passesCheck(input, spoilt)).toBe(false);
    const told = planWith(input, spoilt);
    if (!hasPlan(told)) return;
    // The damage has left the harm visible, and the harm alone does not stop a plan.
    expect(hasPlan(intact())).toBe(true);
    expect(told.lost).toHaveLength(intact().lost.length);
  }

  it("shows the harm of its change", () => {
    expect(intact().result === "refused" || intact().lost.length > 0).toBe(true);
  });

  it("never improves the exit code of `plan` or `check` if the file is damaged, empty or too large", async () => {
    await fc.assert(
      fc.property(damages, (damage) => expectNoGain(damage(text))),
      { numRuns: Math.ceil(runs(40) / 2) },
    );
    if (!input.mayBeEmpty) expectNoGain("");
    if (input.path.endsWith("traffic.json")) return;
    const large = planWith(input, text + " ".repeat(16 * 1024 * 1024));
    expect(large).toMatchObject({ result: "failure", topic: "an-input-is-too-large" });
  });

  it.each(input.incomplete ?? [])(
    "stops by name if the file says that it is incomplete, until that is accepted: %j",
    (own) => {
      const { result, objections } = planWith(input, own);
      expect({ result, objections }).toEqual({
        result: "refused",
        objections: [expect.stringMatching(/^not-read:\w+:n2$/)],
      });
      expect(planWith(input, own, input.harm, objections)).toMatchObject({
        result: "proved",
        notCovered: expect.arrayContaining([expect.stringContaining("(not read)")]),
      });
      const elsewhere = lan(1, { addresses: "10.6.0.11/24", routes: "{ to: 10.8.0.0/16, via: 10.5.0.2 }" });
      expect(planWith(input, own, elsewhere)).toMatchObject({ result: "proved", objections: [] });
    },
  );

  if (remark === undefined) return;

  it("gives the same verdict with any remark, masked or not, and shows no secret", async () => {
    await fc.assert(
      fc.property(remarks, (words) => {
        const remarked = remark(text, words);
        for (const each of new Set([remarked, maskSecrets(input.path, remarked)])) {
          const told = planWith(input, each);
          expect(verdictOf(told)).toEqual(verdictOf(intact()));
          expect(told.shown).not.toContain(SECRET);
        }
      }),
      { numRuns: Math.ceil(runs(24) / 3) },
    );
  });
});

it.each([
  ["a pool's manifest", "kind: IPAddressPool\nspec: {{ pool }}\n{% endif %}\n"],
  ["a tunnel of wg-quick", "[Interface]\nAddress = {{ address }}\n"],
  ["Cilium's Helm values", "ipam:\n\tmode: kubernetes\n"],
  ["keepalived.conf", "vrrp_instance a {\n"],
  ["corosync.conf", "totem {\n"],
])("A new route does not depend on %s, so only `check` says that it was not read", (name, text) => {
  const [input] = OTHER_INPUTS.filter((each) => each.name === name).map(({ beside: _, ...own }) => own);
  if (input === undefined) throw new RangeError(name);
  const told = planWith(input, text, lan(2, { routes: "{ to: 10.8.0.0/16, via: 10.5.0.2 }" }));
  expect(told.result).toBe("proved");
  expect(told.shown).not.toMatch(/\(not read\)|not-read:/);
  expect(isReported(OTHER_INPUTS.find((each) => each.name === name) ?? input, text)).toBe(true);
});

it.each([
  ['<service name="http"/>\n<service name="ssh"/>', []],
  ['<service name="http"/>', ["not-read:firewall:n1"]],
])("A firewall that is not understood may gain a service, but not lose one: %j", (services, objections) => {
  const [input] = OTHER_INPUTS;
  if (input === undefined) throw new RangeError("no input");
  const text = input.text.replace("<zone>", '<zone ingress-priority="1">');
  const edited = { [input.path]: text.replace('<service name="ssh"/>', services) };
  expect(planWith(input, text, edited)).toMatchObject({ objections });
});

describe.each(FORMAT_NAMES)("The reader of %s", (dialect: ConfigFormat) => {
  const { paths, samples, treeOf: place = (at, text) => treeOf({ [at]: text }) } = SAMPLES[dialect].reader;
  const [[path = ""], [text = ""]] = [paths, samples];
  const source = { file: "pointsman.yaml", line: 1, column: 1 };
  const read = (own: string): HostConfiguration => readFormat(place(path, own), { dialect, path, source });

  it("loses nothing of a damaged file, unless it has an issue or an unknown rule", async () => {
    const intact = read(text);
    const known = new Set(intact.issues.map(({ message }) => message));
    const listFacts = ({ steps, rules = [], dhcpRanges, dynamicLinks, k3s }: HostConfiguration) =>
      [...steps, ...rules, ...dhcpRanges, ...dynamicLinks, k3s].map(factsOf);
    await fc.assert(
      fc.property(damages, (damage) => {
        const found = read(damage(text));
        const isTold =
          found.issues.some(({ message }) => !known.has(message)) ||
          found.rules?.some((rule) => /-m unread|-j UNREAD/.test(rule.text));
        if (!isTold) expect(listFacts(found)).toEqual(expect.arrayContaining(listFacts(intact)));
      }),
      { numRuns: runs(200) },
    );
  });

  it("finds the same with any comment, masked or not, and keeps no secret", async () => {
    const plain = factsOf(CONFIG_FORMATS[dialect].read(place(path, text), path));
    await fc.assert(
      fc.property(remarks, (words) => {
        const found = read(text.replace("\n", () => `\n# ${words}\n`));
        expect(factsOf(found)).toBe(plain);
        expect(JSON.stringify(found.issues)).not.toContain(SECRET);
      }),
      { numRuns: runs(200) },
    );
  });
});

/** Without locations, and without what quotes the file. */
function factsOf(found: unknown): string {
  return JSON.stringify(found, (key, value) => {
    if (/^(?:line|column|message|otherSettings|opaque)$/.test(key)) return undefined;
    return typeof value === "bigint" ? `${value}` : value;
  });
}
