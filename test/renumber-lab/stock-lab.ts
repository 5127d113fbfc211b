import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { kubectl } from "./api-server.js";
import { RenumberLab, type RenumberOptions } from "./renumber-lab.js";
import { expectSuccess, hurry, readJournal } from "./trials.js";

/** For what needs a pod to start. */
export const PODS = { timeout: 60_000, interval: 2000 };

/** Boots k3s with its stock add-ons, and a kube-proxy as from Kubernetes 1.37. The operator's checkout has the files of `before`. */
export function bootStock(options: Omit<RenumberOptions, "api" | "alter">): Promise<RenumberLab> {
  const alter: RenumberOptions["alter"] = (files) => ({
    ...files,
    ...Object.fromEntries(Object.entries(files).map(([path, text]) => [path.replace("before/", ""), text])),
  });
  return RenumberLab.boot({ ...options, alter, api: { hasAddOns: true, doesKubeProxyExit: true } });
}

/** Plans one entry of a change file from what the hosts run now, and forgets earlier runs. */
export async function planLive(
  lab: RenumberLab,
  entry: string,
): Promise<{ readonly path: string; readonly text: string }> {
  const [change, path] = [join(lab.folder, "change.yaml"), join(lab.folder, "plan.json")];
  writeFileSync(change, `version: 1\nchanges:\n  - { ${entry} }\n`);
  rmSync(lab.stateFolder, { recursive: true, force: true });
  const hosts = ["--refresh", "--ssh-config", lab.sshConfig, "--state", lab.stateFolder];
  const planned = await lab.pointsman(
    "plan",
    "--fleet",
    lab.fleetFile,
    ...hosts,
    "--change",
    change,
    "-o",
    path,
  ).ended;
  expectSuccess(planned);
  return { path: hurry(path), text: planned.stdout };
}

/** The notes of the lab's only run that are of these kinds, each with the host or node that it is about. */
export function listNotes(lab: RenumberLab, ...kinds: readonly string[]): readonly string[] {
  return readJournal(lab)
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line))
    .filter(({ kind, what }) => kind === "note" && kinds.includes(what))
    .map(({ what, detail, data }) => `${what} ${data?.host ?? detail}`);
}

/** The addresses that ServiceLB has given to Traefik's Service. */
function traefikAddresses(lab: RenumberLab): Promise<string> {
  return kubectl(lab, "get", "-n", "kube-system", "service/traefik", "-o", "jsonpath={..ingress[*].ip}");
}

/** Expects that no node is cordoned, that pods resolve names, and that Traefik answers the router at exactly these addresses. */
export async function expectServing(lab: RenumberLab, addresses: readonly string[]): Promise<void> {
  expect(await kubectl(lab, "get", "nodes", "-o", "jsonpath={..unschedulable}")).not.toContain("true");
  const lookUp =
    "ip netns exec standin-pod busybox nslookup -type=a kubernetes.default.svc.cluster.local 10.43.0.10";
  await vi.waitFor(async () => {
    expect(await traefikAddresses(lab)).toBe(addresses.join(" "));
    for (const address of addresses)
      expect(await lab.sh("gw", 'curl -sS -m 2 "http://$1/ping"', address)).toBe("OK");
    for (const { name } of lab.nodes) expect(await lab.sh(name, lookUp)).toMatch(/Address: 10\.43\.0\.1$/);
  }, PODS);
}
