import type { K3sConfiguration } from "../k3s-configuration.js";

/** An external database replaces etcd, and a server with `disable-etcd` uses the others' etcd; k3s, pkg/cli/server/server.go. */
export function runsEtcd(
  own: K3sConfiguration | null,
  servers: readonly (K3sConfiguration | null)[],
): boolean {
  const isExternal = servers.some((k3s) => k3sSettingOf(k3s, "datastore-endpoint") !== undefined);
  return !isExternal && !TRUE.test(k3sSettingOf(own, "disable-etcd") ?? "false");
}

/** A flag without a value, and the values that Go's strconv.ParseBool accepts as true. */
const TRUE = /^(?:|1|t|true)$/i;

/** The last value of a flag that has no field of its own. */
export function k3sSettingOf(k3s: K3sConfiguration | null, flag: string): string | undefined {
  return k3s?.otherSettings?.findLast(({ key }) => key === flag)?.value;
}
