import type { Scans } from "#formats/pins/index.js";
import { grouped, hasNoLogin } from "#model/index.js";
import type { Caveat, Pin } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findLinkUses, type LinkUse } from "./find-link-uses.js";
import { findLosses } from "./losses.js";
import { findLostLinks, type LostLink } from "./lost-links.js";
import { LINK_ADVICE, say } from "./messages.js";
import { asLostUses, placeInTarget, placePin } from "./stale-pins.js";

/** Names the settings that use an interface which the change takes away. `openScans` is called only if there is such an interface. */
export function findLinkCaveats(
  ends: OpenedChange,
  openScans: (network: Network) => Scans,
): readonly Caveat[] {
  const devices = new Set(ends.before.fleet?.hosts.filter(hasNoLogin).map(({ id }) => id));
  const links = findLostLinks(ends).filter(({ host }) => !devices.has(host));
  if (links.length === 0) return [];
  const scans = openScans(ends.before);
  const caveats = grouped(findLinkUses(ends, links, scans), adviceFor).map((uses): Caveat => {
    const pins = { kind: "interface", ...LINK_ADVICE[adviceFor(uses[0])], places: listPins(uses, ends) };
    return {
      kind: "pins",
      message: say.links(pins),
      pins,
      notCovered: "hard-coded interfaces",
      uses: pins.places.flatMap(asLostUses),
    };
  });
  return [
    ...caveats,
    ...nameUnscanned(ends, links, scans).map((message) => ({ kind: "pins", message }) as const),
  ];
}

function adviceFor({ named, lost }: LinkUse): keyof typeof LINK_ADVICE {
  if (lost.to === null) return lost.becomes === "recreated" ? "recreated" : "removed";
  if (named.kind === "metallb" && named.key === "interfaces") return "announced";
  return named.kind === "firewall" ? "rules" : "moved";
}

/** A setting that is identical on several hosts is listed once. */
function listPins(uses: readonly LinkUse[], { before, after }: NetworkEnds): Pin[] {
  const same = grouped(
    uses,
    ({ place, named, lost }) => `${place} ${named.line} ${named.key} ${lost.link} ${lost.to}`,
  );
  return same.map((all) => {
    const [{ place, named, lost, where }] = all;
    const { line, key } = named;
    const pin = {
      hosts: where === "host" ? [...new Set(all.map((use) => use.lost.host))] : [],
      place,
      ...(line !== undefined && { line }),
      ...(key !== undefined && { key }),
      names: [{ old: lost.link, ...(lost.to !== null && { new: lost.to }) }],
    };
    return where === "copy" ? placeInTarget(pin, { before, after }) : placePin(pin, before);
  });
}

function nameUnscanned(
  { before, after }: NetworkEnds,
  links: readonly LostLink[],
  { hosts }: Scans,
): readonly string[] {
  const moving = [...new Set(links.flatMap(({ host, to }) => (to === null ? [] : host)))];
  // The caveats about old addresses already say which scans are missing or incomplete.
  const isSaid = findLosses(before, after).moves.size > 0;
  const missed = moving.filter((host) => {
    const scan = hosts.get(host);
    return scan?.lacksLinks === true || (!isSaid && scan?.unread.length !== 0);
  });
  return missed.length === 0 ? [] : [say.linksNotScanned(missed)];
}
