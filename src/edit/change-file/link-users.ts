import type { LinkEditOf } from "#formats/editing/index.js";
import { listSettings } from "#formats/sysctl/index.js";
import { bareOperation, type ConfigurationFile, etcOf, linkSysctlKey } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import type { HostAim } from "./host-aim.js";
import type { LinkDraft } from "./link-draft.js";

type Move = LinkEditOf<"move">;

/** Lets `flannel-iface` and sysctls follow the addresses. */
export function moveUsers({ aim, edits }: LinkDraft, entry: ConfigurationFile): void {
  for (const move of edits.filter((edit) => edit.subject === "move")) {
    if (aim.flannelLink === move.link) aim.flannelLink = move.to;
    copySysctls(aim, move, entry);
  }
}

/** The writers move the sysctls of the network files, but for NixOS's `boot.kernel.sysctl`. */
function copySysctls(
  { host, tree, sysctls, configuration }: HostAim,
  { link, to }: Move,
  { dialect }: ConfigurationFile,
): void {
  const etc = etcOf(host);
  const stated = [
    ...(etc === null ? [] : listSettings(tree, etc).map(({ key, value }) => [key, value] as const)),
    ...(dialect === "nixos" ? configuration.steps : []).flatMap(({ operation, habitOf }) => {
      const [bare, { sysctlPrefix }] = [bareOperation(operation), operation.kind === "ipv6" ? IPV6 : IPV4];
      return bare.kind === "sysctl" && habitOf === undefined
        ? [[`${sysctlPrefix}${bare.key}`, String(bare.value)] as const]
        : [];
    }),
  ];
  const [old = "", young = ""] = [link, to].map((name) => linkSysctlKey(name, "").slice("conf".length));
  for (const [key, value] of [...stated, ...sysctls])
    if (/^net\.\w+\.(?:conf|neigh)\./.test(key) && key.includes(old))
      sysctls.set(key.replace(old, young), value);
}
