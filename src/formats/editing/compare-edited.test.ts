import { describe, expect, it } from "vitest";
import {
  type BootStep,
  emptyConfiguration,
  type HostConfiguration,
  type K3sConfiguration,
  linkName,
  type Operation,
  operation,
} from "#model/index.js";
import {
  DEFAULT_PREFIX,
  hostPrefix,
  type Ip,
  ipv4,
  parseIPv4,
  parsePrefix,
  prefix,
} from "#model/ip/index.js";
import { addRoute, ask, removeRoute } from "../../../test/contract/edits.js";
import { compareEdited } from "./compare-edited.js";
import type { Edit, EditedRoute } from "./edit.js";
import { formatRoute } from "./keys.js";

const eth0 = linkName("eth0");
const source = { file: "f", line: 1, column: 1 };

function address(text: string): Ip {
  return parseIPv4(text) ?? ipv4(0);
}

function boot(...operations: readonly Operation[]): HostConfiguration {
  const steps: readonly BootStep[] = operations.map((each) => ({
    operation: each,
    source,
    unit: "u",
    onRefusal: "continue",
  }));
  return { ...emptyConfiguration(), steps };
}

function has(text: string, link = eth0): Operation {
  const [ip = "", length] = text.split("/");
  return {
    kind: "address-add",
    address: operation.address({ link, ip: address(ip), length: Number(length) }),
  };
}

function routes(
  destination: string,
  via: string,
  more: { readonly isOnlink?: boolean; readonly metric?: number } = {},
): Operation {
  const network = parsePrefix(destination) ?? DEFAULT_PREFIX;
  return {
    kind: "route-add",
    route: operation.route({
      destination: network,
      gateway: address(via),
      link: eth0,
      protocol: "static",
      ...more,
    }),
  };
}

function differences(
  before: HostConfiguration,
  edits: readonly Edit[],
  after: HostConfiguration,
): readonly string[] {
  return compareEdited(before, edits, after).map(({ kind, text }) => `${kind} ${text}`);
}

const gateway = (text: string | null, isOnlink = false): Edit => ({
  subject: "gateway",
  link: eth0,
  from: null,
  to: text === null ? null : { link: eth0, gateway: address(text), isOnlink },
});
const wider: Edit = {
  subject: "address",
  link: eth0,
  from: { address: address("10.0.0.2"), length: 24 },
  to: { address: address("10.0.0.2"), length: 16 },
};

describe("compareEdited", () => {
  it("finds nothing if exactly the requested change was made", () => {
    const before = boot(has("10.0.0.2/24"), has("10.1.0.2/24"));
    expect(differences(before, [], before)).toEqual([]);
    expect(differences(before, [wider], boot(has("10.0.0.2/16"), has("10.1.0.2/24")))).toEqual([]);
  });

  it("reports missing and unrequested changes", () => {
    const before = boot(has("10.0.0.2/24"), has("10.1.0.2/24"));
    expect(differences(before, [wider], boot(has("10.0.0.2/16"), has("10.1.0.2/16")))).toEqual([
      "missing 10.1.0.2/24 dev eth0",
      "unasked 10.1.0.2/16 dev eth0",
    ]);
    expect(differences(before, [wider], before)).toEqual([
      "missing 10.0.0.2/16 dev eth0",
      "unasked 10.0.0.2/24 dev eth0",
    ]);
  });

  it("detects reordered addresses: the first in a network is the primary", () => {
    const before = boot(has("10.0.0.2/24"), has("10.0.0.3/24"));
    expect(differences(before, [], boot(has("10.0.0.3/24"), has("10.0.0.2/24")))).toEqual([
      "unasked address list in a different order",
    ]);
  });

  it("keeps a replaced address in its place", () => {
    const before = boot(has("10.0.0.2/24"), has("10.0.0.3/24"));
    const edits = [ask.replace("eth0", "10.0.0.2/24", "10.0.0.9/24")];
    expect(differences(before, edits, boot(has("10.0.0.9/24"), has("10.0.0.3/24")))).toEqual([]);
    expect(differences(before, edits, boot(has("10.0.0.3/24"), has("10.0.0.9/24")))).toEqual([
      "unasked address list in a different order",
    ]);
  });

  it("reports a route that moves before its address", () => {
    const steps = [has("10.0.0.2/24"), routes("default", "10.0.0.1")];
    expect(differences(boot(...steps), [], boot(...steps.toReversed()))).toEqual([
      "unasked a different position for address-add eth0",
    ]);
  });

  it("allows a new fact in any position", () => {
    const before = boot(has("10.0.0.2/24"));
    const added: Edit = {
      subject: "address",
      link: eth0,
      from: null,
      to: { address: address("10.0.0.9"), length: 24 },
    };
    expect(differences(before, [added], boot(has("10.0.0.9/24"), has("10.0.0.2/24")))).toEqual([]);
    expect(differences(before, [added], before)).toEqual(["missing 10.0.0.9/24 dev eth0"]);
  });

  it("accepts a new gateway with or without its on-link route, but only if requested", () => {
    const before = boot(routes("default", "10.0.0.1"));
    const toGateway: Operation = {
      kind: "route-add",
      route: operation.route({ destination: hostPrefix(address("10.9.0.1")), link: eth0 }),
    };
    const after = boot(toGateway, routes("default", "10.9.0.1"));
    expect(differences(before, [gateway("10.9.0.1", true)], after)).toEqual([]);
    expect(
      differences(
        before,
        [gateway("10.9.0.1", true)],
        boot(routes("default", "10.9.0.1", { isOnlink: true })),
      ),
    ).toEqual([]);
    expect(differences(before, [gateway("10.9.0.1", true)], boot(routes("default", "10.9.0.1")))).toEqual([
      "missing default via 10.9.0.1 dev eth0 onlink",
      "unasked default via 10.9.0.1 dev eth0",
    ]);
    expect(differences(after, [gateway(null)], boot())).toEqual([]);
    expect(differences(before, [], after)).toContain("unasked 10.9.0.1/32 dev eth0");
  });

  it("matches a route without a metric against any metric", () => {
    const route: EditedRoute = {
      destination: prefix(address("10.7.0.0"), 16),
      gateway: address("10.0.0.1"),
      link: eth0,
      metric: null,
      isOnlink: false,
    };
    expect(formatRoute(route)).toBe("10.7.0.0/16 via 10.0.0.1 dev eth0");
    const after = boot(routes("10.7.0.0/16", "10.0.0.1", { metric: 100 }));
    expect(differences(boot(), [addRoute(route)], after)).toEqual([]);
    expect(differences(after, [removeRoute(route)], boot())).toEqual([]);
    expect(differences(boot(), [addRoute({ ...route, metric: 5 })], after)).toEqual([
      "missing 10.7.0.0/16 via 10.0.0.1 dev eth0 metric 5",
      "unasked 10.7.0.0/16 via 10.0.0.1 dev eth0 metric 100",
    ]);
  });

  it("compares everything that is not edited", () => {
    const sysctl: Operation = { kind: "sysctl", key: "ip_forward", value: 1 };
    expect(differences(boot(sysctl), [], boot())).toEqual(['missing sysctl {"key":"ip_forward","value":1}']);
    const unread = {
      ...boot(),
      issues: [{ code: "x/y", severity: "unmodelled", message: "Odd.", source, hint: "" }],
    } as const;
    expect(differences(boot(), [], unread)).toEqual(["unasked x/y: Odd."]);
  });

  it("distinguishes the k3s flags", () => {
    const k3s: K3sConfiguration = {
      role: "server",
      nodeIp: address("10.0.0.2"),
      flannelBackend: "vxlan",
      flannelLink: null,
      podCidr: null,
      serviceCidr: null,
      server: "https://10.0.0.1:6443",
      tlsSans: [],
      isClusterInit: false,
      source,
    };
    const before = { ...boot(), k3s };
    const after = {
      ...boot(),
      k3s: { ...k3s, nodeIp: address("10.0.0.3"), flannelBackend: "host-gw" },
    } as const;
    const edits: readonly Edit[] = [
      { subject: "node-ip", link: null, from: null, to: "10.0.0.3" },
      { subject: "flannel-backend", link: null, from: null, to: "host-gw" },
    ];
    expect(differences(before, edits, after)).toEqual([]);
    expect(differences(before, edits.slice(0, 1), after)).toEqual([
      "missing flannel-backend vxlan",
      "unasked flannel-backend host-gw",
    ]);
    const moved: Edit = { subject: "server", link: null, from: null, to: "https://10.0.0.9:6443" };
    expect(differences(before, [moved], { ...before, k3s: { ...k3s, server: moved.to } })).toEqual([]);
  });

  it("lets a VLAN take over the MTU of the link below it", () => {
    const vlan: Operation = {
      kind: "link-add",
      link: {
        name: linkName("eth0.7"),
        type: { kind: "vlan", id: 7, lower: eth0 },
        mac: null,
        mtu: 1500,
        isUp: false,
        hasCarrier: false,
        master: null,
        isNoArp: false,
        source: null,
      },
    };
    const after: Operation = { ...vlan, link: { ...vlan.link, mtu: 9000 } };
    const set: Operation = { kind: "link-mtu", link: eth0, mtu: 9000 };
    expect(
      differences(boot(vlan), [{ subject: "mtu", link: eth0, from: null, to: 9000 }], boot(set, after)),
    ).toEqual([]);
    expect(differences(boot(vlan), [], boot(after))).toEqual([
      "missing mtu 1500 dev eth0.7",
      "unasked mtu 9000 dev eth0.7",
    ]);
  });
});
