import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check, openNetwork } from "#commands/index.js";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type Result, writeOutSnapshot } from "#model/index.js";
import { changeLive, edit } from "#workspace/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { planOpened } from "../../commands/plan/plan.js";

const node = (number: number): string =>
  `[Match]\nName=eth0\n[Network]\nAddress=10.1.0.${number}/24\nGateway=10.1.0.254\n`;

function site(backend: string): Readonly<Record<string, string>> {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  n1: { role: node, os: debian, configuration: [{ networkd: n1.network }, { k3s: n1.yaml }] }
  n2: { role: node, os: debian, configuration: [{ networkd: n2.network }, { k3s: n2.yaml }] }
  gw: { role: router, device: { links: { lan: [10.1.0.254/24, 10.2.0.254/24] } } }
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] } }
clusters: { c: { servers: [n1], agents: [n2], backend: ${backend} } }
`,
    "n1.network": node(1),
    "n2.network": node(2),
    "n1.yaml": `cluster-init: true\nflannel-backend: ${backend}\n`,
    "n2.yaml": "server: https://10.1.0.1:6443\n",
    "change.yaml":
      "version: 1\nchanges: [{ hosts: role=node, renumber: { from: 10.1.0.0/24, to: 10.2.0.0/24 }, gateway: 10.2.0.254 }]\n",
  };
}

/** The state of node 1 or 2 that is not in its files, as `ip -j` prints it. */
type More = (number: number) => {
  addr?: readonly RawLink[];
  route?: readonly object[];
  fdb?: readonly object[];
};

interface RawLink {
  readonly ifname: string;
  readonly addr_info: readonly { readonly local: string; readonly [key: string]: unknown }[];
  readonly [key: string]: unknown;
}

function localRoutes({ ifname, addr_info }: RawLink): readonly object[] {
  return addr_info.map(({ local }) => ({
    type: "local",
    dst: local,
    dev: ifname,
    table: "local",
    protocol: "kernel",
    scope: "host",
    prefsrc: local,
    flags: [],
  }));
}

function link(
  ifname: string,
  kind: string,
  rest: { address?: string; data?: object; flags?: string[] } = {},
): RawLink {
  const [local, length] = rest.address?.split("/") ?? [];
  return {
    ifname,
    flags: rest.flags ?? ["UP", "LOWER_UP"],
    mtu: 1450,
    link_type: "ether",
    address: `0a:00:00:00:${ifname.length.toString(16).padStart(2, "0")}:0${local?.split(".")[2]?.at(-1) ?? 9}`,
    linkinfo: { info_kind: kind, info_data: rest.data ?? {} },
    addr_info:
      local === undefined ? [] : [{ family: "inet", local, prefixlen: Number(length), scope: "global" }],
  };
}

const tunnel = (number: number, local = `10.1.0.${number}`): RawLink =>
  link("flannel.1", "vxlan", {
    address: `10.42.${number - 1}.0/32`,
    data: { id: 1, local, link: "eth0", port: 8472, learning: false },
  });
const route = (dst: string, dev: string, gateway?: string): object => ({
  ...{ dst, dev, gateway },
  flags: dev === "flannel.1" ? ["onlink"] : [],
});

/** The findings of `check`, and the commands of a renumbering with those of its rollback. */
function evaluate(backend: string, more: More): object {
  return withFiles(site(backend), (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: folder, nix: "never" } as const;
    const files = new Map(renderSnapshot(writeOutSnapshot(orThrow(openNetwork(from)).snapshot)));
    for (const number of [1, 2]) {
      files.delete(`hosts/n${number}/owners.json`);
      for (const name of ["iptables-nft", "iptables-legacy"]) files.set(`hosts/n${number}/${name}.txt`, "");
      files.set(`hosts/n${number}/nft.json`, '{"nftables":[]}');
      files.set(`hosts/n${number}/ipvs.txt`, "IP Virtual Server version 1.2.1 (size=4096)\n");
      const { addr = [], route = [], fdb = [] } = more(number);
      for (const [name, entries] of Object.entries({
        addr,
        fdb,
        route: [...route, ...addr.flatMap(localRoutes)],
      })) {
        const path = `hosts/n${number}/${name}.json`;
        files.set(path, JSON.stringify([...JSON.parse(files.get(path) ?? "[]"), ...entries]));
      }
    }
    const directory = join(folder, "state");
    writeFiles(directory, Object.fromEntries(files));
    const { before, after, details } = orThrow(edit({ from, change: join(folder, "change.yaml") }));
    const ends = orThrow(changeLive(directory, { ...details, before, after: after ?? before }));
    const { outcome, file } = orThrow(
      planOpened(ends, {
        ...{ names: { from: ".", to: "." }, strategy: "auto", version: "0" },
      }),
    );
    const { findings } = orThrow(check({ kind: "live", directory, fleet: from }));
    return {
      outcome: outcome.kind,
      findings: findings.filter(({ severity }) => severity !== "note").map(({ message }) => message),
      steps: file?.phases.flatMap(({ steps }) =>
        steps.map(({ host, operations, revert }) => [host, operations.map(({ command }) => command), revert]),
      ),
    };
  });
}

function orThrow<T>(result: Result<T, { readonly message: string }>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

const NOTHING: More = () => ({});
const CALICO: More = (number) => ({
  addr: [link("cali0123456789a", "veth")],
  route: [{ type: "blackhole", dst: `10.44.${number}.0/26`, protocol: "bird", flags: [] }],
});

describe("Leftovers of an earlier pod network change neither findings nor plan", () => {
  it.each<[string, string, More, More]>([
    ["`flannel.1`", "host-gw", NOTHING, (number) => ({ addr: [tunnel(number)] })],
    [
      "`flannel.1` with an address of long ago, and entries for a deleted node",
      "host-gw",
      NOTHING,
      (number) => ({
        addr: [
          tunnel(number, `10.0.0.${number}`),
          link("flannel-v6.1", "vxlan", { data: { id: 1, port: 8472 } }),
        ],
        route: [route("10.42.7.0/24", "flannel.1", "10.42.7.0")],
        fdb: [
          { mac: "0a:00:00:00:00:07", ifname: "flannel.1", dst: `10.1.0.${3 - number}`, state: "permanent" },
        ],
      }),
    ],
    [
      "`flannel-wg`",
      "vxlan",
      NOTHING,
      (number) => ({
        addr: [link("flannel-wg", "wireguard", { address: `10.42.${number - 1}.0/32` })],
        route: [route("10.42.0.0/16", "flannel-wg")],
      }),
    ],
    [
      "`tunl0` and `kube-ipvs0`",
      "host-gw",
      NOTHING,
      (number) => ({
        addr: [
          link("tunl0", "ipip", { address: `10.45.${number}.1/32` }),
          link("kube-ipvs0", "dummy", { address: "10.43.0.1/32", flags: ["NOARP"] }),
        ],
      }),
    ],
    [
      "all of flannel beside Calico",
      "none",
      CALICO,
      (number) => ({
        addr: [
          ...(CALICO(number).addr ?? []),
          tunnel(number),
          link("cni0", "bridge", { address: `10.42.${number - 1}.1/24`, flags: ["NO-CARRIER", "UP"] }),
        ],
        route: [
          ...(CALICO(number).route ?? []),
          route(`10.42.${2 - number}.0/24`, "flannel.1", `10.42.${2 - number}.0`),
        ],
      }),
    ],
  ])("%s under %s", (_, backend, clean, left) => {
    const expected = evaluate(backend, clean);
    expect(expected).toMatchObject({ outcome: "proved" });
    expect(evaluate(backend, left)).toEqual(expected);
  });

  it("except a `host-gw` route to a deleted node, which `check` reports", () => {
    const left = evaluate("vxlan", () => ({ route: [route("10.42.7.0/24", "eth0", "10.1.0.7")] }));
    const findings = expect.arrayContaining([expect.stringContaining("10.42.7.0/24 via 10.1.0.7")]);
    expect(left).toEqual({ ...evaluate("vxlan", NOTHING), outcome: "proved", findings });
  });
});
