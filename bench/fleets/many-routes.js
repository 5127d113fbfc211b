import { networkOf, times } from "./large-router.js";

/**
 * A host with static routes, in each config format that Pointsman edits, and two routers next to it.
 *
 * @typedef {{ readonly version: 4 | 6, readonly length: number, readonly ipOf: (host: number) => string, readonly networkOf: (n: number) => string }} Family
 * @typedef {{ readonly address: string, readonly to: string, readonly via: string }} Route
 * @typedef {Family & { readonly own: string, readonly routes: readonly Route[] }} Routed
 */

/** @type {Readonly<Record<string, Family>>} */
export const ROUTE_FAMILIES = {
  ipv4: { version: 4, length: 24, ipOf: (host) => `192.0.2.${host}`, networkOf },
  ipv6: {
    version: 6,
    length: 64,
    ipOf: (host) => `2001:db8::${host}`,
    networkOf: (n) => `2001:db8:1:${(n + 1).toString(16)}::`,
  },
};

/**
 * The router that the routes lead to before and after; 0 if there are none.
 *
 * @type {Readonly<Record<string, readonly [number, number]>>}
 */
export const ROUTE_CHANGES = { add: [0, 2], remove: [2, 0], change: [2, 3] };

/** @type {Readonly<Record<string, { readonly path: string, readonly write: (host: Routed) => readonly string[] }>>} */
export const ROUTE_FORMATS = {
  netplan: {
    path: "a.yaml",
    write: ({ own, routes }) => [
      `network:\n  version: 2\n  ethernets:\n    eth0:\n      accept-ra: false\n      addresses: ["${own}"]\n      routes:`,
      ...routes.map(({ to, via }) => `        - to: "${to}"\n          via: "${via}"`),
    ],
  },
  networkd: {
    path: "a.network",
    write: ({ own, routes }) => [
      `[Match]\nName=eth0\n\n[Network]\nIPv6AcceptRA=no\nAddress=${own}`,
      ...routes.map(({ to, via }) => `\n[Route]\nDestination=${to}\nGateway=${via}`),
    ],
  },
  networkmanager: {
    path: "a.nmconnection",
    write: ({ version, own, routes }) => [
      "[connection]\nid=lan\nuuid=5f1b7c1e-2a43-4c6e-9d55-0a1b2c3d4e5f\ntype=ethernet\ninterface-name=eth0",
      `\n[ipv${version === 4 ? 6 : 4}]\nmethod=disabled\n\n[ipv${version}]\nmethod=manual\naddress1=${own}`,
      ...routes.map(({ to, via }, n) => `route${n + 1}=${to},${via}`),
    ],
  },
  ifupdown: {
    path: "interfaces",
    write: ({ version, own, routes }) => [
      `auto eth0\niface eth0 ${version === 4 ? "inet static" : "inet6 static\n\taccept_ra 0"}\n\taddress ${own}`,
      ...routes.flatMap(({ to, via }) => [
        `\tup ip -${version} route add ${to} via ${via} dev eth0`,
        `\tdown ip -${version} route del ${to} via ${via} dev eth0`,
      ]),
    ],
  },
  uci: {
    path: "network",
    write: ({ version, own, routes }) => [
      "config interface 'lan'\n\toption device 'eth0'\n\toption proto 'static'",
      `\tlist ${version === 4 ? "ipaddr" : "ip6addr"} '${own}'`,
      ...routes.flatMap(({ to, via }) => [
        `\nconfig ${version === 4 ? "route" : "route6"}\n\toption interface 'lan'`,
        `\toption target '${to}'\n\toption gateway '${via}'`,
      ]),
    ],
  },
  nixos: {
    path: "a.nix",
    write: ({ version, length, ipOf, routes }) => [
      "{\n  networking = {\n    useDHCP = false;\n    firewall.enable = false;",
      `    interfaces.eth0.ipv${version}.addresses = [ { address = "${ipOf(1)}"; prefixLength = ${length}; } ];`,
      `    interfaces.eth0.ipv${version}.routes = [`,
      ...routes.map(
        ({ address, to, via }) =>
          `      { address = "${address}"; prefixLength = ${to.split("/")[1]}; via = "${via}"; }`,
      ),
      "    ];\n  };\n}",
    ],
  },
  routeros: {
    path: "a.rsc",
    write: ({ own, routes }) => [
      "/interface ethernet\nset [ find default-name=ether1 ] name=eth0",
      `/ip address\nadd address=${own} interface=eth0\n/ip route`,
      ...routes.map(({ to, via }) => `add distance=1 dst-address=${to} gateway=${via}`),
    ],
  },
};

/**
 * The directories `before` and `after`, and a change file that leads from one to the other.
 *
 * @param {{ readonly format: string, readonly family: Family, readonly routers: readonly [number, number] }} job
 * @param {number} size
 * @returns {import("./large-router.js").Files}
 */
export function manyRoutes({ format, family, routers }, size) {
  const { ipOf, length, version } = family;
  const { path = "", write } = ROUTE_FORMATS[format] ?? {};
  const [before = [], after = []] = routers.map((router) =>
    times(router === 0 ? 0 : size, family.networkOf).map((address) => ({
      address,
      to: `${address}/${length}`,
      via: ipOf(router),
    })),
  );
  const any = version === 4 ? "0.0.0.0" : "::";
  const gateway = { address: any, to: `${any}/0`, via: ipOf(3) };
  const files = Object.entries({ before, after }).flatMap(([folder, routes]) => [
    [
      `${folder}/${path}`,
      `${write?.({ ...family, own: `${ipOf(1)}/${length}`, routes: [gateway, ...routes] }).join("\n")}\n`,
    ],
    ...[2, 3].map((host) => [
      `${folder}/r${host}.yaml`,
      `network: { version: 2, ethernets: { eth0: { accept-ra: false, addresses: ["${ipOf(host)}/${length}"] } } }\n`,
    ]),
  ]);
  const lists = Object.entries({ remove: before, add: after })
    .filter(([, routes]) => routes.length > 0)
    .map(
      ([key, routes]) =>
        `      ${key}:\n${routes.map(({ to, via }) => `        - ${to} via ${via}\n`).join("")}`,
    );
  const forwards = `sysctls: { ${version === 4 ? "net.ipv4.ip_forward" : "net.ipv6.conf.all.forwarding"}: 1 }`;
  return {
    ...Object.fromEntries(files),
    "change.yaml": `version: 1\nchanges:\n  - hosts: a\n    routes:\n${lists.join("")}`,
    "pointsman.yaml": `version: 1
name: routes
hosts:
  a: { configuration: [{ ${format}: ${path} }] }
  r2: { ${forwards}, configuration: [{ netplan: r2.yaml }] }
  r3: { ${forwards}, configuration: [{ netplan: r3.yaml }] }
segments:
  main: { ports: [{ host: a, link: eth0 }, { host: r2, link: eth0 }, { host: r3, link: eth0 }] }
`,
  };
}
