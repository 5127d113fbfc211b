import type { Learnt } from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import type { HarmedClient } from "#plan/safety/index.js";

const MAX_LINES = 3;
const MAX_NAMES = 12;

/**
 * A closed connection fails the gate. So does a way in of which the model cannot tell, because no login tests it. The clients of `ahead`,
 * which later phases would cut off, only join a failure.
 */
export function describeClients(harmed: readonly HarmedClient[], ahead: readonly HarmedClient[]): Learnt {
  const failed = harmed.filter(({ isClosed, wayIn }) => isClosed || wayIn !== undefined);
  const unsure = harmed.filter((each) => !failed.includes(each));
  const warnings = describeAll(unsure).map((line) => `${line}.`);
  if (failed.length === 0) return { faults: [], warnings };
  const names = [...new Set([...failed, ...ahead].map(({ name }) => name))];
  const options = names.slice(0, MAX_NAMES).map((name) => `--accept ${name}`);
  const more = names.length > MAX_NAMES ? ` (${names.length - MAX_NAMES} more will follow)` : "";
  const later = ahead.length > 0 ? `. The same would happen to ${fewQuoted(distinct(ahead, "host"))}` : "";
  const advice = `Let these clients in, or if they may be cut off, pass \`${options.join(" ")}\`${more}`;
  return { faults: [`${describeAll(failed).join("; ")}${later}. ${advice}`], warnings };
}

/** One clause for each host and cause, with logins first. */
function describeAll(clients: readonly HarmedClient[]): readonly string[] {
  const loginsFirst = clients.toSorted((a, b) => Number(!a.wayIn) - Number(!b.wayIn));
  const groups = grouped(loginsFirst, ({ host, wayIn, port, why }) =>
    JSON.stringify([host, wayIn !== undefined, port, why]),
  );
  const lines = groups.slice(0, MAX_LINES).map((same) => {
    const [{ host, wayIn, port, isClosed, why }] = same;
    const deed = wayIn
      ? `log in to \`${host}\` by SSH`
      : `connect to ${port.protocol === "udp" ? "UDP " : ""}port ${port.number} of \`${host}\``;
    const who = fewQuoted(distinct(same, "client"));
    return isClosed
      ? `${who} can no longer ${deed}: ${why}`
      : `${who} may no longer be able to ${deed}: ${why}`;
  });
  const rest = groups.slice(MAX_LINES).map(([{ host, port }]) => `port ${port.number} of \`${host}\``);
  return rest.length === 0
    ? lines
    : [...lines, `the same goes for the clients of ${few([...new Set(rest)])}`];
}

function distinct(clients: readonly HarmedClient[], key: "host" | "client"): readonly string[] {
  return [...new Set(clients.map((each) => each[key]))];
}
