import { readOnce } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  type HostConfiguration,
  type LinkName,
  memoizedSlot,
  type Source,
} from "#model/index.js";
import { type Cidr, formatPrefix } from "#model/ip/index.js";
import { changeEditor, type EditableFormat, type EditorRequest, type Proposed } from "./change-editor.js";
import type {
  AddressEdit,
  ConfigurationEditor,
  DhcpEdit,
  EditedRoute,
  MtuEdit,
  RouteEdit,
  ValueEdit,
} from "./edit.js";
import { formatRoute } from "./keys.js";
import type { Proposal } from "./text.js";

/** A network config format's view of its files, opened once for each version of them. */
export interface NetworkFormat<Files, Found> {
  readonly read: EditableFormat["read"];
  readonly open: (tree: ConfigurationTree, path: string) => Files;
  /** The item at a location reported by the reader, or null. */
  readonly find: (files: Files, place: Source) => Found | null;
  readonly address: AddressWays<Files, Found>;
  readonly route: RouteWays<Files, Found>;
  readonly mtu: (files: Files, edit: MtuEdit, found: Found | null) => Proposed;
  readonly dhcp?: (files: Files, edit: DhcpEdit) => readonly Proposal[];
  readonly dns?: EditableFormat["writeDns"];
  readonly mixesDhcp?: boolean;
  readonly hints: EditHints;
}

/** The old value, with its representation in the files. */
export type Old<Found, Value> = Found & { readonly from: Value };

/** Ways to add, remove or replace an address of a link. */
export interface AddressWays<Files, Found> {
  readonly add: (files: Files, link: LinkName, address: Cidr) => Proposed;
  readonly drop: (old: Old<Found, Cidr>, files: Files) => Proposed;
  readonly replace: (old: Old<Found, Cidr>, to: Cidr, files: Files) => Proposed;
}

/** Ways to add a route, remove one, or rewrite one in place. */
export interface RouteWays<Files, Found> {
  readonly add: (
    files: Files,
    route: EditedRoute,
    old?: Old<Found, EditedRoute>,
    pending?: number,
  ) => readonly Proposal[];
  readonly drop: (old: Old<Found, EditedRoute>, files: Files) => readonly Proposal[];
  readonly replace: (old: Old<Found, EditedRoute>, to: EditedRoute, files: Files) => readonly Proposal[];
}

/** What to write by hand, in sentence case. */
interface EditHints {
  readonly setAddress: (address: string, link: LinkName) => string;
  readonly dropAddress: (address: string, link: LinkName) => string;
  readonly setRoute: (route: EditedRoute) => string;
  readonly dropRoute: (route: EditedRoute) => string;
  readonly setMtu: (edit: MtuEdit) => string;
}

/** Builds a config format's editor from its handlers for each kind of change. */
export function networkEditor<Files, Found>(configFormat: NetworkFormat<Files, Found>): ConfigurationEditor {
  const opened = memoizedSlot<HostConfiguration, Files>();
  const propose = ({ tree, path, configuration, edit, place, pending = 0 }: EditorRequest): Proposed => {
    const slot = opened(configuration);
    slot.value ??= configFormat.open(tree, path);
    const files = slot.value;
    const found = place === null ? null : configFormat.find(files, place);
    if (edit.subject === "address") return proposeAddress(configFormat.address, files, edit, found);
    if (edit.subject === "route") return proposeRoute(configFormat.route, files, { ...edit, pending }, found);
    return configFormat.mtu(files, edit, found);
  };
  return changeEditor({
    // A copy, so that the opened files are released with the edit.
    read: (tree, path) => ({ ...readOnce(configFormat.read, tree, path) }),
    propose,
    proposeDhcp: (tree, path, edit) => configFormat.dhcp?.(configFormat.open(tree, path), edit) ?? [],
    writeDns: configFormat.dns,
    mixesDhcp: configFormat.mixesDhcp === true,
    hint: (edit) => hintFor(configFormat.hints, edit),
  });
}

/** An address is only replaced in place, because the order of a link's addresses matters. */
function proposeAddress<Files, Found>(
  ways: AddressWays<Files, Found>,
  files: Files,
  { link, from, to }: AddressEdit,
  found: Found | null,
): Proposed {
  if (from === null) return to === null ? [] : ways.add(files, link, to);
  if (found === null) return [];
  return to === null ? ways.drop({ ...found, from }, files) : ways.replace({ ...found, from }, to, files);
}

/** A route that cannot be rewritten in place is removed and added again. */
function proposeRoute<Files, Found>(
  ways: RouteWays<Files, Found>,
  files: Files,
  { from, to, pending }: RouteEdit & Pick<EditorRequest, "pending">,
  found: Found | null,
): Proposed {
  if (from === null || found === null) return to === null ? [] : ways.add(files, to, undefined, pending);
  const old = { ...found, from };
  const dropped = ways.drop(old, files);
  if (to === null) return dropped;
  const again = dropped.flatMap((drop) => ways.add(files, to, old).map((add) => [...drop, ...add]));
  return [...ways.replace(old, to, files), ...again];
}

function hintFor(hints: EditHints, edit: ValueEdit): string {
  if (edit.subject === "mtu") return hints.setMtu(edit);
  const value = edit.to ?? edit.from;
  if (value === null) return "No manual edit is needed.";
  if (edit.subject === "route" && edit.from !== null && edit.to !== null)
    return `Change the route \`${formatRoute(edit.from)}\` to \`${formatRoute(edit.to)}\` manually.`;
  if ("destination" in value) return (edit.to === null ? hints.dropRoute : hints.setRoute)(value);
  return (edit.to === null ? hints.dropAddress : hints.setAddress)(formatPrefix(value), edit.link);
}
