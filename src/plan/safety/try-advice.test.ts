import { expect, it } from "vitest";
import { checkFiles, type Files, planFiles } from "../../../test/builders/plan-files.js";

const FLEET = `version: 1
name: site
hosts:
  n1: { os: ubuntu, configuration: [{ netplan: n1/etc/netplan }] }
  n2: { os: ubuntu, configuration: [{ netplan: n2/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/16], wan: [] }, routes: { 10.0.20.0/24: wan, default: wan } } }
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] } }
`;

function netplan(address: string, dns: string): string {
  const settings = `addresses: [${address}], routes: [{ to: default, via: 10.0.0.1 }], nameservers: { addresses: [${dns}] }`;
  return `network:\n  version: 2\n  ethernets:\n    eth0: { ${settings} }\n`;
}

/** `n1` is the only host whose prefix may be narrow enough to reach 10.0.20.0/24 through the router. */
function hosts(length: number, dns: string, nfs: string, folder = ""): Files {
  return {
    [`${folder}n1/etc/netplan/lan.yaml`]: netplan(`10.0.0.11/${length}`, dns),
    [`${folder}n1/etc/fstab`]: `${nfs}:/data /data nfs defaults 0 0\n`,
    [`${folder}n2/etc/netplan/lan.yaml`]: netplan("10.0.0.12/16", "10.0.0.1"),
  };
}

it.each([
  { user: "nothing", dns: "10.0.0.1", nfs: "10.0.0.5", verdict: "harmless" },
  { user: "a public DNS server", dns: "192.0.2.53", nfs: "10.0.0.5", verdict: "harmless" },
  { user: "a mount that stays routed", dns: "10.0.0.1", nfs: "10.1.20.5", verdict: "harmless" },
  { user: "a DNS server that it swallows", dns: "10.0.20.53", nfs: "10.0.0.5", verdict: "refused" },
  { user: "a mount that it swallows", dns: "10.0.0.1", nfs: "10.0.20.5", verdict: "cuts-off" },
])("`check` advises a wider prefix only if `plan` finds it harmless: $user", ({ dns, nfs, verdict }) => {
  const { outcome, file } = planFiles({
    "pointsman.yaml": FLEET,
    ...hosts(24, dns, nfs, "before/"),
    ...hosts(16, dns, nfs, "after/"),
  });
  expect(outcome.kind === "proved" ? (file?.lostUses?.[0]?.effect ?? "harmless") : outcome.kind).toBe(
    verdict,
  );
  const { findings } = checkFiles({ "pointsman.yaml": FLEET, ...hosts(24, dns, nfs) });
  const fixes = findings.filter(({ rule }) => rule === "prefix-length-differs").map(({ wayOut }) => wayOut);
  expect(fixes).toHaveLength(1);
  expect(fixes[0] === "Change the prefix length on `n1` to /16.", fixes[0]).toBe(verdict === "harmless");
});
