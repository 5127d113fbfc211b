import { type HostId, type LinkName, viewOf } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { listChains } from "./held-rules.js";

/**
 * Whether Tailscale accepts all that a host receives on an interface, whatever ufw's files say. Its chain comes first in `INPUT`, and
 * ufw leaves it there. Other firewalls flush it, or drop packets in a table of their own.
 */
export function isAdmittedBeforeUfw(
  { snapshot, configurations }: Network,
  { host, link, family }: { readonly host: HostId; readonly link: LinkName; readonly family: Family },
): boolean {
  const live = snapshot.hosts.get(host);
  const stated = configurations.get(host)?.rules ?? [];
  if (live === undefined || stated.length === 0) return false;
  if (!stated.every(({ source }) => /(?:^|\/)ufw(?:\/|$)/.test(source.file))) return false;
  return [...listChains(viewOf(live, family), "Tailscale")].some(
    ({ within, text }) =>
      within === "filter ts-input" && text.replace(/^(?:-A )?ts-input /, "") === `-i ${link} -j ACCEPT`,
  );
}
