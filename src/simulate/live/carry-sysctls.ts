import {
  changeViews,
  familyOfHost,
  type Host,
  type HostConfiguration,
  type HostId,
  isUnread,
  operationIn,
  sysctlValue,
  tryOperation,
} from "#model/index.js";
import type { Family } from "#model/ip/index.js";

type Configurations = ReadonlyMap<HostId, HostConfiguration>;

/** Sets the sysctls that the new files newly state. Two cold boots do not differ in one that only undoes what a package or person has set. */
export function carrySysctls(
  hosts: ReadonlyMap<HostId, Host>,
  before: Configurations,
  after: Configurations,
): ReadonlyMap<HostId, Host> {
  return new Map(
    [...hosts].map(([id, host]) => [
      id,
      isUnread(host)
        ? host
        : changeViews(host, (view) => setNewlyStated(view, before.get(id), after.get(id))),
    ]),
  );
}

function setNewlyStated(
  view: Host,
  before: HostConfiguration | undefined,
  after: HostConfiguration | undefined,
): Host {
  const old = statedIn(before, familyOfHost(view));
  return [...statedIn(after, familyOfHost(view))]
    .filter(
      ([key, { value, file }]) =>
        (old.get(key)?.value !== value || old.get(key)?.file !== file) && sysctlValue(view, key) !== value,
    )
    .reduce((state, [key, { value }]) => tryOperation(state, { kind: "sysctl", key, value }), view);
}

function statedIn(configuration: HostConfiguration | undefined, family: Family) {
  return new Map(
    configuration?.steps.flatMap(({ operation, unit, source: { file } }) => {
      const own = unit.includes("sysctl") ? operationIn(operation, family) : null;
      return own?.kind === "sysctl" ? [[own.key, { value: own.value, file }] as const] : [];
    }),
  );
}
