import type { CommandError } from "#formats/commands/index.js";
import {
  type BootResult,
  bootHost,
  emptyConfiguration,
  err,
  type Host,
  hostId,
  type LinkName,
  type Operation,
  ok,
  type Result,
  type Route,
} from "#model/index.js";
import { formatPrefix, samePrefix } from "#model/ip/index.js";
import type { IfupdownDraft } from "./draft.js";

/** A command's effect on the kernel, or a sentence fragment saying why it is unknown. */
export type CommandReading = Result<readonly Operation[], CommandError>;

/** Each inspection replays the boot steps; this limits inspections times steps. */
const MAX_WORK = 100_000;

/** Reads a command whose effect depends on what the steps so far have left in the kernel. */
export function withState(draft: IfupdownDraft, read: (host: Host) => CommandReading): CommandReading {
  const booted = bootSoFar(draft);
  return booted === null ? err("too many commands depend on earlier ones") : read(booted.host);
}

/** Whether the kernel rejects any step from the same line as the last step. */
export function isLastRefused(draft: IfupdownDraft): boolean {
  const last = draft.steps.at(-1)?.source;
  const issues = bootSoFar(draft)?.issues ?? [];
  return issues.some(({ code, source }) => source === last && code.startsWith("boot/refused"));
}

function bootSoFar(draft: IfupdownDraft): BootResult | null {
  draft.stepsBooted += draft.steps.length + 100;
  if (draft.stepsBooted > MAX_WORK) return null;
  const configuration = { ...emptyConfiguration(), steps: draft.steps };
  return bootHost({ id: hostId("host"), configuration, hardware: [], sysctls: new Map() });
}

/** The routes of the same table, destination and metric. */
export function competitorsOf(host: Host, { table, destination, metric }: Route): readonly Route[] {
  return host.routes.filter(
    (other) => other.table === table && other.metric === metric && samePrefix(other.destination, destination),
  );
}

/**
 * Inserts a route before competing routes, as route(8) and `ip route prepend` do (net/ipv4/fib_trie.c, fib_table_insert without
 * NLM_F_EXCL). No operation does that, so the route is appended and each of the others is then moved after it.
 */
export function prependRoute(draft: IfupdownDraft, route: Route): CommandReading {
  if (!draft.destinations.has(formatPrefix(route.destination))) return ok([{ kind: "route-add", route }]);
  return withState(draft, (host) => {
    const moves = competitorsOf(host, route).flatMap((competitor): readonly Operation[] => [
      deleteRoute(competitor),
      { kind: "route-append", route: competitor },
    ]);
    return ok([{ kind: moves.length === 0 ? "route-add" : "route-append", route }, ...moves]);
  });
}

/** The operation that deletes exactly this route. */
export function deleteRoute({ table, destination, type, gateway, link, metric, scope }: Route): Operation {
  return { kind: "route-delete", route: { table, destination, type, gateway, link, metric, scope } };
}

/** The operations that delete a link's addresses, in order. */
export function deleteAddresses(host: Host, link: LinkName): readonly Operation[] {
  return host.addresses
    .filter((address) => address.link === link && address.origin === undefined)
    .map(({ ip, length }) => ({ kind: "address-delete", link, ip, length }));
}
