import { afterAll, afterEach, expect, it } from "vitest";
import { installSystems } from "../../src/commands/lab/install-systems.js";
import { testPlaces } from "../lab-hosts/places.js";
import { announcedAddresses, podLinks, silentPods } from "./inspection.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectSuccess, quickPlan, ROLLED_BACK } from "./trials.js";

const { places, remove } = testPlaces("renix");
let lab: RenumberLab;
afterEach(() => lab.remove());
afterAll(remove);

/** Puts the new systems on the hosts, and returns the options of `apply` that name them. */
async function install(): Promise<readonly string[]> {
  const source = { kind: "fleet", file: lab.fleetFile, tree: lab.tree("after"), nix: "never" } as const;
  const installed = await installSystems({ lab: lab.name, source, places });
  if (!installed.ok) throw new Error(installed.error.message);
  return [
    "--log-watch",
    "0",
    ...installed.value.flatMap(({ host, system }) => ["--system", `${host}=${system}`]),
  ];
}

/** The running system, the profile and the boot default of each server, each once. */
function systems(): Promise<readonly string[]> {
  const links = "/run/current-system /nix/var/nix/profiles/system /boot/standin-default-system";
  return Promise.all(
    lab.servers.map(async ({ name }) => `${name}=${await lab.sh(name, `readlink -f ${links} | uniq`)}`),
  );
}

function onlyBackend(files: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const old = Object.entries(files).filter(([path]) => path.startsWith("before/"));
  const edited = old.map(([path, text]) => [
    path.replace("before", "after"),
    text.replace("vxlan", "host-gw"),
  ]);
  return { ...files, ...Object.fromEntries(edited) };
}

it("NixOS servers activate their new system for host-gw, and their old one after a failure or on request", async () => {
  lab = await RenumberLab.boot({ name: "flags", places, agents: 1, isNixos: true, alter: onlyBackend });
  const [plan, options, old] = [await quickPlan(lab), await install(), await systems()];
  const expectOld = async (): Promise<void> => {
    expect(await systems()).toEqual(old);
    await expect.poll(() => podLinks(lab)).toEqual(["flannel.1"]);
    expect(await silentPods(lab)).toEqual([]);
  };
  await lab.sh("s2", "systemd-run -q -u deploy flock /run/nixos/switch-to-configuration.lock sleep 900");
  const failed = await lab.apply(plan, ...options).ended;
  expectSuccess(failed, ROLLED_BACK);
  expect(failed.stdout).toMatch(/acquire\s+lock/);
  await expectOld();

  await lab.sh("s2", "systemctl stop deploy");
  expectSuccess(await lab.apply(plan, ...options).ended);
  expect(options).toEqual(expect.arrayContaining([...(await systems())]));
  expect(await podLinks(lab)).toEqual(["eth0"]);
  expect(await silentPods(lab)).toEqual([]);
  expectSuccess(await lab.rollback().ended);
  await expectOld();
});

it("NixOS nodes with `--node-ip` in their modules are renumbered, and rolled back", async () => {
  lab = await RenumberLab.boot({ name: "moves", places, servers: 1, agents: 1, isNixos: true });
  expectSuccess(await lab.apply(await quickPlan(lab), ...(await install())).ended);
  expect(await announcedAddresses(lab)).toEqual({ s1: "10.20.0.1", a1: "10.20.0.2" });
  expect(await lab.sh("a1", "systemctl show -p ExecStart k3s")).toContain("--node-ip=10.20.0.2");
  expectSuccess(await lab.rollback().ended);
  expect(await lab.sh("a1", "systemctl show -p ExecStart k3s")).toContain("--node-ip=10.10.0.2");
  expect(await silentPods(lab)).toEqual([]);
});
