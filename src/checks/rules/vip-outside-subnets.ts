import { type Host, isDescribedByFacts, networkOf, type Route } from "#model/index.js";
import { contains, FAMILIES, familyOf, formatIp, formatUrlHost, type Ip } from "#model/ip/index.js";
import { kubeVipAddressOf } from "#model/pools/index.js";
import { type ClusterView, clustersOf, endpointOf } from "../facts/cluster-view.js";
import { findStranded } from "../facts/pool-facts.js";
import { allAddresses } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/** A virtual IP that no packet can reach, usually because the servers have left its subnet. */
export const vipOutsideSubnets = defineRule({
  name: "vip-outside-subnets",
  families: FAMILIES,
  title: "A virtual IP is outside the servers' subnets",
  explanation:
    "A virtual IP moves between servers by ARP, which works only in their subnet. Elsewhere it needs BGP or a route, or nodes and clients lose the API.",
  harm: "breaks",
  check: (input) => clustersOf(input).flatMap((cluster) => checkCluster(input, cluster)),
});

function checkCluster(input: CheckInput, { name, vip, members, source }: ClusterView): readonly Found[] {
  const servers = members.flatMap(({ host, isServer }) => (isServer ? host : []));
  if (vip === null || familyOf(vip) !== input.family) return [];
  if (findStranded(input, servers, [{ first: vip, last: vip }]).length === 0) return [];
  const isOfProxy = allAddresses(input.snapshot).some(
    ({ host, address }) => address.ip === vip && !servers.includes(host),
  );
  const isRouted = input.balancers?.objects.some(({ content }) =>
    [content["bgp_enable"], content["vip_routingtable"]].includes("true"),
  );
  if (isOfProxy || isRouted) return [];
  const address = formatIp(vip);
  const isNear = (host: Host | undefined): boolean =>
    host?.addresses.some((own) => contains(networkOf(own), vip)) === true;
  const isOfServers =
    servers.some((host) => isNear(host) || isNear(input.today?.hosts.get(host.id))) ||
    input.balancers?.objects.some((object) => kubeVipAddressOf(object) === vip);
  const mayBeProxy = !isOfServers && servers.every((host) => isRoutedOn(input, host, vip));
  const rest = mayBeProxy
    ? "so it works only if a load balancer behind their router has it"
    : "and no route leads it to them";
  return [
    {
      severity: mayBeProxy ? "warning" : "error",
      message: `The virtual IP \`${address}\` of \`${name}\` is in no subnet of its servers, ${rest}.`,
      host: null,
      source,
      evidence: fewLines(
        members.flatMap((member) =>
          endpointOf(member) === formatUrlHost(vip) ? `\`${member.host.id}\` joins through it` : [],
        ),
      ),
      wayOut:
        "Keep its subnet until a change file with `vip` has moved it. If a router or a load balancer serves it, add that device and its route to the fleet file.",
    },
  ];
}

/** Whether a server's router has a route to an address, or may have one. */
function isRoutedOn({ snapshot }: CheckInput, server: Host, ip: Ip): boolean {
  const leads = ({ type, destination }: Route): boolean => type === "unicast" && contains(destination, ip);
  return server.routes.filter(leads).some(({ gateway }) => {
    const router = allAddresses(snapshot).find(({ address }) => address.ip === gateway)?.host;
    return router === undefined || isDescribedByFacts(router) || router.routes.some(leads);
  });
}
