import { isPlaceholder, type Operation } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";

/** The operation without the model's placeholder MAC addresses, if they can be omitted: the kernel assigns one to a new link. */
export function withoutPlaceholders(operation: Operation): Operation {
  if (operation.kind !== "link-add" || !isPlaceholder(operation.link.mac)) return operation;
  return { ...operation, link: { ...operation.link, mac: null } };
}

/** Tells the operator which value to look up, and where, before an operation can run; null if everything is known. */
export function findUnknownValue(operation: Operation): string | null {
  switch (operation.kind) {
    case "ipv6":
      return findUnknownValue(operation.operation);
    case "neighbour-replace": {
      const { ip, mac } = operation.neighbour;
      return isPlaceholder(mac) ? ask(`that has ${formatIp(ip)}`, "ip -br link") : null;
    }
    case "link-mac":
      return isPlaceholder(operation.mac) ? ask("itself", `ip link show dev ${operation.link}`) : null;
    case "fdb-append":
    case "fdb-delete": {
      const { mac, remote } = operation.entry;
      const owner = remote === null ? `behind ${operation.entry.link}` : `that has ${formatIp(remote)}`;
      return isPlaceholder(mac) ? ask(owner, "ip -br link") : null;
    }
    default:
      return null;
  }
}

function ask(host: string, command: string): string {
  return `find the MAC address of the host ${host} (${command}), and add it to \`macs\` in the fleet file`;
}
