import type { Scans } from "#formats/pins/index.js";
import { grouped, hasNoLogin } from "#model/index.js";
import type { Caveat, LostUse, Pin } from "#plan/file/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findLinkUses, type LinkUse } from "./find-link-uses.js";
import { isOpenSocket } from "./judge-pins.js";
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
    const listed = listPins(uses, ends);
    const pins = {
      kind: "interface",
      ...LINK_ADVICE[adviceFor(uses[0])],
      places: listed.map(({ pin }) => pin),
    };
    return {
      kind: "pins",
      message: say.links(pins),
      pins,
      notCovered: "hard-coded interfaces",
      uses: listed.flatMap(({ pin, use }) => asLostUses(pin, () => effectOf(use, pin))),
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

/**
 * No packet meets a rule for an interface that is gone, although nft refuses to load some. A socket shows no client. In firewalld, a
 * profile can give the new interface its zone, which the objection `harmed-programs` judges.
 */
function effectOf({ named, lost }: LinkUse, pin: Pin): LostUse["effect"] {
  const isIdleRule = named.kind === "firewall" && lost.to === null && lost.becomes !== "recreated";
  return isIdleRule || isOpenSocket(pin) || pin.place.includes("/firewalld/zones/")
    ? "may-cut-off"
    : "cuts-off";
}

/** A setting that is identical on several hosts is listed once. */
function listPins(
  uses: readonly LinkUse[],
  { before, after }: NetworkEnds,
): readonly { pin: Pin; use: LinkUse }[] {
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
    const placed = where === "copy" ? placeInTarget(pin, { before, after }) : placePin(pin, before);
    return { pin: placed, use: all[0] };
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
