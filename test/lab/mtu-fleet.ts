import { distinctBy } from "#model/index.js";
import { withRandomIpv6 } from "./dual-stack-fleet.js";
import type { FleetSpecification, FlowQuestion, HostSpecification } from "./fleet-specification.js";
import { randomFleet } from "./random-fleet.js";
import { type RandomSource, randomSource } from "./random-source.js";

/** Candidate MTUs: common ones, those offset by a VLAN tag (4 bytes) or a tunnel (50), and small ones. */
const MTUS = [9000, 9000, 1500, 1500, 1500, 1504, 1503, 1450, 1454, 1400, 2000, 600, 1600, 8950] as const;
const SIZES = ["full", "full", "full", 1500, 1504, 1505, 1450, 1455, 1550, 9000] as const;
const PROFILES = ["flat", "routers-in-a-row", "multi-leg", "bridged", "overlay", "overlay"] as const;

/**
 * A random fleet with random MTUs. No host sends redirects or has two default routes with the same metric: the kernel's memory of those
 * would send a flow's second packet along a different path from the first.
 */
export function randomMtuFleet(seed: number): FleetSpecification {
  const random = randomSource(seed * 7 + 3);
  const fleet = randomFleet(seed, PROFILES[seed % PROFILES.length]);
  return {
    ...fleet,
    origin: `mtu ${fleet.origin}`,
    hosts: fleet.hosts.map((host) => withMtus(random, host)),
  };
}

/** The same with IPv6. Its redirects can only be turned off at the receiver, and a hash chooses anew among next hops for each socket. */
export function randomIpv6MtuFleet(seed: number): FleetSpecification {
  const fleet = withRandomIpv6(seed, randomMtuFleet(seed));
  const hosts = fleet.hosts.map((host) => ({
    ...host,
    sysctls: [
      ...host.sysctls,
      ...[...host.ports, ...host.bridges].map(({ link }) => `ipv6.conf.${link}.accept_redirects=0`),
    ],
    routes: distinctBy(host.routes, (line) => line.split(" ")[0]),
  }));
  return { ...fleet, hosts };
}

function withMtus(random: RandomSource, host: HostSpecification): HostSpecification {
  const ports = host.ports.map(({ link }) => `${link} mtu ${random.pick(MTUS)}`);
  const bridges = host.bridges
    .filter(() => random.chance(0.4))
    .map(({ link }) => `${link} mtu ${random.pick(MTUS)}`);
  const tunnels = host.vxlans.map(({ link }) => `${link} mtu ${random.pick(MTUS) - 50}`);
  // The MTU of a tunnel's lower link may shrink later.
  const later = ports.filter(() => host.vxlans.length > 0 && random.chance(0.3));
  const shrunk = later.map((line) => line.replace(/\d+$/, String(random.pick(MTUS))));
  const links = [...host.ports, ...host.bridges, ...host.vxlans].map(({ link }) => link);
  const silent = ["all", ...links].map((link) => `conf.${link.replaceAll(".", "/")}.send_redirects=0`);
  return {
    ...host,
    mtus: [...ports, ...bridges, ...tunnels, ...shrunk],
    sysctls: [...host.sysctls, ...silent],
    routes: host.routes.filter((line, index) => !isCompetingDefault(host, line, index)),
  };
}

function isCompetingDefault(host: HostSpecification, line: string, index: number): boolean {
  return line.startsWith("default") && host.routes.findIndex((other) => other.startsWith("default")) < index;
}

/** A limited number of questions, each with a size. */
export function sizedQuestions(
  questions: readonly FlowQuestion[],
  { seed, most }: { readonly seed: number; readonly most: number },
): readonly FlowQuestion[] {
  const random = randomSource(seed + 11);
  return random
    .shuffled(questions)
    .slice(0, most)
    .map((question) => ({ ...question, size: random.pick(SIZES) }));
}
