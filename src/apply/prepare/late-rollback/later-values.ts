import { attributeOf, type Host, isCniLink, linkOf, type Operation, wordOf } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, nameOf } from "../preflight/checks/finding.js";
import type { HostRollback } from "./predict-rollback.js";

/** Something that has one value at a time. */
interface Setting {
  readonly subject: readonly string[];
  readonly text: string;
  /** undefined if the host does not have it, or it was not read. */
  readonly valueIn: (host: Host) => string | number | undefined;
}

/**
 * One objection for each value that a proved step has set and someone has changed since. The rollback cannot keep it by itself: an MTU
 * that stays on one host would no longer fit the others.
 *
 * @accept `later-value:HOST:SETTING:VALUE`: A rollback overwrites a value that someone has changed since the run.
 */
export function findLaterValues({
  afterRun,
  today,
  rolledBack,
  forward,
}: HostRollback): readonly PreflightFinding[] {
  const settings = new Map(forward.flatMap(toSetting).map((setting) => [setting.text, setting]));
  return [...settings.values()].flatMap(({ subject, text, valueIn }) => {
    const [set, now, old] = [afterRun, today, rolledBack].map(valueIn);
    if (set === undefined || now === undefined || old === undefined || now === set || now === old) return [];
    return failed(
      `On \`${today.id}\`, ${text} was changed to ${now} after the run had set ${set}, and the rollback would set ${old}.`,
      "",
      nameOf("later-value", today.id, ...subject, `${now}`),
    );
  });
}

function toSetting(operation: Operation): readonly Setting[] {
  if (operation.kind === "ipv6")
    return toSetting(operation.operation).map((setting) => ({
      ...setting,
      valueIn: (host) => host.ipv6 && setting.valueIn({ ...host, ...host.ipv6 }),
    }));
  if (operation.kind === "sysctl") {
    const { key } = operation;
    return [{ subject: [key], text: `\`${key}\``, valueIn: ({ sysctls }) => sysctls.get(key) }];
  }
  if (operation.kind === "neighbour-replace") {
    const { link, ip } = operation.neighbour;
    const valueIn = ({ neighbours }: Host): string | undefined =>
      neighbours.find((one) => one.link === link && one.ip === ip && one.state === "permanent")?.mac ??
      undefined;
    return [
      {
        subject: ["neighbour", link, formatIp(ip)],
        text: `the neighbour ${formatIp(ip)} on \`${link}\``,
        valueIn,
      },
    ];
  }
  if (operation.kind !== "link-mtu" && operation.kind !== "link-mac" && operation.kind !== "link-set")
    return [];
  if (isCniLink(operation.link)) return [];
  const word =
    operation.kind === "link-set" ? wordOf(operation.attribute) : operation.kind.slice("link-".length);
  const valueIn = (host: Host): string | number | undefined => {
    const link = linkOf(host, operation.link);
    if (link === null) return undefined;
    if (operation.kind === "link-mtu") return link.mtu;
    if (operation.kind === "link-mac") return link.mac ?? undefined;
    return link.hasUnreadAttributes ? undefined : (attributeOf(link, operation.attribute) ?? undefined);
  };
  return [{ subject: [word, operation.link], text: `the \`${word}\` of \`${operation.link}\``, valueIn }];
}
