import { LEASED } from "./lease.js";
import { FILES, NODES } from "./nodes.js";

/** The lab's definition. The test's operator never sees it, and cannot log in to the gateways or the storage devices. */
export function fleetText(): string {
  const hosts = Object.entries(NODES).map(([name, { os, dialect, file }]) => {
    const files = `{ ${dialect}: ${name}/${file.replace(/\/.*/, "")} }, { k3s: ${name}/config.yaml }`;
    const macs = name === LEASED.name ? `, macs: { eth0: "${LEASED.mac}" }` : "";
    return `  ${name}: { role: node, os: ${os}, ssh: root@${name}, configuration: [${files}]${macs} }\n`;
  });
  const ports = [...Object.keys(NODES), "desk", "store"].map((host) => `{ host: ${host}, link: eth0 }`);
  const members = (isServer: boolean): string =>
    Object.entries(NODES)
      .flatMap(([name, one], index) =>
        one.isServer === isServer ? [`{ host: ${name}, podCidr: 10.42.${index}.0/24 }`] : [],
      )
      .join(", ");
  return `version: 1
name: home
operator: desk
hosts:
${hosts.join("")}  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  store: { role: router, os: debian, ssh: root@store, sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ ifupdown: store/interfaces }] }
  backup: { device: { links: { lan: [10.7.9.5/24] }, routes: { default: 10.7.9.1 } } }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24], wan: [203.0.113.1/24] }, routes: { default: 203.0.113.9 } } }
  gw2: { role: router, device: { links: { lan: [10.7.0.2/24], wan: [203.0.113.2/24] }, routes: { default: 203.0.113.9 } } }
  nas: { device: { links: { lan: [10.7.0.50/24] }, routes: { default: 10.7.0.1 } } }
  world: { device: { links: { lan: [203.0.113.9/24] }, routes: { 10.7.0.0/24: 203.0.113.1 } } }
segments:
  main: { ports: [${ports.join(", ")}, { host: gw, link: lan }, { host: gw2, link: lan }, { host: nas, link: lan }] }
  storage: { ports: [{ host: store, link: eth1 }, { host: backup, link: lan }] }
  wan: { ports: [{ host: gw, link: wan }, { host: gw2, link: wan }, { host: world, link: lan }] }
clusters:
  home:
    servers: [${members(true)}]
    agents: [${members(false)}]
    backend: vxlan
`;
}

/** The configuration files that its hosts boot from. */
export function configurationFiles(): Readonly<Record<string, string>> {
  const files = Object.entries(NODES).flatMap(([name, { address, file, text }]) => {
    const first = `node-ip: ${address}\ncluster-init: true\n`;
    const other = "server: https://10.7.0.11:6443\n";
    return [
      [`${name}/${file}`, text],
      [`${name}/config.yaml`, `token: S3cr3t\n${name === "node-1" ? first : other}`],
    ] as const;
  });
  return {
    ...Object.fromEntries(files),
    "desk/interfaces": FILES.ifupdown.textOf("10.7.0.90"),
    "store/interfaces": `${FILES.ifupdown.textOf("10.7.0.3")}\nauto eth1\niface eth1 inet static\n  address 10.7.9.1/24\n`,
  };
}
