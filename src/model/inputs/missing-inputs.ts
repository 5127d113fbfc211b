import { type Issue, type NotRead, notRead, type Traffic } from "#model/index.js";

/** The kind of the objection to an input that was not read. */
export const NOT_READ = "not-read";

/** The issue for a host whose list of connections is missing or incomplete; null if it has all that a plan would look at. */
export function findUnlistedConnections(host: string, traffic: Traffic | undefined): Issue | null {
  const lacks = (why: string, hint: string): Issue =>
    notRead({ input: "connections", hosts: [host] }, null, why, hint);
  if (traffic === undefined)
    return lacks(`\`${host}\` did not list them`, "Check that it has `awk` and `/proc/net/tcp`.");
  const { overLimit, unread = 0 } = traffic.unlisted;
  if (unread > 0)
    return lacks(
      `\`${host}\` could not list the ${unread} that it tracks`,
      "Install `conntrack` there, and log in as root. Under the narrow sudo rule, reinstall the host program.",
    );
  if (overLimit === 0) return null;
  return lacks(
    `${overLimit} of those on \`${host}\` did not fit into the list`,
    "Look at them with `ss -tun` there.",
  );
}

/** One input that was not read. */
export interface NamedInput extends NotRead {
  /** What follows `not-read:` in its name: its kind, and its host or file. It stays the same from one snapshot to the next. */
  readonly subject: string;
  readonly issue: Issue;
}

/** The inputs that an issue is about, unless a better source was read. What belongs to hosts has one name for each. */
export function nameNotRead(issue: Issue): readonly NamedInput[] {
  const { notRead: what, source } = issue;
  if (what === undefined || what.isSuperseded) return [];
  const { input, hosts = [] } = what;
  if ((input === "connections" || input === "scan") && hosts.length > 0)
    return hosts.map((host) => ({ ...what, hosts: [host], subject: `${input}:${host}`, issue }));
  const place = source?.file.replace(/^\.\.\/\w+\/(?=hosts\/)/, "") ?? "snapshot";
  return [{ ...what, subject: `${input}:${place}`, issue }];
}

/** Whether an issue is about a firewall's file that could not be parsed, as opposed to a setting that is not modelled. */
export function isUnparsedFirewall({ code, isOfIpv6 }: Issue): boolean {
  return !isOfIpv6 && /^netfilter\/(?:unread|cut-off|saved-wrongly|missing-file)$/.test(code);
}
