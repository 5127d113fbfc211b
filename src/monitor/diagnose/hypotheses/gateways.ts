import {
  grouped,
  type Host,
  isDefaultRoute,
  linkSysctl,
  linkSysctlKey,
  type Route,
  routeText,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { findMissedRouter, termsOn } from "../scene/routers.js";
import { isRead } from "../scene/scene.js";
import { fixed, type Hypothesis, type Suspect } from "./hypothesis.js";

/** Hosts whose default gateway is not that of their neighbours. */
export const suspectGateways: Suspect = (scene) =>
  scene.lans.flatMap((lan) => {
    const defaults = grouped(lan, ({ link }) => link).flatMap(([{ host, link }]) => {
      const route = host.routes.find((each) => isDefaultRoute(each) && each.link === link.name);
      return isRead(host) && route?.gateway != null && route.protocol !== "ra" ? [{ host, route }] : [];
    });
    const [model] =
      grouped(defaults, ({ route }) => route.gateway).find(({ length }) => length > defaults.length / 2) ??
      [];
    const usual = model?.route.gateway ?? null;
    if (usual === null || model === undefined) return [];
    return defaults.flatMap(({ host, route }) => {
      const stated = scene.files.get(host.id)?.routes.find(isDefaultRoute);
      // If the files specify a different gateway, the missing route already reports that.
      if (route.gateway === usual || (stated !== undefined && stated.gateway !== route.gateway)) return [];
      const found = otherGateway(host, route, model);
      return stated === undefined
        ? found
        : { ...found, changes: [{ hosts: host.id, gateway: formatIp(usual) }] };
    });
  });

function otherGateway(
  { id }: Host,
  route: Route,
  model: { readonly host: Host; readonly route: Route },
): Hypothesis {
  return {
    class: "wrong-gateway",
    subject: `${route.gateway}`,
    hosts: [id],
    standing: "oddity",
    summary: `\`${id}\` has \`${routeText(route)}\`, but its neighbours use a different gateway. The failing flows would work through that gateway.`,
    evidence: [
      [id, `${termsOn(model.host).ip} route`, routeText(route)],
      [model.host.id, `${termsOn(model.host).ip} route`, routeText(model.route)],
    ],
    mend: [
      {
        host: id,
        operations: [{ kind: "route-replace", route: { ...route, gateway: model.route.gateway } }],
      },
    ],
  };
}

/** Hosts that lack the default route that a router advertises to their neighbours. */
export const suspectAdvertisements: Suspect = (scene) =>
  scene.hosts.flatMap((host): readonly Hypothesis[] => {
    const { neighbour, route } = findMissedRouter(scene, host) ?? {};
    if (!neighbour || !route?.link) return [];
    const [{ id, sysctls }, link] = [host, route.link];
    const [accepts, forwards] = ["accept_ra", "forwarding"].map((name) => linkSysctl(sysctls, link, name));
    const isIgnored = accepts === 1 && forwards !== 0;
    const key = `net.ipv6.${linkSysctlKey(link, "accept_ra")}`;
    const manual = {
      summary: "The route returns with the next advertisement. Add the setting to /etc/sysctl.d as well.",
      commands: [{ host: id, command: shellCommand(["sysctl", "-w", `${key}=2`]) }],
    };
    return [
      {
        class: isIgnored ? "ipv6-ra-ignored-forwarding" : "no-default-route",
        subject: "advertised",
        hosts: [id],
        standing: "oddity",
        summary: `\`${id}\` lacks the default route that a router advertises to \`${neighbour.id}\`.${isIgnored ? " It ignores advertisements because it forwards." : ""}`,
        evidence: [
          [id, "sysctl", `${key} = ${accepts}, forwarding = ${forwards}`],
          [neighbour.id, `${termsOn(neighbour).ip} route`, `default via ${route.gateway} proto ra`],
        ],
        takeOut: (snapshot) =>
          fixed(snapshot, { mend: [{ host: id, operations: [{ kind: "route-append", route }] }] }),
        ...(isIgnored
          ? { manual }
          : { advice: "Check that its network daemon and its firewall accept router advertisements." }),
      },
    ];
  });
