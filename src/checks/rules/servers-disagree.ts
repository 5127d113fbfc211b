import { type Cluster, type HostId, type Issue, type K3sConfiguration, sourceOfFlag } from "#model/index.js";
import { type ClusterView, clustersOf } from "../facts/cluster-view.js";
import { SHARED_FLAGS, type SharedFlag } from "../facts/shared-flags.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * Live state is ignored, because it differs while a plan runs.
 *
 * @check Servers have different values for a cluster-wide flag. A new server then fails to join, and an existing one
 * passes its own value to agents.
 *
 * The check compares `flannel-backend`, `cluster-cidr`, `service-cidr`, `cluster-dns`, `cluster-domain`,
 * `egress-selector-mode`, `disable-cloud-controller`, `disable-network-policy`, `flannel-external-ip`,
 * `flannel-ipv6-masq` and `disable: servicelb`. It reads config files only. A server whose files omit a flag is taken
 * to use the k3s default. But if the other server's value matches the fleet file, the finding is only a warning,
 * because the omitted flag may be on a command line that was not read.
 *
 * **Fix:** Set the same value on every server in one change. If the k3s unit sets it, add the unit to the fleet file.
 */
export const serversDisagree = defineRule({
  name: "servers-disagree",
  title: "Servers disagree on a cluster-wide flag",
  explanation:
    "Each server uses its own flags or the defaults. A new server with different values fails with `critical configuration value mismatch`. An existing member starts anyway, and passes its values to its agents.",
  check: (input) =>
    clustersOf(input).flatMap((cluster) => SHARED_FLAGS.flatMap((flag) => checkFlag(input, cluster, flag))),
});

/** One server's value for one flag. */
interface Held {
  readonly host: HostId;
  readonly k3s: K3sConfiguration;
  readonly value: string;
  readonly isSet: boolean;
}

function checkFlag(input: CheckInput, cluster: ClusterView, flag: SharedFlag): readonly Found[] {
  const all = cluster.members.flatMap(({ host, isServer, k3s }) =>
    isServer === true && k3s !== null ? readHeld(input, { host: host.id, k3s }, flag) : [],
  );
  if (!all.some(({ isSet }) => isSet)) return [];
  const countOf = ({ value }: Held): number => all.filter((other) => other.value === value).length;
  const usual = all.reduce((best, held) => (countOf(held) > countOf(best) ? held : best));
  const stated = input.fleet?.clusters.find(({ name }) => name === cluster.name);
  return all
    .filter(({ value }) => value !== usual.value)
    .map((held) => ({
      severity: mayAgree([held, usual], flag, stated) ? "warning" : "error",
      subject: `${flag.name}=${held.value}`,
      parts: [`${held.host} ${flag.name} ${held.value} ${usual.value}`],
      message: `The servers in cluster \`${cluster.name}\` disagree on \`${flag.name}\`: ${describe(held)}, ${describe(usual)}.`,
      host: held.host,
      source: sourceOfFlag(held.k3s, flag.name),
      evidence: fewLines(all.map(describe)),
      wayOut: `Set \`${flag.name}\` to the same value on every server, in one change. If it is set in another file, such as the systemd unit, add that file to the fleet file.`,
    }));
}

/** Returns nothing if the flag may be in a part that was not understood. */
function readHeld(input: CheckInput, server: Pick<Held, "host" | "k3s">, flag: SharedFlag): readonly Held[] {
  const { host, k3s } = server;
  const value = flag.read(k3s);
  const isRead = value !== null && k3s.flagSources?.[flag.name] !== undefined;
  if (!isRead && k3s.unread?.some((each) => each.flag === null || each.flag === "config")) return [];
  if (!isRead && input.configurations.get(host)?.issues.some((issue) => hidesFlags(issue, k3s))) return [];
  return [{ ...server, value: value ?? flag.byDefault(k3s), isSet: value !== null }];
}

function hidesFlags({ code, severity, source, about = [] }: Issue, k3s: K3sConfiguration): boolean {
  if (severity === "warning" || code === "k3s/unmodelled-flag") return false;
  const isOfFile = severity === "error" && source?.file === k3s.source.file;
  return isOfFile || code.startsWith("k3s/") || about.some((option) => option.includes("services.k3s"));
}

/** If a server's files omit the flag, the fleet file's value applies: the flag may be on its command line. */
function mayAgree(pair: readonly Held[], flag: SharedFlag, cluster: Cluster | undefined): boolean {
  const stated = cluster === undefined ? undefined : flag.stated?.(cluster);
  return stated !== undefined && pair.every(({ isSet, value }) => !isSet || value === stated);
}

function describe({ host, value, isSet }: Held): string {
  return `\`${host}\` has \`${value}\`${isSet ? "" : " by default"}`;
}
