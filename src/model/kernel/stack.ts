import type { StackOperation } from "../operation.js";
import { addAddress, deleteAddress } from "./addresses.js";
import type { Draft } from "./draft.js";
import { deleteRoute, insertRoute } from "./fib-table.js";
import { addAddress6, awaitAddress6, changeAddress6, deleteAddress6 } from "./ipv6-addresses.js";
import { writeSysctl6 } from "./ipv6-links.js";
import { deleteRoute6, insertRoute6 } from "./ipv6-routes.js";
import { refuse } from "./messages.js";
import { deleteNeighbour, flushNeighbours, replaceNeighbour } from "./neighbours.js";
import type { Refusal } from "./refusal.js";
import { addRule, deleteRule } from "./rules.js";
import { writeSysctl } from "./sysctls.js";

/** The commands for which the kernel has separate code in each family. */
export const NET_IPV6 = {
  addAddress: addAddress6,
  deleteAddress: deleteAddress6,
  changeAddress: changeAddress6,
  awaitAddress: awaitAddress6,
  insertRoute: insertRoute6,
  deleteRoute: deleteRoute6,
  writeSysctl: writeSysctl6,
};

/** The same for IPv4. */
export const NET_IPV4: typeof NET_IPV6 = {
  addAddress,
  deleteAddress,
  changeAddress: refuse.onlyForIpv6,
  awaitAddress: refuse.onlyForIpv6,
  insertRoute,
  deleteRoute,
  writeSysctl,
};

/** Changes the draft of one family by one operation, or gives the kernel's refusal. */
export function changeStack(draft: Draft, operation: StackOperation, net: typeof NET_IPV6): Refusal | null {
  switch (operation.kind) {
    case "address-add":
      return net.addAddress(draft, operation.address);
    case "address-delete":
      return net.deleteAddress(draft, operation);
    case "address-change":
      return net.changeAddress(draft, operation.address);
    case "address-wait":
      return net.awaitAddress(draft, operation);
    case "route-add":
      return net.insertRoute(draft, operation.route, "add");
    case "route-append":
      return net.insertRoute(draft, operation.route, "append");
    case "route-replace":
      return net.insertRoute(draft, operation.route, "replace");
    case "route-delete":
      return net.deleteRoute(draft, operation.route);
    case "rule-add":
      return addRule(draft, operation.rule);
    case "rule-delete":
      return deleteRule(draft, operation.rule);
    case "neighbour-replace":
      return replaceNeighbour(draft, operation.neighbour);
    case "neighbour-delete":
      return deleteNeighbour(draft, operation);
    case "neighbour-flush":
      return flushNeighbours(draft, operation.link);
    case "route-cache-flush":
      // Next-hop exceptions are in no snapshot: `dataplane` determines what they may contain.
      return null;
    case "sysctl":
      return net.writeSysctl(draft, operation.key, operation.value);
  }
}
