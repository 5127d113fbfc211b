import {
  asCreated,
  attributeOf,
  canSet,
  inKernelOrder,
  type Link,
  type LinkType,
  type Operation,
  scopeOf,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { attributeWords } from "./link-attributes.js";
import type { Words } from "./render-words.js";

/** What follows `ip link add`. An Ethernet link is made as one end of a veth pair: no command adds a physical port. */
export function linkAddWords(link: Link): Words {
  return [
    ...(link.type.kind === "vlan" ? ["link", link.type.lower] : []),
    "name",
    link.name,
    // The model gives a bridge or bond without ports the zero address, which the kernel rejects.
    ...(link.mac === null || link.mac === "00:00:00:00:00:00" ? [] : ["address", link.mac]),
    "mtu",
    link.mtu,
    ...(link.master === null ? [] : ["master", link.master]),
    "type",
    ...typeWords(link.type),
    ...optionWords(link),
  ];
}

/** An operation that states no `miimon` leaves it to the kernel, as its command always has. */
function optionWords(link: Link): Words {
  const created = asCreated(link);
  return Object.entries(link.attributes ?? {})
    .sort(inKernelOrder)
    .flatMap(([attribute]) => {
      const value = attributeOf(created, attribute);
      const isSet = created.attributes?.[attribute] !== undefined || attribute === "bond.miimon";
      return isSet && canSet(attribute, value) ? attributeWords(link.name, attribute, value) : [];
    });
}

/** What follows `ip link set dev LINK` to change one attribute. */
export function linkSetWords({ link, attribute, value }: Extract<Operation, { kind: "link-set" }>): Words {
  const scope = scopeOf(attribute);
  return [...(scope === "link" ? [] : ["type", scope]), ...attributeWords(link, attribute, value)];
}

function typeWords(type: LinkType): Words {
  switch (type.kind) {
    case "loopback":
    case "dummy":
      return ["dummy"];
    case "ethernet":
      return ["veth"];
    case "bridge":
      return type.isVlanAware ? ["bridge", "vlan_filtering", 1] : ["bridge"];
    case "vlan":
      return ["vlan", "id", type.id];
    case "bond":
      return ["bond", "mode", type.mode];
    case "vxlan":
      return [
        "vxlan",
        "id",
        type.id,
        ...(type.local === null ? [] : ["local", formatIp(type.local)]),
        ...(type.lower === null ? [] : ["dev", type.lower]),
        "dstport",
        type.port,
        type.isLearning ? "learning" : "nolearning",
      ];
    case "vrf":
      return ["vrf", "table", type.table];
    case "other":
      return [type.name];
  }
}
