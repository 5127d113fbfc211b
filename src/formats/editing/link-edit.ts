import type { ConfigurationTree, LinkAttributes, LinkName, LinkType } from "#model/index.js";
import type { Mac } from "#model/ip/index.js";
import type { EditObstacle } from "./rewrites.js";
import type { Proposal } from "./text.js";

/**
 * One step of a change to a host's VLANs, bonds and bridges. The files are opened again after each step, but need to be valid only after
 * the last. Every interface that a step names is mentioned in the files, or was added by an earlier step.
 */
export type LinkEdit = { readonly link: LinkName } & (
  | {
      /**
       * Defines an interface that comes up at boot, without ports, addresses or DHCP. For a NIC (`ethernet`), the files may already have
       * a definition that does not come up. A new bridge is never VLAN-aware: `vlans` follows.
       */
      readonly subject: "add";
      readonly type: Extract<LinkType, { kind: "ethernet" | "vlan" | "bond" | "bridge" }>;
      readonly attributes: LinkAttributes;
      /** null leaves these to the platform. */
      readonly mac: Mac | null;
      readonly mtu: number | null;
    }
  /** Deletes a VLAN, bond or bridge with its addresses and routes. It has no master, ports or VLANs any more. */
  | { readonly subject: "remove" }
  /** Sets options of a bond or bridge, `bond.mode` among them. null removes an option. */
  | { readonly subject: "options"; readonly to: Readonly<Record<string, string | null>> }
  /** A port without addresses joins a bond or bridge. In a VLAN-aware bridge, `vlans` follows. */
  | { readonly subject: "join"; readonly master: LinkName }
  /** A port leaves, and loses its options and VLANs as a port. If it is still needed, `add` or `join` follows. */
  | { readonly subject: "leave"; readonly master: LinkName }
  /** A VLAN gets another parent and keeps its name, which is never `PARENT.ID`. */
  | { readonly subject: "parent"; readonly from: LinkName; readonly to: LinkName }
  | {
      /** Turns a bridge's VLAN filtering on or off. Off also removes the VLANs of all its ports. */
      readonly subject: "vlans";
      readonly isVlanAware: boolean;
      /** These ports carry exactly the VLANs `tagged`, besides their untagged one (1 by default). Other ports keep theirs. */
      readonly ports: readonly LinkName[];
      readonly tagged: readonly number[];
      /** The IDs of the VLAN interfaces on the bridge, which the bridge itself must carry. */
      readonly own: readonly number[];
    }
  /**
   * Moves all IP settings to an interface that has none: addresses, DHCP, routes and rules of both families, DNS, sysctls and hooks. The
   * old interface stays up, and keeps its MTU, MAC address, ports and hardware settings. `isRenamed`: a VLAN gives way to the same VLAN
   * under a new name, so the hooks about the device go along too.
   */
  | { readonly subject: "move"; readonly to: LinkName; readonly isRenamed?: true }
);

/** The steps with one subject. */
export type LinkEditOf<Subject extends LinkEdit["subject"]> = Extract<LinkEdit, { subject: Subject }>;

/** Writes one step in a config format. The proposal is empty if the files need no change. */
export type LinkWriter = (tree: ConfigurationTree, path: string, edit: LinkEdit) => Proposal | EditObstacle;

/** A config format's handler for each step. */
export type LinkWays<Files> = {
  readonly [Subject in LinkEdit["subject"]]: (
    files: Files,
    edit: LinkEditOf<Subject>,
  ) => Proposal | EditObstacle;
};

/** Builds a config format's writer from its handlers. */
export function linkWriter<Files>(
  open: (tree: ConfigurationTree, path: string) => Files,
  ways: LinkWays<Files>,
): LinkWriter {
  const write = <Subject extends LinkEdit["subject"]>(
    files: Files,
    subject: Subject,
    edit: LinkEditOf<Subject>,
  ) => ways[subject](files, edit);
  return (tree, path, edit) => write(open(tree, path), edit.subject, edit);
}

/** Describes a step for a message, in the imperative. */
export function formatLinkEdit(edit: LinkEdit): string {
  const { link } = edit;
  switch (edit.subject) {
    case "add":
      return `${edit.type.kind === "ethernet" ? "bring up" : "create"} \`${link}\``;
    case "remove":
      return `remove \`${link}\``;
    case "options":
    case "vlans":
      return `set the ${edit.subject === "vlans" ? "VLANs" : "options"} of \`${link}\``;
    case "join":
      return `add \`${link}\` to \`${edit.master}\``;
    case "leave":
      return `take \`${link}\` out of \`${edit.master}\``;
    case "parent":
      return `put \`${link}\` on \`${edit.to}\``;
    case "move":
      return `move the addresses of \`${link}\` to \`${edit.to}\``;
  }
}
