import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { wrapped } from "../builders/wrapped.js";
import { type Answer, runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-router-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

interface Router {
  readonly name: string;
  readonly entry: string;
  readonly ports: readonly [lan: string, wan: string];
  readonly files: Readonly<Record<string, string>>;
}

const link = (name: string, address: string, gateway = ""): string =>
  `${name}: { addresses: [${address}/24]${gateway && `, routes: [{ to: default, via: ${gateway} }]`} }`;
const netplan = (...links: readonly string[]): string =>
  `network: { version: 2, ethernets: { ${links.join(", ")} } }\n`;

function ubuntu(name: string, ports: Router["ports"]): Router {
  const [lan, wan] = ports;
  return {
    name,
    ports,
    entry:
      "os: ubuntu, sysctls: { net.ipv4.ip_forward: 1 }, configuration: [{ netplan: lan.yaml }, { netfilter: nftables.conf }]",
    files: {
      "lan.yaml": netplan(link(lan, "10.0.0.1"), link(wan, "192.168.1.21", "192.168.1.1")),
      "nftables.conf": `table ip nat {\n chain post {\n type nat hook postrouting priority 100;\n oifname "${wan}" masquerade\n }\n}\n`,
    },
  };
}

const section = (head: string, options: string): string =>
  `config ${head}\n${options
    .split(", ")
    .map((option) => ` option ${option}\n`)
    .join("")}`;
const OPEN = "input ACCEPT, output ACCEPT, forward ACCEPT";

function openwrt(name: string, [old, young]: readonly [string, string] = ["", ""]): Router {
  const network =
    section("interface lan", "device lan1, proto static, ipaddr 10.0.0.1, netmask 255.255.255.0") +
    section(
      "interface wan",
      "device wan, proto static, ipaddr 192.168.1.21, netmask 255.255.255.0, gateway 192.168.1.1",
    );
  const firewall = [
    section("defaults", "input REJECT, output ACCEPT, forward REJECT"),
    section("zone", `name lan, network lan, ${OPEN}`),
    section("zone", `name wan, network wan, masq 1, ${OPEN}`),
    section("forwarding", "src wan, dest lan"),
    section("forwarding", "src lan, dest wan"),
  ].join("");
  return {
    name,
    ports: ["lan1", "wan"],
    entry: "os: openwrt, configuration: [{ uci: config/network }, { uci: config/firewall }]",
    files: { "config/network": network.replace(old, young), "config/firewall": firewall.replace(old, young) },
  };
}

function swapFor(router: Router, ...options: readonly string[]): Promise<Answer> {
  for (const [side, { name, entry, ports, files }] of Object.entries({
    now: ubuntu("edge", ["eth0", "eth1"]),
    next: router,
  })) {
    const fleet = `version: 1
name: site
hosts:
  web: { os: ubuntu, configuration: [{ netplan: web.yaml }] }
  ${name}: { role: router, ${entry} }
  isp: { role: router, device: { links: { lan: [192.168.1.1/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: web, link: eth0 }, { host: ${name}, link: ${ports[0]} }] }
  uplink: { ports: [{ host: isp, link: lan }, { host: ${name}, link: ${ports[1]} }] }
`;
    writeFiles(join(folder, side), {
      ...files,
      "pointsman.yaml": fleet,
      "haproxy.cfg": "server shop 192.168.1.50:8443 check\n",
      "web.yaml": netplan(link("eth0", "10.0.0.11", "10.0.0.1")),
    });
  }
  const ends = "--fleet now/pointsman.yaml --from now --to-fleet next/pointsman.yaml --to next";
  return runHere(folder, ["plan", ...ends.split(" "), ...options]);
}

const saying = (code: number, words: string) => ({ code, stdout: expect.stringMatching(wrapped(words)) });

describe("A router that is replaced", () => {
  it.each([
    ["its name, in another format", openwrt("edge"), "the new machine"],
    ["a new name, in another format", openwrt("box"), "`box`"],
    ["its name, with other ports", ubuntu("edge", ["enp1s0", "enp2s0"]), "the new machine"],
    ["a new name, with the same ports", ubuntu("box", ["eth0", "eth1"]), "`box`"],
  ])("by an equivalent one of %s is a manual step", async (_, router, words) => {
    expect(await swapFor(router, "--strict")).toMatchObject(
      saying(0, `Replace \`edge\` with ${words} yourself`),
    );
  });

  describe.each(["edge", "box"])("by %s", (name) => {
    it.each([
      ["NAT", ["masq 1", "masq 0"], "`web` to `192.168.1.1`"],
      ["a forwarding", [section("forwarding", "src lan, dest wan"), ""], "`web` to `192.168.1.1`"],
      ["a default route", [" option gateway 192.168.1.1\n", ""], "to the internet will be lost"],
    ] as const)("is refused without %s", async (_, edit, words) => {
      expect(await swapFor(openwrt(name, edit))).toMatchObject(saying(3, words));
    });

    it("names a port that the new firewall closes, also in the saved plan", async () => {
      const rule = section("rule", "src lan, dest wan, proto tcp, dest_port 443, target REJECT");
      const router = openwrt(name, ["config forwarding", `${rule}config forwarding`]);
      expect(await swapFor(router, "-o", "plan.json")).toMatchObject(
        saying(0, "No longer reachable: tcp/443"),
      );
      expect(await runHere(folder, ["show", "plan.json"])).toMatchObject(saying(0, "(tcp/443) will be lost"));
      expect((await swapFor(router, "--strict")).code).toBe(3);
    });
  });

  it.each([
    [8443, true],
    [8444, false],
  ])("by one that closes port %i cuts off the backend that a file names: %s", async (port, isCut) => {
    const rule = section("rule", `src lan, dest wan, proto tcp, dest_port ${port}, target REJECT`);
    const { code, stdout } = await swapFor(openwrt("box", ["config forwarding", `${rule}config forwarding`]));
    expect([code, /^No longer reachable: 192.168.1.50 \(haproxy.cfg:1\)/m.test(stdout)], stdout).toEqual([
      isCut ? 3 : 0,
      isCut,
    ]);
  });

  it("is refused if the new one lacks the address that hosts use", async () => {
    const router = openwrt("edge", ["ipaddr 10.0.0.1", "ipaddr 10.0.0.2"]);
    expect(await swapFor(router)).toMatchObject(saying(3, "`10.0.0.1` is a next hop for `web`"));
  });
});
