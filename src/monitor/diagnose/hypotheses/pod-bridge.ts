import { hasRole, linkOf, MAIN_TABLE, networkOf } from "#model/index.js";
import { formatIp, formatPrefix, isLinkLocalIp } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { termsOn } from "../scene/routers.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** Nodes that have no route to their own pods. No probe shows that, because the bridge's address still answers. */
export const suspectPodBridges: Suspect = ({ hosts, family }) =>
  hosts.flatMap((host) => {
    const routes = host.routes.filter(
      ({ table, destination }) => table === MAIN_TABLE && !isLinkLocalIp(destination.address),
    );
    return host.addresses
      .filter(({ link, length, origin }) => hasRole(link, "pod-bridge") && length < family.bits && !origin)
      .filter(({ link }) => routes.length > 0 && routes.every((route) => route.link !== link))
      .filter(({ link }) => host.links.some(({ master }) => master === link))
      .map((address): Hypothesis => {
        const { link, ip } = address;
        const subnet = formatPrefix(networkOf(address));
        const isUp = linkOf(host, link)?.isUp !== false;
        const words = isUp
          ? ["route", "replace", subnet, "dev", link, "proto", "kernel", "src", formatIp(ip)]
          : ["link", "set", link, "up"];
        const commands = [{ host: host.id, command: `${termsOn(host).ip} ${shellCommand(words)}` }];
        return {
          class: "cni-routes-missing",
          hosts: [host.id],
          subject: `own pods ${isUp}`,
          standing: "fault",
          summary: `\`${host.id}\` has no route to its own pods (${subnet})${isUp ? "" : `, because \`${link}\` is down`}.`,
          evidence: [[host.id, `${termsOn(host).ip} route`, `no route through ${link}`]],
          rival: "The CNI was setting up the bridge while the hosts were read.",
          decide: [`${termsOn(host).ip} ${shellCommand(["route", "show", "dev", link])}`, "no route"],
          manual: { summary: "Restore the route.", commands },
        };
      });
  });
