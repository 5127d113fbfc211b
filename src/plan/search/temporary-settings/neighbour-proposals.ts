import { distinctBy, type HostId, isPlaceholder } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import type { TemporaryProposal } from "../phases/temporary-setting.js";
import { type Ask, decisionsOf, type Propose } from "./ask.js";
import { routeTo } from "./surroundings.js";

/** Pairs each decision's next hop with the MAC address of each host that has it before or after the change. */
export const proposePinnedNeighbour: Propose = (ask) =>
  targetsOf(ask).flatMap(({ host, target }) =>
    ask.around.legsOf(host).flatMap((leg) =>
      ask.around.ownersNear(leg, target).flatMap((other): readonly TemporaryProposal[] => {
        const { mac } = other.link;
        if (mac === null) return [];
        const neighbour = { link: leg.link.name, ip: target, mac, state: "permanent", isProxy: false };
        return [
          {
            kind: "pinned-neighbour",
            host,
            make: [{ kind: "neighbour-replace", neighbour }],
            why: `a static ARP entry for \`${formatIp(target)}\` that points to \`${other.host}\` (${isPlaceholder(mac) ? `look up the MAC address of its \`${other.link.name}\`` : `\`${mac}\``})`,
            shape: `${formatIp(target)} on ${ask.around.placeOf(host, leg.link.name)} is ${other.host} ${other.link.name}`,
          },
        ];
      }),
    ),
  );

/** The addresses that each host on the path resolves: its old or new gateway, or the destination itself. */
function targetsOf(ask: Ask): readonly { readonly host: HostId; readonly target: Ip }[] {
  const all = decisionsOf(ask).flatMap(({ host, destination }) => {
    const gateways = ask.around
      .endsOf(host)
      .flatMap((end) => routeTo(end, destination)?.gateway ?? destination);
    return [...gateways, destination].map((target) => ({ host, target }));
  });
  return distinctBy(all, ({ host, target }) => `${host} ${target}`);
}
