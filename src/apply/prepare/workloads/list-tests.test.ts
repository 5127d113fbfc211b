import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { OVER } from "#model/probes/index.js";
import { listWorkloadTests } from "./list-tests.js";

it.each([
  ["service", 4],
  ["node-port", 2],
  ["load-balancer", 16],
])("A second family displaces no %s from a gate", (wanted, most) => {
  const at = (ip: string) => ({ port: 80, nodePort: 30080, isDns: false, clusterIp: ip, balancers: [ip] });
  const services = Array.from({ length: 20 }, (_, index) => [
    { ...at(`10.43.0.${index}`), name: `shop/s${index}` },
    { ...at(`fd00:43::${index}`), name: `shop/s${index}${OVER.ipv6}`, isIpv6: true as const },
  ]).flat();
  const nodes = new Map([[hostId("n1"), null]]);
  const cluster = { servers: [], nodes, api: null, dns: null, services, policed: new Set<string>() };
  const tests = listWorkloadTests(cluster, new Set(), []);
  expect(tests.filter(({ kind }) => kind === wanted)).toHaveLength(2 * most);
});
