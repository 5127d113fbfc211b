import {
  type ConfigurationEditor,
  changedFiles,
  changeEditor,
  compareEdited,
  type Edit,
  type EditRefusal,
  editFlags,
  familyOfRoute,
  formatEdit,
  isFlagEdit,
  isRouteToGateway,
  overlayOf,
  splitEdits,
  type ValueEdit,
} from "#formats/editing/index.js";
import {
  bareOperation,
  type ConfigurationTree,
  configurationIn,
  err,
  type HostConfiguration,
  inFamily,
  isDefaultRoute,
  type Operation,
  ok,
} from "#model/index.js";
import { familyOf, formatIp, formatPrefix } from "#model/ip/index.js";
import { NETWORKD_UNIT } from "./boot-plan.js";
import { proposeFlags } from "./edit-flags.js";
import { proposeDhcp, writeNixosDns, writeNixosSysctl } from "./edit-options.js";
import { proposeNixos } from "./edit-propose.js";
import { linkOptions } from "./edit-style.js";
import { readNixosToEdit } from "./read.js";

/**
 * Edits NixOS modules that the static reader understands: literal values of `networking` and `systemd.network` (including those in a
 * `let`), items of their lists, and the flags of `services.k3s.extraFlags`. A computed value is refused, with its location.
 *
 * @example editNixos(tree, "machines/a/networking.nix", [{ subject: "mtu", link: linkName("eth0"), from: null, to: 9000 }])
 */
export const editNixos: ConfigurationEditor = (tree, path, edits) => {
  const before = readNixosToEdit(tree, path);
  // An address that a `let` gives to a link and to k3s changes for both at once.
  const read = (from: ConfigurationTree, file: string): HostConfiguration =>
    plainGateways({
      ...withOwnDns(readNixosToEdit(from, file)),
      ...(edits.some(isFlagEdit) && { k3s: null }),
    });
  const seen = read(tree, path);
  const asked = edits.filter((edit) => !isFlagEdit(edit)).map((edit) => reachable(edit, seen));
  const mixesDhcp = edits.some(
    ({ subject, link }) => subject === "dhcp" && linkOptions(seen, link).isNetworkd,
  );
  const format = {
    read,
    propose: proposeNixos,
    proposeDhcp,
    writeDns: writeNixosDns,
    writeSysctl: writeNixosSysctl,
    mixesDhcp,
    hint: hintFor,
  };
  const network = changeEditor(format)(tree, path, asked);
  if (!network.ok) return err(explained(network.error, before));
  const flags = editFlags(
    { read: readNixosToEdit, propose: proposeFlags },
    { tree: overlayOf(tree, network.value), path, edits: edits.filter(isFlagEdit) },
  );
  if (!flags.ok) return err(explained(flags.error, before));
  const edited = overlayOf(tree, [...network.value, ...flags.value]);
  const refusal = differenceOf(edits, before, readNixosToEdit(edited, path));
  return refusal === null ? ok(changedFiles(edited)) : err(refusal);
};

/** The servers of services are not renumbered: a change to their options is not modelled, and would stop the plan. */
function withOwnDns({ dns = [], ...rest }: HostConfiguration): HostConfiguration {
  return { ...rest, dns: dns.filter(({ role }) => role !== "upstream" && role !== "announced") };
}

/**
 * `defaultGateway` with an `interface` makes two routes: one to the gateway, which is thereby on-link, and the default route. For
 * an edit it is one default route that is on-link.
 */
function plainGateways(configuration: HostConfiguration): HostConfiguration {
  const steps = configuration.steps.flatMap((step, index, all) => {
    const next = all[index + 1]?.operation;
    if (next !== undefined && isRouteTo(step.operation, next)) return [];
    const previous = all[index - 1]?.operation;
    const operation = bareOperation(step.operation);
    if (operation.kind !== "route-replace" || previous === undefined || !isRouteTo(previous, operation))
      return [step];
    const route = { ...operation.route, isOnlink: true };
    return [{ ...step, operation: inFamily({ ...operation, route }, familyOfRoute(route)) }];
  });
  return { ...configuration, steps };
}

function isRouteTo(first: Operation, second: Operation): boolean {
  const [helper, operation] = [bareOperation(first), bareOperation(second)];
  return (
    helper.kind === "route-replace" &&
    operation.kind === "route-replace" &&
    isDefaultRoute(operation.route) &&
    isRouteToGateway(helper.route, operation.route)
  );
}

/** With `networking.defaultGateway.interface` the gateway is on-link whether or not that is asked for. */
function reachable(edit: Edit, configuration: HostConfiguration): Edit {
  if (edit.subject !== "gateway" || edit.to === null) return edit;
  const defaults = configurationIn(configuration, familyOf(edit.to.gateway)).steps.flatMap(({ operation }) =>
    operation.kind === "route-replace" && isDefaultRoute(operation.route) ? [operation.route] : [],
  );
  const isUnit = configuration.steps.some(
    ({ unit, operation }) =>
      unit === NETWORKD_UNIT.name ||
      (unit.startsWith("systemd-networkd") &&
        (operation.kind === "route-add" || operation.kind === "route-append") &&
        isDefaultRoute(operation.route)),
  );
  const isScripted =
    defaults.length === 0
      ? !isUnit && !linkOptions(configuration, edit.link).isNetworkd
      : defaults.some((route) => route.isOnlink);
  return isScripted ? { ...edit, to: { ...edit.to, isOnlink: true } } : edit;
}

/** For a value that the static reader cannot evaluate, uses the location at which the reader reported it. */
function explained(refusal: EditRefusal, before: HostConfiguration): EditRefusal {
  const unknown = before.issues.find(({ severity }) => severity === "unmodelled");
  if (refusal.source !== null || unknown === undefined) return refusal;
  return { ...refusal, message: `${refusal.message} ${unknown.message}`, source: unknown.source };
}

function differenceOf(
  edits: readonly Edit[],
  before: HostConfiguration,
  after: HostConfiguration,
): EditRefusal | null {
  const [difference] = compareEdited(before, splitEdits(edits), after);
  if (difference === undefined) return null;
  const found = difference.kind === "missing" ? "remove" : "add";
  return {
    message: `This edit would also ${found} \`${difference.text}\`.`,
    hint: "Use a separate literal for each of the two values, then try again.",
    source: before.steps[0]?.source ?? null,
  };
}

function hintFor(edit: ValueEdit): string {
  switch (edit.subject) {
    case "mtu":
      return `Set \`networking.interfaces.${edit.link}.mtu = ${edit.to};\` manually, or make the value a literal and try again.`;
    case "address":
      return edit.to === null
        ? `Remove ${formatEdit(edit)} manually, or make the value a literal and try again.`
        : `Set \`{ address = "${formatIp(edit.to.address)}"; prefixLength = ${edit.to.length}; }\` on \`${edit.link}\` manually, or make the value a literal and try again.`;
    case "route":
      return edit.to === null
        ? `Remove the route ${formatEdit(edit)} manually, or make its values literals and try again.`
        : `Add the route to \`${formatPrefix(edit.to.destination)}\` on \`${edit.to.link}\` manually, or make its values literals and try again.`;
  }
}
