import { matchesGlob } from "#formats/reading/index.js";
import type { Issue } from "#model/index.js";
import type { Candidate } from "./candidate.js";
import type { LinkDocument } from "./document.js";
import { fits } from "./fit.js";
import { say } from "./messages.js";

/** The inputs to udev's matching. */
export interface LinkNaming {
  readonly links: readonly LinkDocument[];
  readonly placed: ReadonlySet<string>;
  /** The ports of the fleet file, by the names that they have after a boot. */
  readonly ports: ReadonlySet<string>;
  /** The names that `.network` files, or something else, spell out. */
  readonly configured: ReadonlySet<string>;
  readonly issues: Issue[];
}

/** The `.link` file that udev applies to a link: the first that matches; systemd.link(5). Reports an issue if that cannot be determined. */
export function linkFileOf(link: Candidate, naming: LinkNaming): LinkDocument | null {
  const renaming = naming.links.find(({ name }) => name?.value === link.name);
  if (renaming !== undefined && link.origin !== "netdev") return renaming;
  for (const file of naming.links) {
    const answer = answerFor(file, link, naming);
    if (answer === false) continue;
    reportDoubt(file, link, answer, naming);
    if (answer) return file;
  }
  return null;
}

function answerFor(
  file: LinkDocument,
  link: Candidate,
  { placed, ports, configured }: LinkNaming,
): boolean | null {
  // A name can belong to only one link.
  if (file.name !== null && (ports.has(file.name.value) || link.origin !== "port")) return false;
  const answer = fitsOriginal(file, link, placed);
  const keepsName = file.name !== null && configured.has(link.name);
  return answer === null && (link.origin !== "port" || keepsName) ? false : answer;
}

/** A port with a predictable name had the kernel name `ethN`, but N is unknown. */
export function fitsOriginal(
  { match }: LinkDocument,
  link: Candidate,
  placed: ReadonlySet<string>,
): boolean | null {
  const asNamed = fits(match, link, placed);
  if (asNamed !== false || !/^en[a-z]/.test(link.name)) return asNamed;
  const originals = Array.from({ length: 10 }, (_, index) => `eth${index}`);
  if (!match.names.some(({ value }) => originals.some((name) => matchesGlob(value, name)))) return false;
  const answers = new Set(originals.map((name) => fits(match, { ...link, name }, placed)));
  return answers.size === 1 && !answers.has(null) ? answers.has(true) : null;
}

function reportDoubt(file: LinkDocument, link: Candidate, answer: true | null, { issues }: LinkNaming): void {
  if (file.name !== null && !file.hasNamePolicy) {
    const doubt = answer === null ? say.linkFile : say.renamedPort;
    issues.push(doubt(file.name.source, link.name, file.name.value));
  } else if (answer === null && file.mac !== null) {
    issues.push(say.linkFile(file.mac.source, link.name, file.mac.value));
  } else if (answer === null && file.mtu !== null) {
    const issue = say.linkFile(file.mtu.source, link.name, String(file.mtu.value));
    issues.push({ ...issue, concerns: "sizes" });
  }
}
