import { describe, expect, it } from "vitest";
import { bootHost, emptyConfiguration, hostId, linkName, operation } from "#model/index.js";
import { at, buildHost, buildSnapshot, ip } from "../../../test/builders/fleet-builder.js";
import { buildIncident } from "../../../test/builders/incident-fleet.js";
import { configure, lines, refusal, routeStep, runRule } from "../../../test/builders/rule-case.js";
import { bootRefused } from "./boot-refused.js";
import { nextHopNotOnlink } from "./next-hop-not-onlink.js";
import { twoDefaultRoutes } from "./two-default-routes.js";

const PLACE = at("machines/nl-k8s-01/networking.nix", 14, 9);
const REPORTED = "10.0.0.0/16 via 10.0.0.1 dev enp1s0";
const SAID =
  "Expected a route that the kernel takes, found one that it refuses: `Error: Nexthop has invalid gateway.`";

describe("next-hop-not-onlink", () => {
  it("names the gateway, the connected prefixes and both remedies for the reported fix, word for word", () => {
    const findings = runRule(nextHopNotOnlink, {
      snapshot: buildIncident(),
      configurations: configure({ "nl-k8s-01": { steps: [routeStep(REPORTED, PLACE)] } }),
      issues: [refusal("invalid-gateway", PLACE, SAID)],
    });
    expect(findings).toMatchObject([
      {
        rule: "next-hop-not-onlink",
        severity: "error",
        message:
          "Gateway `10.0.0.1` is not in any subnet of `nl-k8s-01`, so the route `10.0.0.0/16 via 10.0.0.1` will be rejected at boot.",
        host: "nl-k8s-01",
        source: PLACE,
        evidence: ["connected subnets on `nl-k8s-01`: `10.10.0.0/16` on `enp1s0`", SAID],
        wayOut:
          "Use a gateway in a connected subnet, such as `10.10.0.1` (`r5c`). If `10.0.0.1` really is on this link, add `onlink` to the route.",
      },
    ]);
  });

  it("understands the messages of a real boot", () => {
    const address = operation.address({
      link: linkName("enp1s0"),
      ip: ip("10.10.0.2"),
      length: 16,
      source: PLACE,
    });
    const step = { source: at("n.nix", 3), unit: "network", onRefusal: "continue" } as const;
    const steps = [
      { ...step, operation: { kind: "link-up", link: linkName("enp1s0") } as const },
      { ...step, operation: { kind: "address-add", address } as const },
      routeStep("default via 10.10.0.1 dev enp1s0", at("n.nix", 7)),
      routeStep("default via 10.10.0.9 dev enp1s0", at("n.nix", 8)),
      routeStep(REPORTED, PLACE),
    ];
    const configurations = configure({ "nl-k8s-01": { steps } });
    const hardware = buildHost("nl-k8s-01", { links: { enp1s0: {} } }).links;
    const id = hostId("nl-k8s-01");
    const configuration = configurations.get(id) ?? emptyConfiguration();
    const booted = bootHost({ id, configuration, hardware, sysctls: new Map() });
    const snapshot = { hosts: new Map([[id, booted.host]]), segments: [] };
    const given = { snapshot, configurations, issues: booted.issues };
    expect(runRule(nextHopNotOnlink, given).map(({ host, source }) => [host, source])).toEqual([[id, PLACE]]);
    expect(lines(runRule(twoDefaultRoutes, given))).toEqual([
      "warning nl-k8s-01: The kernel on `nl-k8s-01` rejects `default via 10.10.0.9`: a default route with metric 0 already exists.",
    ]);
    expect(runRule(bootRefused, given)).toEqual([]);
  });

  it("suggests no gateway if no host in the prefix forwards", () => {
    const r5c = { links: { "br-lan": { on: "main", addresses: ["10.0.0.1/16", "10.10.0.1/16"] } } };
    const [finding] = runRule(nextHopNotOnlink, {
      snapshot: buildIncident({ routes: [], hosts: { r5c } }),
      configurations: configure({ "nl-k8s-01": { steps: [routeStep(REPORTED, PLACE)] } }),
      issues: [refusal("invalid-gateway", PLACE)],
    });
    expect(finding?.wayOut).toBe(
      "Give a router an address in a connected subnet and use that as the gateway. If `10.0.0.1` really is on this link, add `onlink` to the route.",
    );
  });

  it("does not suggest a neighbour as the gateway only because it forwards", () => {
    const links = (address: string) => ({ e0: { on: "main", addresses: [address] } });
    const snapshot = buildSnapshot({
      a: { links: links("10.5.0.1/24"), routes: ["default via 10.0.0.1 dev e0"] },
      b: { links: links("10.5.0.2/24"), sysctls: { ip_forward: 1 } },
    });
    expect(runRule(nextHopNotOnlink, { snapshot })[0]?.wayOut).toContain("Give a router an address");
  });

  it("finds the same in a live table, where the route survives from a wider prefix", () => {
    const snapshot = buildIncident({ routes: [REPORTED] });
    const findings = runRule(nextHopNotOnlink, { snapshot });
    expect(findings).toHaveLength(4);
    expect(lines(findings)[0]).toBe(
      "error nl-k8s-01: Gateway `10.0.0.1` is not in any subnet of `nl-k8s-01`, so the route `10.0.0.0/16 via 10.0.0.1` will be lost at the next reboot or link flap.",
    );
  });

  it("says nothing of the same route with `onlink`, or by a gateway inside the prefix", () => {
    const snapshot = buildIncident({ routes: [`${REPORTED} onlink`, "10.11.0.0/16 via 10.10.0.1"] });
    expect(runRule(nextHopNotOnlink, { snapshot })).toEqual([]);
  });

  it("blames only the host that lacks the route if several share the file", () => {
    const steps = [routeStep(REPORTED, PLACE)];
    const wide = { links: { enp1s0: { on: "main", addresses: ["10.10.0.3/8"] } }, routes: [REPORTED] };
    const findings = runRule(nextHopNotOnlink, {
      snapshot: buildIncident({ hosts: { "nl-k8s-04": wide } }),
      configurations: configure({ "nl-k8s-01": { steps }, "nl-k8s-04": { steps } }),
      issues: [refusal("invalid-gateway", PLACE)],
    });
    expect(findings.map((finding) => finding.host)).toEqual(["nl-k8s-01"]);
  });

  it("reports a refusal that matches no known step", () => {
    const findings = runRule(nextHopNotOnlink, {
      snapshot: buildIncident(),
      issues: [refusal("invalid-gateway", null, SAID)],
    });
    expect(lines(findings)).toEqual([`error fleet: ${SAID}`]);
  });
});
