import { describe, expect, it } from "vitest";
import { parseFleet } from "#formats/fleet/index.js";
import type { Lab } from "#hosts/lab/index.js";
import { type Fleet, hostId } from "#model/index.js";
import { findStores, type StandingLab } from "./find-stores.js";

const NIXOS = ["n1", "n2"];

/** Hosts with NixOS modules, a hypervisor, and an operator's host that also has modules. */
function fleetOf(nixos: readonly string[]): Fleet {
  const hosts = nixos.map((name) => `  ${name}: { os: nixos, configuration: [{ nixos: ${name}.nix }] }\n`);
  const read = parseFleet(
    `version: 1\nname: home\noperator: op\nhosts:\n  op: { os: nixos, configuration: [{ nixos: op.nix }] }\n  pve: { os: proxmox, configuration: [{ ifupdown: pve }] }\n${hosts.join("")}`,
    "pointsman.yaml",
  );
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  return read.value.fleet;
}

function labOf(names: readonly string[], kind: "systemd" | "netns" = "systemd"): Lab {
  const record = (name: string, index: number): Lab["hosts"][number] => ({
    id: hostId(name),
    kind: name === "op" ? "netns" : kind,
    number: index + 1,
    links: [],
  });
  const hosts = ["op", "pve", ...names].map(record);
  return { name: "trial", folder: "/labs/trial", hosts, operator: hostId("op"), sshConfig: null };
}

describe("findStores", () => {
  it("finds each NixOS host but the operator's own, which has the files of this machine", () => {
    const found = findStores(fleetOf(NIXOS), { lab: labOf(NIXOS), running: ["op", "n1", "n2"] });
    expect(found.ok && found.value.map(({ id }) => id)).toEqual(NIXOS);
  });

  it.each<Refused>([
    {
      where: "no host has a store",
      fleet: fleetOf([]),
      standing: { lab: labOf([]), running: ["op", "pve"] },
      message: "Fleet `home` has no NixOS hosts.",
      hint: "Run `pointsman apply` without `--system`. Only NixOS hosts need a build.",
    },
    {
      where: "a host is not in the lab",
      fleet: fleetOf(NIXOS),
      standing: { lab: labOf(["n1"]), running: ["n1"] },
      message: "Lab `trial` lacks these NixOS hosts of the fleet: `n2`.",
      hint: "Pass the fleet file that the lab was built from. `pointsman lab list` shows the hosts of each lab.",
    },
    {
      where: "the hosts are namespaces",
      fleet: fleetOf(NIXOS),
      standing: { lab: labOf(NIXOS, "netns"), running: NIXOS },
      message: "These hosts in lab `trial` are bare namespaces without a Nix store: `n1`, `n2`.",
      hint: "Try the plan there with `pointsman apply --persist never`, or build the lab with `pointsman lab up --systemd`.",
    },
    {
      where: "a host has no power",
      fleet: fleetOf(NIXOS),
      standing: { lab: labOf(NIXOS), running: ["n1"] },
      message: "These NixOS hosts in lab `trial` are powered off: `n2`.",
      hint: "Start each: `pointsman lab start trial n2`.",
    },
  ])("says what to do if $where", ({ fleet, standing, message, hint }) => {
    const error = { kind: "usage", message, where: null, hint, more: [] };
    expect(findStores(fleet, standing)).toEqual({ ok: false, error });
  });
});

interface Refused {
  readonly where: string;
  readonly fleet: Fleet;
  readonly standing: StandingLab;
  readonly message: string;
  readonly hint: string;
}
