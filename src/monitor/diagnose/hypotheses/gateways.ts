import { grouped, type Host, isDefaultRoute, type Route, routeText } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { isRead } from "../scene/scene.js";
import type { Hypothesis, Suspect } from "./hypothesis.js";

/** Hosts whose default gateway is not that of their neighbours. */
export const suspectGateways: Suspect = (scene) =>
  scene.lans.flatMap((lan) => {
    const defaults = grouped(lan, ({ link }) => link).flatMap(([{ host, link }]) => {
      const route = host.routes.find((each) => isDefaultRoute(each) && each.link === link.name);
      return isRead(host) && route?.gateway != null ? [{ host, route }] : [];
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
      [id, "ip route", routeText(route)],
      [model.host.id, "ip route", routeText(model.route)],
    ],
    mend: [
      {
        host: id,
        operations: [{ kind: "route-replace", route: { ...route, gateway: model.route.gateway } }],
      },
    ],
  };
}
