import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { installSystemPackages } from "../../tools/install.js";
import { runProgram } from "../builders/run-program.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { ROOT } from "../repository/root.js";

const [, SECTION = ""] = readFileSync(join(ROOT, "docs/plan.md"), "utf8").split(
  "## Plan between two renderings of Ansible",
);
const block = (language: string): string => SECTION.split(`\`\`\`${language}\n`)[1]?.split("```")[0] ?? "";

const netplan = (comment: string, address: string, gateway: string): string =>
  `# ${comment}\nnetwork:\n  version: 2\n  ethernets:\n    eth0:\n      addresses: [${address}/24]\n      routes:\n        - to: default\n          via: ${gateway}\n`;

const FILES = {
  "pointsman.yaml": `version: 1
name: site
hosts:
  n1: { configuration: [{ netplan: hosts/n1/etc/netplan }] }
  n2: { configuration: [{ netplan: hosts/n2/etc/netplan }] }
  gw: { role: router, device: { links: { lan: [10.5.0.1/24, 10.5.0.2/24], wan: [] }, routes: { default: wan } } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }
`,
  "hosts/n1/etc/netplan/60-site.yaml": netplan("Ansible managed", "10.5.0.11", "10.5.0.1"),
  "hosts/n2/etc/netplan/60-site.yaml": netplan("Ansible managed", "10.5.0.12", "10.5.0.1"),
  "templates/netplan.yaml.j2": netplan("{{ ansible_managed }}", "{{ address }}", "{{ gateway }}"),
  "inventory.ini": "n1 address=10.5.0.11\nn2 address=10.5.0.12\n",
  "group_vars/all.yml": "gateway: 10.5.0.1\n",
  "render.yml": block("yaml"),
};

it("the manual's recipe plans an edit of Ansible's variables, which is unknown without it", async () => {
  installSystemPackages(new Map([["ansible-playbook", "ansible-core"]]));
  const folder = mkdtempSync(join(tmpdir(), "pointsman-ansible-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const cwd = join(folder, "site");
  const env = {
    PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}`,
    HOME: folder,
    TMPDIR: folder,
    LC_ALL: "C.UTF-8",
  };
  const sh = async (script: string, code = 0): Promise<string> => {
    const run = await runProgram(["sh", "-c", script], { cwd, env });
    expect(run.code, `${script}\n${run.stdout}${run.stderr}`).toBe(code);
    return run.stdout.replace(/\s+/g, " ");
  };
  writeFiles(cwd, FILES);
  await sh("git init -q && git add . && git -c user.name=ops -c user.email=ops@lan commit -qm init");
  writeFiles(cwd, { "group_vars/all.yml": "gateway: 10.5.0.2\n" });
  expect(await sh("pointsman plan 2>&1", 3)).toContain("group_vars/all.yml:1");

  expect(await sh(block("sh"))).toContain("n1, n2: eth0 gateway 10.5.0.1 -> 10.5.0.2");
  expect(JSON.parse(readFileSync(join(cwd, "plan.json"), "utf8")).result).toBe("proved");
  await sh("pointsman prove plan.json");
  expect(await sh("git diff --name-only")).toBe("group_vars/all.yml ");
});
