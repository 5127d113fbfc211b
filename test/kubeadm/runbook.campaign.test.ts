import { expect, it, onTestFinished } from "vitest";
import { followRunbook } from "../builders/follow-runbook.js";
import { HAS_NARROW_RULE } from "../builders/lab-login.js";
import { KubeadmSite } from "./cluster.js";

it.for([
  ["under its timers", ""],
  ["by hand", "--manual-kubeadm"],
])(
  "A runbook gives a real control plane a new address %s, and the old one back",
  async ([, option], { skip }) => {
    skip(HAS_NARROW_RULE, "a runbook needs root");
    const site = new KubeadmSite({ name: "book", servers: 1, requestSeconds: 20 });
    onTestFinished(() => site.remove());
    await site.boot();
    await site.init();
    site.write("change.yaml", "version: 1\nchanges:\n  - renumber: { cp1: 10.10.0.31 }\n");
    await site.sh(
      `pointsman plan --change change.yaml -o plan.json && pointsman show plan.json --runbook ${option} >runbook.md`,
    );
    const [there = "", back = ""] = site.read("runbook.md").split("## Rollback procedure");
    const desk = {
      paste: (script: string) => site.attempt("operator", script),
      sshConfig: site.sshConfig,
      on: (host: string, script: string) => site.on(host, script),
    };
    const readFiles = () =>
      site.on("cp1", "cd /etc/kubernetes; cat *.conf manifests/* pki/*.crt /etc/netplan/*");
    const old = await readFiles();

    await followRunbook(there, desk);
    await site.awaitHealthy();
    expect(await site.kubectl("get node cp1 -o wide")).toContain("10.10.0.31");
    await followRunbook(back, desk);
    await site.awaitHealthy();
    expect(await readFiles()).toBe(old);
  },
);
