import { err, MAIN_TABLE, ok } from "#model/index.js";
import { type CommandReading, withState } from "./command-context.js";
import type { IfupdownDraft } from "./draft.js";

/**
 * A command that deletes a default route which no line has made means that of a lease, as Vagrant's `route del default dev $IFACE`
 * does. It is then no step: the lease is left without its default route. Every other reading stays as it is.
 */
export function dropLeasedDefault(draft: IfupdownDraft, read: CommandReading): CommandReading {
  const [first] = read.ok ? read.value : [];
  if (first?.kind !== "route-delete") return read;
  const { destination, table, link, gateway, metric } = first.route;
  if (destination.length > 0 || table !== MAIN_TABLE) return read;
  const fits = (name: string | null): boolean => link === null || link === name;
  const [lease, other] = draft.dynamicLinks.filter(
    (each) => each.protocol === "dhcp" && each.hasNoDefault !== true && fits(each.link),
  );
  if (lease === undefined) return read;
  return withState(draft, ({ routes }) => {
    const defaults = routes.filter((route) => route.table === table && route.destination.length === 0);
    if (defaults.some((route) => fits(route.link) && (gateway === null || gateway === route.gateway)))
      return read;
    if (other !== undefined || gateway !== null || (metric ?? 0) !== 0)
      return err("only the leases can tell which default route it deletes");
    draft.dynamicLinks[draft.dynamicLinks.indexOf(lease)] = { ...lease, hasNoDefault: true };
    return ok([]);
  });
}
