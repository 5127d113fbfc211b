import { grouped } from "#model/index.js";
import { hostList, list } from "#model/text/index.js";
import { bulletList, wrap } from "./layout.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

const MAX_LISTED = 3;

/** The peers that the gates connect to, in one sentence unless `isVerbose`; nothing if there are none. */
export function listPeersInUse(
  { peersInUse = [] }: Pick<PlanView, "peersInUse">,
  style: TextStyle,
  isVerbose: boolean,
): readonly string[] {
  const peers = grouped(peersInUse, ({ address }) => address).map((same) => {
    const ports = [...new Set(same.map(({ port }) => String(port)))];
    const named = `${ports.length === 1 ? "port" : "ports"} ${list(ports, isVerbose ? undefined : MAX_LISTED)}`;
    const hosts = hostList([...new Set(same.map(({ host }) => host))]);
    return isVerbose ? `${same[0].address}, ${named}, used by ${hosts}` : `${same[0].address} (${named})`;
  });
  if (isVerbose)
    return bulletList(
      `${style.bold("The gates connect to these peers")} (not with \`apply --skip-check peers\`):`,
      peers,
      style,
    );
  return peers.length === 0 ? [] : [wrap(`The gates connect to ${list(peers, MAX_LISTED)}.`, style)];
}
