import { isSameValue } from "../compare/same-value.js";
import type { NodeMove } from "../host.js";
import type { AddressHolder, EndpointSettings, SettingsStep } from "../host-setting.js";
import { parseServerUrl } from "../server-url.js";
import type { SettingKind, SettingPass } from "./kind.js";

type Step = SettingsStep<EndpointSettings>;

/** The endpoint of the control plane. A restart changes URL and names; the holder of a virtual address starts without one. */
export const ENDPOINT: SettingKind<EndpointSettings> = {
  flags: ["tls-san", "server"],
  difference: (ends, part) => findStops(ends).map((settings) => ({ settings, part })),
  activation: ({ from, to }) => (isSameValue({ ...from, holder: to.holder }, to) ? "manual" : "restart"),
  needsFiles: ({ from, to }) => !isSameValue({ ...from, holder: to.holder, earlySans: to.earlySans }, to),
  commands: () => [],
  passes,
  probe: ({ holder }) => (holder === null || holder.program === "other" ? {} : { vip: holder }),
};

/** A server that gets both new names and another URL restarts twice: the URL may lead to a server that lacks the names until then. */
function findStops({ from, to }: Step): readonly EndpointSettings[] {
  const held = { ...from, holder: to.holder };
  const names = from.server === to.server ? [] : addedSans({ from, to });
  const stops = [held, ...(names.length === 0 ? [] : [{ ...held, earlySans: names }]), to];
  return stops.filter((stop, index) => !isSameValue(stops[index - 1] ?? from, stop));
}

function passes(step: Step, role: "server" | "agent"): readonly SettingPass[] {
  const { from, to } = step;
  const isNamed = role === "server" && addedSans(step).length > 0;
  const isOther = from.server !== to.server || (!isNamed && String(from.tlsSans) !== String(to.tlsSans));
  return [
    ...(movedHolder(step) === null ? [] : (["address"] as const)),
    ...(isNamed ? (["names"] as const) : []),
    ...(isOther ? [role] : []),
  ];
}

/** The names that a server answers for after a step, and did not before. */
export function addedSans({ from, to }: SettingsStep): readonly string[] {
  if (from.kind !== "endpoint" || to.kind !== "endpoint") return [];
  const known = new Set([...from.tlsSans, ...from.earlySans]);
  return [...to.tlsSans, ...to.earlySans].filter((name) => !known.has(name));
}

/** The addresses in a member's URL before and after a step; null unless they differ. */
export function movedEndpoint({ from, to }: SettingsStep): NodeMove | null {
  const [oldIp = null, newIp = null] = [from, to].map((end) =>
    end.kind === "endpoint" ? parseServerUrl(end.server)?.ip : null,
  );
  return oldIp === null || newIp === null || oldIp === newIp ? null : { oldIp, newIp };
}

/** The holder that a step starts or stops, or null. */
export function movedHolder({ from, to }: SettingsStep): AddressHolder | null {
  if (from.kind !== "endpoint" || to.kind !== "endpoint") return null;
  return isSameValue({ ...to, holder: from.holder }, to) ? null : (to.holder ?? from.holder);
}
