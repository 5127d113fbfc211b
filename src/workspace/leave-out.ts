import {
  err,
  type Failure,
  type Fleet,
  failure,
  type HostId,
  hasNoLogin,
  ok,
  type Result,
} from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type OpenedChange, setHostsAside } from "#simulate/boot/index.js";

/** The same change of files, for all hosts but the named ones. */
export function leaveOut(files: OpenedChange, names: readonly string[] = []): Result<OpenedChange, Failure> {
  const hosts = findLeftOut(files.before.fleet, names);
  return hosts.ok ? ok(setHostsAside(files, hosts.value, { isLeftOut: true })) : hosts;
}

/** The hosts with these names, in the order of the fleet file. A name that cannot be left out is a failure. */
export function findLeftOut(
  fleet: Fleet | null,
  names: readonly string[],
): Result<readonly HostId[], Failure> {
  const hosts = fleet?.hosts ?? [];
  for (const name of names) {
    const refuse = (why: string, hint: string) =>
      err(failure("usage", `Cannot leave out \`${name}\`: ${why}.`, { hint }));
    const host = hosts.find(({ id }) => id === name);
    if (host === undefined)
      return refuse("the fleet file has no such host", `It has ${fewQuoted(hosts.map(({ id }) => id))}.`);
    if (hasNoLogin(host))
      return refuse("it has no login, so its steps are manual", "Take it out of the change itself.");
  }
  return ok(hosts.flatMap(({ id }) => (names.includes(id) ? id : [])));
}
