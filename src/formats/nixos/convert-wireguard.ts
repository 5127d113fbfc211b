import { isFilterCommand } from "#formats/commands/index.js";
import {
  familyOfText,
  issueIn,
  parseAddressText,
  parseNetworkText,
  parseTableName,
} from "#formats/reading/index.js";
import { newLink, type Placed } from "#formats/systemd/index.js";
import { bareOperation, linkName, MAIN_TABLE, type Operation, operation, type Source } from "#model/index.js";
import { covers, familyOf, type Prefix, prefix, samePrefix } from "#model/ip/index.js";
import { addStep, type BootPlan, scriptUnit, type Unit } from "./boot-plan.js";
import {
  child,
  children,
  items,
  type NixFact,
  oneOrMore,
  optionOf,
  readBoolean,
  readInteger,
  readText,
  report,
  reportUnmodelled,
} from "./fact.js";
import { withoutPackages } from "./firewall-facts.js";
import { say } from "./messages.js";

/** One tunnel while it is added. */
interface Tunnel {
  readonly plan: BootPlan;
  readonly name: string;
  readonly fact: NixFact;
  readonly isQuick: boolean;
  readonly unit: Unit;
}

/** Options that run commands, name another file or move the link away. */
const UNREAD = ["preSetup", "postSetup", "preUp", "postUp", "configFile", "interfaceNamespace"];
const DEFAULT_MTU = 1420;

/**
 * `networking.wireguard` and `wg-quick`: each link with its addresses and the routes to its peers. The outcome of a packet that enters
 * the tunnel is unknown.
 */
export function convertWireguard(plan: BootPlan, networking: NixFact | null): void {
  for (const group of ["wireguard", "wg-quick"]) {
    if (readBoolean(child(networking, group, "enable")) === false) continue;
    for (const [name, fact] of children(child(networking, group, "interfaces"))) {
      if (readBoolean(child(fact, "autostart")) === false) continue;
      const unit = scriptUnit(`${group}-${name}.service`);
      addTunnel({ plan, name, fact, isQuick: group === "wg-quick", unit });
    }
  }
}

function addTunnel(tunnel: Tunnel): void {
  const { plan, name, fact, isQuick, unit } = tunnel;
  const link = linkName(name);
  const mtu = readInteger(child(fact, "mtu")) ?? DEFAULT_MTU;
  const made = newLink(name, { kind: "other", name: "wireguard" }, { source: fact.source, mtu });
  // The units of `networking.interfaces` wait for their link.
  const first = plan.steps.findIndex(({ operation }) => "link" in operation && operation.link === link);
  const waiting = first === -1 ? [] : plan.steps.splice(first);
  addStep(plan, { kind: "link-add", link: made }, fact.source, unit);
  const own: Prefix[] = [];
  for (const { text, source } of placedTexts(child(fact, isQuick ? "address" : "ips"))) {
    const cidr = parseAddressText(text);
    if (cidr === null)
      report(
        fact,
        issueIn(familyOfText(text), say.unmodelled(source, optionOf(fact), `\`${text}\` is not an address`)),
      );
    if (cidr === null) continue;
    own.push(prefix(cidr.address, cidr.length));
    const address = operation.address({ link, ip: cidr.address, length: cidr.length, source });
    addStep(plan, { kind: "address-add", address }, source, unit);
  }
  addStep(plan, { kind: "link-up", link }, fact.source, unit);
  for (const step of waiting)
    plan.steps.push(
      isRouteTo(own, bareOperation(step.operation)) ? { ...step, onRefusal: "continue" } : step,
    );
  addRoutes(tunnel, own);
  for (const option of UNREAD.flatMap((each) => oneOrMore(child(fact, each)))) reportHook(option);
}

/** The scripts ignore "File exists", as for a route to the tunnel's own network. */
function isRouteTo(networks: readonly Prefix[], step: Operation): boolean {
  return step.kind === "route-add" && networks.some((own) => samePrefix(own, step.route.destination));
}

/** Most hooks only add firewall rules, which leaves the routes known. */
function reportHook(hook: NixFact): void {
  const { value } = withoutPackages(hook) ?? hook;
  const lines =
    value.kind === "string" && value.holes.length === 0
      ? value.text.split(/[\n;]/).filter((line) => !/^\s*(?:#|$)/.test(line))
      : null;
  if (lines?.every((line) => isFilterCommand(line) && !/[&|`$]/.test(line)) !== true)
    reportUnmodelled(hook, "its effect is unknown");
  else if (lines.length > 0) report(hook, say.filter(hook.source, optionOf(hook)));
}

/** wg-quick(8) skips destinations that the link already reaches, and puts a default route in its own table, with its own rules. */
function addRoutes({ plan, name, fact, isQuick, unit }: Tunnel, own: readonly Prefix[]): void {
  const written = readText(child(fact, "table")) ?? "auto";
  if (written === "off" || readBoolean(child(fact, "allowedIPsAsRoutes")) === false) return;
  const isAuto = isQuick && written === "auto";
  const table =
    written === "auto" ? MAIN_TABLE : (parseTableName(written) ?? readInteger(child(fact, "table")));
  const metric = readInteger(child(fact, "metric")) ?? 0;
  const allowed = items(child(fact, "peers")).flatMap((peer) => placedTexts(child(peer, "allowedIPs")));
  if (table === null) return;
  for (const { value: destination, source } of allowed.flatMap(readNetwork)) {
    const isReached = own.some((each) => covers(each, destination));
    if (isAuto && destination.length === 0)
      report(
        fact,
        issueIn(
          familyOf(destination.address),
          say.unmodelled(
            source,
            optionOf(fact),
            "wg-quick routes all traffic through the tunnel with policy rules",
          ),
        ),
      );
    else if (!(isAuto && isReached)) {
      const route = operation.route({ destination, link: linkName(name), table, metric, source });
      addStep(plan, { kind: "route-replace", route }, source, unit);
    }
  }
}

function readNetwork({ text, source }: PlacedText): readonly Placed<Prefix>[] {
  const value = parseNetworkText(text);
  return value === null ? [] : [{ value, source }];
}

interface PlacedText {
  readonly text: string;
  readonly source: Source;
}

function placedTexts(list: NixFact | null): readonly PlacedText[] {
  return oneOrMore(list).flatMap((item) =>
    (readText(item)?.split(",") ?? []).map((text) => ({ text: text.trim(), source: item.source })),
  );
}
