import { type FileStatement, FOLLOWED_SYSCTLS } from "#formats/reading/index.js";
import { settingOperation } from "#formats/sysctl/index.js";
import {
  bareOperation,
  type HostId,
  isIpv6Read,
  isSameValue,
  type Operation,
  type Source,
  sysctlValue,
  viewOf,
} from "#model/index.js";
import { IPV6 } from "#model/ip/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { ChangedReading } from "./changed-readings.js";

interface StatedSysctl {
  readonly key: string;
  readonly value: number;
  readonly source: Source;
}

/** The sysctls that a host's files set, in boot order. `conf.all.forwarding` goes by its other name, `ip_forward`. */
export function listStatedSysctls({ configurations }: Network, host: HostId): readonly StatedSysctl[] {
  return (configurations.get(host)?.steps ?? []).flatMap(({ operation, source, habitOf }) => {
    if (operation.kind !== "sysctl" || habitOf !== undefined) return [];
    const { key, value } = operation;
    return { key: key === "conf.all.forwarding" ? "ip_forward" : key, value, source };
  });
}

/**
 * Whether a statement of the target sets a value that its host does not end up with, as when k3s overrides it or the interface is missing.
 * The proof does not cover that value, and the next reload may set it.
 */
export function buildOverrideTest(
  readers: readonly ChangedReading[],
  after: Network,
): (statement: FileStatement) => boolean {
  const isLost = (id: HostId, operation: Operation | null): boolean => {
    const [host, set] = [after.snapshot.hosts.get(id), operation && bareOperation(operation)];
    if (host === undefined || set?.kind !== "sysctl" || (set !== operation && !isIpv6Read(host)))
      return false;
    return sysctlValue(set === operation ? host : viewOf(host, IPV6), set.key) !== set.value;
  };
  const hosts = readers.map(({ host }) => host.id);
  if (readers[0]?.dialect === "sysctl")
    return ({ key, value }) => hosts.some((id) => isLost(id, settingOperation(key, value)));
  const lost = hosts.flatMap((id) =>
    (after.configurations.get(id)?.steps ?? []).filter(
      ({ operation, habitOf }) => !habitOf && isLost(id, operation),
    ),
  );
  return ({ source: { file, line } }) =>
    lost.some(({ source }) => source.file === file && source.line === line);
}

/** The hosts whose boot steps differ in a sysctl that the simulator does not follow. Neither its effect nor its current value is known. */
export function findTunedHosts({ before, after }: NetworkEnds): readonly HostId[] {
  const tuningOf = (network: Network, host: HostId): readonly string[] =>
    listStatedSysctls(network, host).flatMap(({ key, value }) =>
      FOLLOWED_SYSCTLS.test(key) ? [] : `${key}=${value}`,
    );
  return [...after.configurations.keys()].filter(
    (host) => !isSameValue(tuningOf(before, host), tuningOf(after, host)),
  );
}
