import type { ConfigurationEdit, HostRefusal } from "#edit/change-file/index.js";
import { formatLinkEdit, formatRoute } from "#formats/editing/index.js";
import { formatSource, grouped, type HostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { few, hostList, plural } from "#model/text/index.js";
import { bulletList, wrap } from "./layout.js";
import { type DiffedFile, renderDiff } from "./render-diff.js";
import { renderJson } from "./render-json.js";
import { PLAIN, type TextStyle } from "./style-text.js";

/** The edits that a change file needs, as they are shown. */
export interface EditView {
  /** The config directory and the change file, as the operator named them. */
  readonly from: string;
  readonly change: string;
  readonly hosts: readonly {
    readonly host: HostId;
    readonly edits: readonly ConfigurationEdit[];
    readonly hasRuleEdits?: true;
  }[];
  /** What the change asks of hosts besides edits, in words. Missing if nothing. */
  readonly guarded?: readonly { readonly host: HostId; readonly work: readonly string[] }[];
  readonly files: readonly DiffedFile[];
  /** Hosts that the edits may change too. */
  readonly unchecked?: readonly HostId[];
  readonly refusals: readonly HostRefusal[];
  readonly notes: readonly string[];
}

/** The verdict, what was refused, the edits of each host, their diff, and notes. */
export function renderEditText(view: EditView, style: TextStyle = PLAIN): string {
  const refused = new Set(view.refusals.map(({ host }) => host));
  const hosts = grouped(view.hosts, (own) => `${refused.has(own.host)} ${describeAll(own)}`).flatMap(
    (same) => {
      const mark = refused.has(same[0].host) ? style.red(" (refused)") : "";
      const names = wrap(`${style.bold(hostList(same.map(({ host }) => host)))}${mark}`, style, 0);
      return [names, ...describeAll(same[0]).map((edit) => `  ${edit}`)];
    },
  );
  const blocks = [
    wrap(verdict(view, style), style),
    ...grouped(view.refusals, ({ message, hint }) => `${message} ${hint}`).map(([first, ...others]) =>
      renderRefusal(first, style, others),
    ),
    hosts.join("\n"),
    ...grouped(view.guarded ?? [], ({ work }) => work.join("\n")).flatMap((same) =>
      bulletList(`Guarded on ${hostList(same.map(({ host }) => host))}:`, same[0].work, style),
    ),
    renderDiff(view.files, style).trimEnd(),
    ...bulletList("Notes:", view.notes, style),
  ];
  return `${blocks.filter(Boolean).join("\n\n")}\n`;
}

/** Why the files of a host cannot be edited. `others` are refused for the same reason. */
export function renderRefusal(
  refusal: HostRefusal,
  style: TextStyle = PLAIN,
  others: readonly HostRefusal[] = [],
): string {
  const all = [refusal, ...others];
  const places = [...new Set(all.flatMap(({ source }) => (source === null ? [] : formatSource(source))))];
  const lines = [
    `${style.red("Cannot edit")} ${style.bold(hostList([...new Set(all.map(({ host }) => host))]))}: ${refusal.message}`,
    ...(places.length === 0 ? [] : [`  Where: ${few(places)}`]),
    `  Fix:   ${refusal.hint}`,
  ];
  return wrap(lines.join("\n"), style, 7);
}

function verdict(view: EditView, style: TextStyle): string {
  const { files, refusals, hosts, change, guarded, unchecked = [] } = view;
  if (refusals.length > 0) {
    const refused = plural(new Set(refusals.map(({ host }) => host)).size, "host");
    const rest = files.length === 0 ? "" : " The diff below covers the other hosts.";
    return `${style.red("Refused")}: the config files of ${refused} cannot be edited automatically.${rest}`;
  }
  if (guarded !== undefined)
    return `${style.yellow("Guarded")}: \`${change}\` edits ${plural(files.length, "config file")}, and has files or commands for ${plural(guarded.length, "host")}.\nRun \`pointsman plan --change\` to see them in full.`;
  if (hosts.length === 0) return `Nothing to do: the config files already match \`${change}\`.`;
  const rest = unchecked.length === 0 ? " and nothing else" : `, but may also change ${hostList(unchecked)}`;
  return `${style.green("Checked")}: the edits to ${plural(files.length, "file")} on ${plural(hosts.length, "host")} implement \`${change}\`${rest}.\nRun \`pointsman plan\` to check that the change is safe.`;
}

/** The same as one JSON document. */
export function renderEditJson(view: EditView): string {
  const { from, change, hosts, files, refusals, guarded, notes: also } = view;
  const edited = hosts.length === 0 ? "nothing-to-do" : "proved";
  const result = refusals.length > 0 ? "refused" : guarded === undefined ? edited : "guarded";
  return renderJson({
    result,
    ...(result === "refused" ? { why: describeRefusals(refusals) } : {}),
    from,
    change,
    hosts: hosts.map(({ host, ...own }) => ({ host, edits: describeAll(own) })),
    files: files.map((file) => ({ path: file.path, status: file.status, diff: renderDiff([file]) })),
    guarded,
    refusals,
    notes: also,
  });
}

function describeRefusals(refusals: readonly HostRefusal[]): string {
  const [first = ""] = refusals.map(({ host, message }) => `\`${host}\`: ${message}`);
  const more = refusals.length > 1 ? ` See \`refusals\` for ${refusals.length - 1} more.` : "";
  return `The edit is refused for ${first}${more}`;
}

function describeAll({ edits, hasRuleEdits }: Omit<EditView["hosts"][number], "host">): readonly string[] {
  return [...edits.map(describe), ...(hasRuleEdits ? ["firewall rules"] : [])];
}

function describe(edit: ConfigurationEdit): string {
  switch (edit.kind) {
    case "address-length":
      return `${formatIp(edit.ip)}/${edit.from} on ${edit.link} -> /${edit.to}`;
    case "address-add":
      return `+ ${formatIp(edit.ip)}/${edit.length} on ${edit.link}`;
    case "address-remove":
      return `- ${formatIp(edit.ip)}/${edit.length} on ${edit.link}`;
    case "gateway":
      return edit.gateway === null
        ? `no ${edit.isIpv6 ? "IPv6 " : ""}default gateway on ${edit.link}`
        : `default gateway ${formatIp(edit.gateway)} on ${edit.link}${edit.isOnlink ? ", on-link" : ""}`;
    case "route-add":
      return `+ route ${formatRoute(edit.route)}`;
    case "route-remove":
      return `- route ${formatRoute(edit.route)}`;
    case "mtu":
      return `MTU ${edit.mtu} on ${edit.link}`;
    case "dhcp":
      return `DHCP ${edit.isOn ? "on" : "off"} for ${edit.link}`;
    case "dns":
      return `DNS ${(["servers", "search"] as const).flatMap((key) => (edit[key] ? `${key} [${edit[key].join(", ")}]` : [])).join(", ")}`;
    case "dns-renumber":
      return "new addresses of DNS servers";
    case "names-renumber":
      return "new addresses for names";
    case "policy-renumber":
      return "new addresses in policy routing";
    case "sysctl":
      return `${edit.key} = ${edit.value}`;
    case "flannel-backend":
      return `k3s --flannel-backend=${edit.backend}`;
    case "flannel-iface":
      return `k3s --flannel-iface=${edit.name}`;
    case "link":
      return formatLinkEdit(edit.step).replaceAll("`", "");
    case "k3s-address":
      return `k3s --${edit.flag}=${formatIp(edit.to)} in place of ${formatIp(edit.from)}`;
    case "tls-san":
      return `k3s --tls-san=${edit.name}`;
    case "k3s-server":
      return `k3s --server=${edit.url}`;
    case "node-ip":
      return `k3s --node-ip=${formatIp(edit.ip)}`;
  }
}
