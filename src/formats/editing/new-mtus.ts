import { type HostConfiguration, type LinkName, VXLAN_BYTES } from "#model/index.js";
import { mtusOf, writtenSteps } from "./configuration-facts.js";
import type { Edit } from "./edit.js";
import { mtuSteps } from "./facts.js";

/** The MTUs that edits give. A stacked link inherits the new MTU unless it has its own, also through a bridge that follows its port. */
export function newMtus(after: HostConfiguration, edits: readonly Edit[]): ReadonlyMap<LinkName, number> {
  const asked = new Map(edits.flatMap(({ subject, link, to }) => (subject === "mtu" ? [[link, to]] : [])));
  const ofPorts = new Map(
    after.steps.flatMap(({ operation: step }) =>
      step.kind === "link-master" && asked.has(step.link) ? [[step.master, asked.get(step.link)]] : [],
    ),
  );
  for (const { operation } of after.steps) {
    if (operation.kind !== "link-add") continue;
    const { name, type, mtu } = operation.link;
    const below =
      "lower" in type && type.lower !== null ? (asked.get(type.lower) ?? ofPorts.get(type.lower)) : undefined;
    const follows = mtu === below || (type.kind === "vxlan" && mtu + VXLAN_BYTES === below);
    if (follows && !asked.has(name) && mtuSteps(after, name).length === 0) asked.set(name, mtu);
  }
  return new Map([...portMtus(after, asked), ...asked]);
}

/** Debian's ifupdown gives a bridge's MTU to its ports. */
function portMtus(
  after: HostConfiguration,
  asked: ReadonlyMap<LinkName, number>,
): readonly (readonly [LinkName, number])[] {
  const masters = new Map(
    after.steps.flatMap(({ operation }) =>
      operation.kind === "link-master" ? [[operation.link, operation.master]] : [],
    ),
  );
  return [...mtusOf(writtenSteps(after))].filter(([port, mtu]) => {
    const master = masters.get(port);
    return master && asked.get(master) === mtu;
  });
}
