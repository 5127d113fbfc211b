import { grouped } from "#model/index.js";
import { hostList, list } from "#model/text/index.js";
import { bulletList } from "./layout.js";
import type { PlanView } from "./plan-view.js";
import type { TextStyle } from "./style-text.js";

const MAX_LISTED = 3;

/** The peers that the gates connect to, with one line for each machine; nothing if there are none. */
export function listPeersInUse(
  { peersInUse = [] }: Pick<PlanView, "peersInUse">,
  style: TextStyle,
  isVerbose: boolean,
): readonly string[] {
  const most = isVerbose ? Number.POSITIVE_INFINITY : MAX_LISTED;
  const lines = grouped(peersInUse, ({ address }) => address).map((same) => {
    const ports = [...new Set(same.map(({ port }) => String(port)))];
    const hosts = [...new Set(same.map(({ host }) => host))];
    return `${same[0].address}, ${ports.length === 1 ? "port" : "ports"} ${list(ports, most)}, used by ${hostList(hosts, most)}`;
  });
  const more = lines.length - most;
  return bulletList(
    `${style.bold("The gates connect to these peers")} (not with \`apply --skip-check peers\`):`,
    more < 2 ? lines : [...lines.slice(0, most), `and ${more} more, which \`--verbose\` lists`],
    style,
  );
}
