import { type Host, hostId, type Snapshot } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { FoundGap, GuardedGap, GuardedStep } from "#plan/file/index.js";
import type { PlannedSteps } from "./planned-steps.js";

/** Duplicate address detection takes up to two seconds with the kernel's defaults. */
const PAUSE_SECONDS = 2;

/** Wi-Fi, modems and VPNs, whose connections would end with NetworkManager. */
const ENDS_WITH_DAEMON = /^(?:wl|ww|ppp|tun|bnep)/;

/** A proved step restarts NetworkManager to keep IPv6 up. Beside a connection that would not survive that, it reapplies the profile. */
export function findProfileGaps({ before, phases, files }: PlannedSteps): readonly FoundGap[] {
  const hosts = new Set(files.flatMap(({ host, dialect }) => (dialect === "networkmanager" ? host : [])));
  return [...hosts].flatMap((id) => {
    const host = before.hosts.get(hostId(id));
    const phase = phases.findLastIndex(({ steps }) => steps.some((step) => step.host === id)) + 1;
    if (phase === 0 || !host?.links.some(({ name, isUp }) => isUp && ENDS_WITH_DAEMON.test(name))) return [];
    return pauseIpv6(host).map((gap) => ({ ...gap, phase }));
  });
}

/** A guarded step always reapplies it. */
export function findGuardedProfileGaps(step: GuardedStep, before: Snapshot): readonly GuardedGap[] {
  const host = before.hosts.get(hostId(step.host));
  const reapplies = step.files.some(({ at }) => at.startsWith("/etc/NetworkManager/system-connections/"));
  return host !== undefined && reapplies ? pauseIpv6(host) : [];
}

/** To reapply a profile, NetworkManager turns IPv6 off and on (nm-device.c, _dev_addrgenmode6_set). */
function pauseIpv6({ id, ipv6 }: Host): readonly Omit<FoundGap, "phase">[] {
  const addresses = (ipv6?.addresses ?? []).flatMap(({ ip, scope }) =>
    scope === "global" ? formatIp(ip) : [],
  );
  if (addresses.length === 0) return [];
  const message = `IPv6 on \`${id}\` stops for about ${PAUSE_SECONDS} s while NetworkManager reapplies a profile, and again in a rollback.`;
  return [
    {
      kind: "interruption",
      cause: "profile-reapplied",
      hosts: [id],
      addresses,
      seconds: PAUSE_SECONDS,
      message,
    },
  ];
}
