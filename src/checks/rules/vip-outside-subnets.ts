import { type Host, isDescribedByFacts, networkOf, type Route } from "#model/index.js";
import { contains, FAMILIES, familyOf, formatIp, formatUrlHost, type Ip } from "#model/ip/index.js";
import { isInRange, kubeVipAddressOf, type MovingAddress } from "#model/pools/index.js";
import { type ClusterView, clustersOf, endpointOf } from "../facts/cluster-view.js";
import { describeRouter, findStranded } from "../facts/find-stranded.js";
import { movingAddressesOf } from "../facts/moving-addresses.js";
import { allAddresses } from "../facts/topology.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check A cluster's `vip` is in no subnet on the servers' segments, and neither BGP nor a route leads to it, so
 * clients cannot reach it. This is only a warning if the address may belong to a load balancer behind the router.
 *
 * The same goes for the address of a Service that kube-vip announces without a pool, and for an address that is in the
 * servers' subnet, but outside the smaller one of their gateway.
 *
 * **Fix:** [Move it](cluster.md#control-plane), correct the prefix length, or add the device that serves it to the
 * fleet file.
 */
export const vipOutsideSubnets = defineRule({
  name: "vip-outside-subnets",
  families: FAMILIES,
  title: "A virtual IP is outside the servers' subnets",
  explanation:
    "A virtual IP moves between servers by ARP, which works only in their subnet. Elsewhere it needs BGP or a route, or nodes and clients lose the API.",
  harm: "breaks",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const { objects = [], pools = [] } = input.balancers ?? {};
  if (objects.some(({ content }) => [content["bgp_enable"], content["vip_routingtable"]].includes("true")))
    return [];
  // `pool-outside-subnets` reports the addresses in pools. Only kube-vip serves a Service without one.
  const ofServices = movingAddressesOf(input).filter(
    ({ ip, isOfService, program }) =>
      isOfService &&
      program === "kube-vip" &&
      !pools.some(({ ranges }) => ranges.some((range) => isInRange(range, ip))),
  );
  return [
    ...clustersOf(input).flatMap((cluster) => checkCluster(input, cluster)),
    ...ofServices.flatMap((address) => checkService(input, address)),
  ];
}

function checkService(input: CheckInput, { ip, use, candidates }: MovingAddress): readonly Found[] {
  const hosts = candidates.flatMap((id) => input.snapshot.hosts.get(id) ?? []);
  const stranded =
    familyOf(ip) === input.family ? findStranded(input, hosts, [{ first: ip, last: ip }]) : null;
  if (stranded === null) return [];
  const what = `\`${formatIp(ip)}\`, ${use}`;
  return [
    {
      severity: "error",
      message: `No subnet of the nodes contains ${what}, and no route leads it to them.`,
      host: null,
      source: null,
      evidence: [],
      wayOut:
        "Let the Service request an address in their subnet, or add the router's route to the fleet file.",
      ...(stranded.router !== null && describeRouter(stranded.router, what)),
    },
  ];
}

function checkCluster(input: CheckInput, { name, vip, members, source }: ClusterView): readonly Found[] {
  const servers = members.flatMap(({ host, isServer }) => (isServer ? host : []));
  if (vip === null || familyOf(vip) !== input.family) return [];
  const stranded = findStranded(input, servers, [{ first: vip, last: vip }]);
  if (stranded === null) return [];
  const isOfProxy = allAddresses(input.snapshot).some(
    ({ host, address }) => address.ip === vip && !servers.includes(host),
  );
  if (isOfProxy) return [];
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
      ...(stranded.router !== null &&
        describeRouter(stranded.router, `the virtual IP \`${address}\` of \`${name}\``)),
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
