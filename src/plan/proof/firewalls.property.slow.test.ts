import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Flow, StagedHost } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import {
  buildWorld,
  classifyHosts,
  evaluateFlow,
  ownedAddresses,
  packetsOf,
  sortVerdicts,
  type Verdict,
} from "#simulate/dataplane/index.js";
import { allStates } from "../../../test/builders/brute-force.js";
import { filtersOf } from "../../../test/builders/firewall-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type StagedNetwork, stagedNetwork } from "../../../test/builders/random-network.js";
import { symmetricNetwork } from "../../../test/builders/symmetric-network.js";
import { randomSource } from "../../../test/lab/random-source.js";
import { fill, some } from "../../../test/netfilter/phrases.js";
import { provePhase } from "./index.js";

const PORT = { protocol: "tcp", number: 6443 } as const;

const MATCH = "<!;;> <-s $network;-d $network;-s $address/31;-s $own;-d $own;-p tcp;-p udp;-p icmp>";
const RULES = [
  `-A <INPUT;FORWARD;OUTPUT> ${MATCH} -j <DROP;DROP;ACCEPT>`,
  "-A INPUT -s $address -p <tcp --dport 6443;tcp --dport 80;udp --dport 8472> -j DROP",
  "-A <INPUT;FORWARD> -m conntrack --ctstate <INVALID;NEW> -j DROP",
  "-t raw -A PREROUTING -m rpfilter --invert -j DROP",
  `-t nat -A POSTROUTING ${MATCH} -j <MASQUERADE;SNAT --to $own>`,
  "-t nat -A <PREROUTING;OUTPUT> -d $network -p tcp <-m statistic --probability 0.5;> -j DNAT --to <$address;$own;:80>",
];

/** Mostly the same rules on every host, each with its own addresses, so that hosts stay equivalent. `more` is prepended. */
function withFirewalls(network: StagedNetwork, seed: number, more: readonly string[] = []): StagedNetwork {
  const addresses = ownedAddresses(network.hosts.flatMap(({ stages }) => stages)).map(formatIp);
  const hosts = network.hosts.map((host, index): StagedHost => {
    const random = randomSource(seed % 4 === 0 ? seed + index : seed);
    const names = {
      addresses,
      own: [...ownedAddresses(host.stages).map(formatIp), "10.9.9.9"],
      links: [],
      ports: [],
      macs: [],
    };
    const rules = some(random.between(1, 3), () => fill(random, names, random.pick(RULES)));
    const filters = filtersOf({ id: host.id, links: [] }, [...more, ...rules]);
    return { ...host, stages: host.stages.map((stage) => ({ ...stage, ...filters })) };
  });
  return { ...network, hosts };
}

function flowsOf({ hosts }: StagedNetwork): readonly Flow[] {
  const targets = ownedAddresses(hosts.flatMap(({ stages }) => stages));
  return hosts.flatMap(({ id: from }) =>
    targets.flatMap((to) => [
      { from, to },
      { from, to, port: PORT },
    ]),
  );
}

/** A flow's verdicts in each state, each as a separate world; the first is the current network. */
function bruteForce({ hosts, segments }: StagedNetwork): (flow: Flow) => readonly (readonly Verdict[])[] {
  const worlds = allStates(hosts).map((state) => buildWorld(state, segments));
  return (flow) =>
    worlds.map(
      (world) =>
        evaluateFlow(
          world,
          { host: world.indexOf.get(flow.from) ?? -1, to: flow.to, ...packetsOf(flow) },
          false,
        ).verdicts,
    );
}

function prove(network: StagedNetwork): (flow: Flow) => readonly Verdict[] | undefined {
  const proof = provePhase({
    ...network,
    demandOf: () => "any",
    connectionsOf: () => [{ port: PORT }],
    labels: new Map(),
    maxWalks: 1e7,
  });
  return (flow) => (proof.kind === "proved" ? proof.lookup(flow)?.verdicts : undefined);
}

const networks = fc.oneof(symmetricNetwork(4, 2), stagedNetwork(4, 2));

describe("The proof with firewalls", () => {
  it("matches brute force for every ping and connection, even when it folds hosts", async () => {
    let folded = 0;
    await fc.assert(
      fc.property(networks, fc.nat(), (bare, seed) => {
        const network = withFirewalls(bare, seed);
        const [proved, evaluated] = [prove(network), bruteForce(network)];
        folded += Number(
          new Set(classifyHosts(network.hosts, network.segments).names).size < network.hosts.length,
        );
        expect(flowsOf(network).map(proved)).toEqual(
          flowsOf(network).map((flow) => sortVerdicts(evaluated(flow).flat())),
        );
      }),
      { numRuns: runs(200) },
    );
    expect(folded).toBeGreaterThan(0);
  });

  it("proves a working flow through an unknown match only if it works in all states, whatever the match does", async () => {
    const secrets = fc.constantFrom(
      "-s 10.0.0.0/24",
      "-i e0",
      "-p tcp",
      "-m addrtype ! --dst-type LOCAL",
      "-m rpfilter --invert",
      "-m conntrack --ctstate INVALID",
    );
    let kept = 0;
    await fc.assert(
      fc.property(networks, fc.nat(), secrets, (bare, seed, secret) => {
        const rules = (match: string): readonly string[] => [
          `-t mangle -A PREROUTING ${match} -j DROP`,
          "-A INPUT -m conntrack --ctstate UNTRACKED -j DROP",
        ];
        const proved = prove(withFirewalls(bare, seed, rules("-m secret")));
        const evaluated = bruteForce(withFirewalls(bare, seed, rules(secret)));
        for (const flow of flowsOf(bare).filter((each) => String(proved(each)) === "delivered")) {
          const [now, ...later] = evaluated(flow).map(String);
          if (now !== "delivered") continue;
          kept += 1;
          expect(later.filter((verdicts) => verdicts !== now)).toEqual([]);
        }
      }),
      { numRuns: runs(100) },
    );
    expect(kept).toBeGreaterThan(0);
  });
});
