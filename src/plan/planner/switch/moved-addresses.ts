import { findNicMoves, linksOfMoves, type NicMove } from "#model/difference/index.js";
import { findPlug, type Host, indexSockets, type LinkName, plugText, type Snapshot } from "#model/index.js";
import { resolveWiring } from "#plan/search/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";
import type { PhasedChange } from "./add-trial.js";

/**
 * For each changing host, the interfaces between which an address moves to another NIC while its neighbours stay the same. Those keep
 * sending to the old MAC address until a cutover announces the new one. A subnet that moves to another segment needs none.
 */
export function findMovesToAnnounce(change: Omit<PhasedChange, "phases">): readonly (readonly LinkName[])[] {
  const moves = change.changes.map(({ stages }) => findNicMoves(stages).filter(({ isAbrupt }) => isAbrupt));
  if (moves.every(({ length }) => length === 0)) return moves.map(() => []);
  const [before, after] = [listAudience(change.before), listAudience(change.after)];
  return change.changes.map(({ host }, at) => {
    const keepsAudience = ({ from, to }: NicMove): boolean => {
      const old = new Set(before(host, from));
      return after(host, to).some((each) => old.has(each));
    };
    return linksOfMoves(moves[at]?.filter(keepsAudience) ?? []);
  });
}

/** What receives the frames of an interface: its segment, with any machine that the fleet file does not list, and other hosts' interfaces. */
function listAudience(joined: Snapshot): (host: Host["id"], link: LinkName) => readonly string[] {
  const state = resolveWiring(joined);
  const sockets = indexSockets(state.segments);
  return (id, link) => {
    const host = state.hosts.get(id);
    if (host === undefined) return [];
    const plug = findPlug(host, link, sockets);
    const others = topologyOf(state)
      .neighboursOf(host, link)
      .flatMap((member) => (member.host === host ? [] : `host ${member.host.id} ${member.link.name}`));
    return plug === null ? others : [`segment ${plugText(plug)}`, ...others];
  };
}
