import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { openNetwork } from "#workspace/index.js";
import type { Files } from "../builders/plan-files.js";
import { need, saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const FLEET = `version: 1
name: site
hosts:
  s1: { role: node, os: ubuntu, configuration: [{ netplan: s1/etc/netplan }] }
  a1: { role: node, os: ubuntu, configuration: [{ netplan: a1/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.0.0.9/24] } } }
segments:
  lan: { ports: [{ host: s1, link: eth0 }, { host: a1, link: eth0 }, { host: gw, link: lan }] }
clusters:
  c: { servers: [s1], agents: [a1] }
`;

const netplan = (n: number): string =>
  `network: { version: 2, ethernets: { eth0: { addresses: [10.0.0.${n}/24], gateway4: 10.0.0.9 } } }\n`;
const under = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]));
const rules = (...lines: readonly string[]): Files => ({
  "ufw/ufw.conf": "ENABLED=yes\n",
  "ufw/user.rules": `*filter\n${lines.map((line) => `-A ufw-user-input ${line}\n`).join("")}COMMIT\n`,
});

const SSH = "-p tcp --dport 22 -j ACCEPT";
const API = "-p tcp -m multiport --dports 6443,10250 -j ACCEPT";
const VXLAN = "-p udp --dport 8472 -j ACCEPT";
const PODS = "-s 10.42.0.0/16 -j ACCEPT";
const OPEN = rules(SSH, API, VXLAN, PODS);

/** Plans new files in /etc of s1. */
async function plan(target: string, now: Files, next: Files) {
  const tree = (files: Files): Files => ({
    "a1/etc/netplan/50.yaml": netplan(2),
    ...under("s1/etc", { "netplan/50.yaml": netplan(1), ...files }),
  });
  const files = Object.keys(next).map((name) => ({ from: `next/s1/etc/${name}`, to: `/etc/${name}` }));
  const folder = saveFiles({
    "pointsman.yaml": FLEET,
    "change.yaml": JSON.stringify({ version: 1, changes: [{ hosts: "s1", files }] }),
    ...under("now", tree(now)),
    ...under("next", tree({ ...now, ...next })),
  });
  const start = need(
    openNetwork({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, "now") }),
  );
  writeFiles(join(folder, "state"), Object.fromEntries(renderSnapshot(start.snapshot)));
  const { stdout, stderr } = await runHere(
    folder,
    `plan --fleet pointsman.yaml --from now --json ${target}`.split(" "),
  );
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

describe.each(["--to next --guarded", "--change change.yaml", "--change change.yaml --snapshot state"])(
  "With %s, ufw",
  (target) => {
    it.each([
      ["leaves out VXLAN", {}, rules(SSH, API, PODS), /8472.*policy/],
      ["is switched on with rules that were not read", {}, { "ufw/ufw.conf": "ENABLED=yes\n" }, /not-read:/],
      ["leaves out SSH", {}, rules(API, VXLAN, PODS), /"number":22\b.*policy/],
      ["denies the API", OPEN, rules(SSH, "-p tcp --dport 6443 -j DROP", "-j ACCEPT"), /user\.rules:3/],
      [
        "rejects outgoing packets",
        OPEN,
        { "default/ufw": '\nDEFAULT_OUTPUT_POLICY="REJECT"\n' },
        /default\/ufw:2/,
      ],
    ])("is refused if it %s", async (_, now, next, cause) => {
      const result = await plan(target, now, next);
      expect(result.result).toBe("refused");
      expect(JSON.stringify(result)).toMatch(cause);
    });

    it.each([
      ["is switched on", {}, OPEN],
      ["is switched off", OPEN, { "ufw/ufw.conf": "ENABLED=no\n" }],
      ["changes only for IPv6", OPEN, { "ufw/user6.rules": "*filter\nCOMMIT\n" }],
      [
        "comes with a proved change",
        {},
        { ...OPEN, "netplan/50.yaml": netplan(1).replace("/24", "/24, 10.5.0.1/24") },
      ],
    ])("is guarded if it %s", async (_, now, next) => {
      const result = await plan(target, now, next);
      expect(result.result, JSON.stringify(result.objections)).toBe("guarded");
      expect(
        guardedStepsOf(result).flatMap(({ activations }) => activations.map(({ tool }) => tool)),
      ).toContain("ufw");
    });
  },
);
