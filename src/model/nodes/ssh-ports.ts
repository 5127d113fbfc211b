import type { FleetHost } from "../fleet.js";
import type { HostId } from "../identifiers.js";

/** The SSH ports that the fleet file states, by host. */
export type SshPorts = ReadonlyMap<HostId, number>;

/** Only a URI has a port: ssh(1) takes `ssh://[user@]hostname[:port]`, and reads `host:2222` as a name. */
const URI_PORT = /^ssh:\/\/(?:.*@)?(?:\[[^\]]*\]|[^:/]*):(\d{1,5})\/?$/;

/** Reads the ports from the hosts' destinations. A `Port` in the configuration of ssh is not known here. */
export function findSshPorts(hosts: readonly Pick<FleetHost, "id" | "ssh">[]): SshPorts {
  return new Map(
    hosts.flatMap(({ id, ssh }) => {
      const port = URI_PORT.exec(ssh ?? "")?.[1];
      return port === undefined ? [] : [[id, Number(port)] as const];
    }),
  );
}

/** How ssh(1) is given a destination. OpenSSH 9.2 rejects a URI with an IPv6 address, so its port becomes an option. */
export function sshTarget(destination: string): {
  readonly options: readonly string[];
  readonly name: string;
} {
  const [, user = "", address, port] =
    /^ssh:\/\/((?!-).*@)?\[(?!-)([^\]]+)\](?::(\d+))?\/?$/.exec(destination) ?? [];
  return { options: port ? ["-p", port] : [], name: address ? user + address : destination };
}
