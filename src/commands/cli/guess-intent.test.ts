import { describe, expect, it } from "vitest";
import { runHere } from "../../../test/cli/in-process.js";
import { ROOT } from "../../../test/repository/root.js";

const run = (line: string) => runHere(`${ROOT}/examples/reference`, line.split(" "));

describe("A habit from another tool", () => {
  it.each([
    ["plan -f change.yaml", "`--change FILE`"],
    ["edit -f change.yaml", "`--change FILE`"],
    ["edit change.yaml", "`--change FILE`"],
    ["apply --file=change.yaml", "`--change FILE`"],
    ["check -f pointsman.yaml", "`--fleet FILE`"],
    ["plan -out plan.json", "`-o`"],
    ["show -f plan.json", "as an argument"],
    ["init -i hosts.ini", "`--inventory FILE`"],
    ["apply plan.json -auto-approve", "`--yes`"],
    ["apply plan.json --force", "`--accept NAME`"],
    ["plan --override-check", "`--accept NAME`"],
    ["trace n1 n2 --port 6443", "`--tcp PORT`"],
    ["trace n1 n2 6443", "`--tcp PORT`"],
    ["validate change.yaml", "`pointsman check`"],
    ["ping n1", "`pointsman verify`"],
    ["hosts", "`pointsman matrix`"],
    ["undo", "`pointsman rollback`"],
  ])("gets the right command or option: %s", async (line, named) => {
    const { code, stderr } = await run(line);
    expect([code, stderr]).toEqual([64, expect.stringContaining(named)]);
  });

  it.each([
    ["plna", "Did you mean plan?"],
    ["plan --chnage change.yaml", "Did you mean --change?"],
    ["verify -c 3", "Next:  See"],
    ["matrix --force", "Did you mean --format?"],
    ["docs -f", "Next:  See"],
    ["trace n1", "Next:  See"],
  ])("is not suspected in %s", async (line, said) => {
    expect((await run(line)).stderr).toContain(said);
  });
});

describe("The destination of a trace", () => {
  it.each([
    ["n1 n2:6443", "n1 n2 --tcp 6443"],
    ["n1 10.0.0.12:6443", "n1 10.0.0.12 --tcp 6443"],
    ["router [fd00:7::1]:22", "router fd00:7::1 --tcp 22"],
  ])("may have a TCP port: %s", async (short, long) => {
    const answer = await run(`trace ${short} --json`);
    expect(answer).toEqual(await run(`trace ${long} --json`));
    expect(answer.stdout).toContain('"tcp"');
  });

  it("is an IPv6 address if it has no brackets", async () => {
    expect(JSON.parse((await run("trace router fd00:7::22 --json")).stdout)).toMatchObject({
      to: "fd00:7::22",
    });
  });

  it.each([
    ["127.0.0.1", "n1"],
    ["10.0.0.12", "n2"],
  ])("is named by the host that the sender finds at %s", async (address, host) => {
    expect((await run(`trace n1 ${address}`)).stdout).toContain(`n1 to ${address} (${host}): delivered`);
  });

  it.each(["n2:53 --udp 53", "n2:0", "n2:70000"])("is refused as %s", async (words) => {
    expect((await run(`trace n1 ${words}`)).code).toBe(64);
  });
});
