import { renderOperation } from "#formats/iproute2/index.js";
import { type Host, isDevice, isOfEtcd, type LinkName, type Operation } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { placeOfLink, type WiringPart, wiringPartOf } from "#plan/search/index.js";
import { type Action, actionsOf, holderOf, isRenewal, kindOf, learnsRoutes } from "./action.js";
import { deviceWords } from "./device-words.js";
import { findElectedIn } from "./elected-addresses.js";
import { isOnlyFlannel, summarizeFlannelMtu } from "./flannel-pod.js";
import { findUnknownValue } from "./placeholder-values.js";
import { describeEtcdStep, withDropInOf } from "./render-etcd.js";
import { describeNodeStep, describeOwnerActs, summarizeNodeStep } from "./render-node.js";
import { summarizeSettings } from "./render-settings.js";

const LABELS = { manual: "by hand", automatic: "automatic" };

/** One line for each operation of a step that begins in the state `start`. */
export function renderSteps(start: Host, operations: readonly Operation[]): readonly string[] {
  return actionsOf(start, operations).map(renderAction);
}

/**
 * An action as a line for a shell: a command, or a comment that says who does what.
 *
 * @example renderAction(move) // "# by hand: move the switch port of `eth0` on `n1` to segment `infra`"
 */
export function renderAction(action: Action): string {
  if (action.kind === "shell" && action.commands.length === 0)
    return action.operation?.kind === "cutover-begin"
      ? "# cutover: a batch begins, which cuts the host off; never type it line by line over SSH"
      : "# cutover: the batch ends";
  if (action.kind === "shell") return action.commands.map(shellCommand).join(" && ");
  if (action.kind === "second-restart")
    return `# ${action.unit}: restart again once the Node shows ${formatIp(action.nodeIp)}, to enforce network policies`;
  const { kind, host, operation } = action;
  if (kind !== "service") return `# ${LABELS[kind]}: ${instructionOf(action)}`;
  const holder = holderOf(operation);
  if (operation.kind === "owner-acts" && operation.settings && holder)
    return `# ${holder.program}: ${summarizeSettings(operation.settings)}`;
  if (operation.kind === "owner-acts" && operation.settings?.to.kind === "pod-mtu")
    return host.owners?.flannelPod
      ? `# flannel: ${summarizeFlannelMtu(operation.settings.to.mtu)}`
      : `# CNI: ${summarizeSettings(operation.settings)}`;
  if (isRenewal(operation))
    return "# DHCP: renew the lease; wait for its routes, which the server must offer by then";
  const program = isOnlyFlannel(operation) ? "flannel" : host.owners?.service;
  return withDropInOf(host, `# ${program}: ${summarizeNodeStep(host, operation, action.start)}`);
}

/** The line of an action for an operator who works without `apply`. */
export function manualLine(action: Action): string {
  const isOfApply = action.kind === "service" || action.kind === "second-restart";
  return isOfApply ? `# ${LABELS.manual}: ${instructionOf(action)}` : renderAction(action);
}

/** The line of an operation outside a plan, whose host is not known. */
export function renderLine(operation: Operation): string {
  const kind = kindOf(operation);
  return kind === "shell" ? renderOperation(operation) : `# ${LABELS[kind]}: ${describe(operation)}`;
}

/** What a shell would run of a line: nothing, if it is a comment. */
export function withoutComment(line: string): string {
  return line.replace(/^#.*/, "");
}

/** How to carry an action out without `apply`, as a clause without a full stop. */
export function instructionOf(action: Action): string {
  if (action.kind === "shell") return `run \`${renderAction(action)}\``;
  if (action.kind === "second-restart")
    return `wait until the Node (and for a server, the \`kubernetes\` endpoints) shows ${formatIp(action.nodeIp)}, then run \`systemctl restart ${action.unit}\` again, or the node enforces no network policy`;
  const { host, operation } = action;
  if (isDevice(host)) return deviceWords(host, operation);
  const elected = findElectedIn(host, operation);
  if (elected !== null && "route" in operation)
    return `the kernel keeps the route of ${formatIp(elected.ip)}, if this host still holds that address`;
  if (elected !== null)
    return `${elected.program ?? "its program"} puts ${formatIp(elected.ip)} back, if this host still holds it`;
  if (learnsRoutes(host, operation))
    return "its routing daemon learns the routes from the nodes' new addresses";
  const part = wiringPartOf(host.id);
  const own =
    part === null ? describeNodeStep(host, operation, action.start) : wordsOf(host, part, operation);
  const together = action.start?.isDeferred && host.etcdPeer !== undefined ? `; ${TOGETHER}` : "";
  return withDropInOf(host, `${own ?? describe(operation)}${together}`);
}

const TOGETHER = "restart all servers in parallel, because each waits for etcd's quorum";

function describe(operation: Operation): string {
  if (isOfEtcd(operation)) return describeEtcdStep(operation, "k3s");
  if (operation.kind === "owner-acts") return describeOwnerActs(operation);
  return findUnknownValue(operation) ?? renderOperation(operation);
}

/** null if the operation is not a wiring change: an edited plan file may contain anything. */
function wordsOf(host: Host, part: WiringPart, operation: Operation): string | null {
  switch (part.kind) {
    case "port": {
      if (operation.kind !== "link-master") return null;
      const port = `\`${part.link}\` on \`${part.host}\``;
      if (operation.master === null) return `unplug ${port}`;
      return `move the switch port of ${port} to ${placeWords(host, operation.master)}`;
    }
    case "cable": {
      if (operation.kind !== "link-up" && operation.kind !== "link-down") return null;
      const other = placeOfLink(operation.link).segment;
      const one = part.joint.slice(0, -(other.length + 1));
      return operation.kind === "link-up"
        ? `connect segment \`${other}\` to segment \`${one}\``
        : `disconnect segment \`${other}\` from segment \`${one}\``;
    }
  }
}

/** A port's host has links for its old place and its new one. */
function placeWords({ links }: Host, bridge: LinkName): string {
  const { segment, vlan } = placeOfLink(bridge);
  const [old] = links.flatMap(({ name }) => placeOfLink(name).vlan ?? []);
  if (vlan !== undefined) return `segment \`${segment}\`, with VLAN ${vlan} untagged`;
  return `segment \`${segment}\`${old === undefined ? "" : `, with the default VLAN untagged instead of VLAN ${old}`}`;
}
