import { expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { writeSite } from "../builders/written-site.js";

function stateIn(
  folder: string,
  hosts: Parameters<typeof buildSnapshot>[0],
): Readonly<Record<string, string>> {
  const files = [...renderSnapshot(buildSnapshot(hosts))];
  return Object.fromEntries(files.map(([path, text]) => [`${folder}/${path}`, text]));
}

const hostWith = (link: string, address: string) => ({
  links: { [link]: { on: "lan", addresses: [address] } },
});

it("The matrix gives a wide letter of a host's name two columns", async () => {
  const hosts = { router: hostWith("e0", "10.0.0.1/24"), 機器: hostWith("e0", "10.0.0.2/24") };
  const { stdout } = await writeSite(stateIn("state", hosts)).run("matrix --snapshot state");
  const rows = stdout.split("\n").filter((line) => /^(router|機器)[ .]+$/.test(line));
  expect(rows).toHaveLength(2);
  expect(new Set(rows.map((row) => row.replace("機器", "wide").indexOf("."))).size).toBe(1);
});

it("A plan quotes the name of an interface for the shell", async () => {
  const state = (folder: string, length: number) =>
    stateIn(folder, { a: hostWith("it's$HOME;x", `10.0.0.1/${length}`), b: hostWith("e0", "10.0.0.2/24") });
  const { run } = writeSite({ ...state("now", 24), ...state("next", 25) });
  const { stdout } = await run("plan --snapshot now --to-snapshot next");
  const commands = stdout.split("\n").filter((line) => /^\s*ip addr /.test(line));
  const quoted = expect.stringContaining("dev 'it'\\''s$HOME;x'");
  expect(commands).toEqual([quoted, quoted]);
});

it("The command that decides a wrong neighbour entry names an interface of the host that runs it", async () => {
  const { run } = writeSite({
    ...stateIn("state", {
      a: hostWith("ens18", "10.0.0.1/24"),
      b: hostWith("enp1s0", "10.0.0.2/24"),
      c: hostWith("eno1", "10.0.0.3/24"),
    }),
    "state/hosts/a/neigh.json": JSON.stringify([
      { dst: "10.0.0.2", dev: "ens18", lladdr: "02:00:00:00:99:01", state: ["REACHABLE"] },
    ]),
  });
  expect(JSON.parse((await run("diagnose --snapshot state --json")).stdout).causes[0].decide).toMatchObject({
    hosts: ["a"],
    command: expect.stringContaining("-I ens18 10.0.0.2"),
  });
});
