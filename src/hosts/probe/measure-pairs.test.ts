import { describe, expect, it } from "vitest";
import { type HostAnswer, type HostId, hostId, ok } from "#model/index.js";
import { ipv4, parseIPv4 } from "#model/ip/index.js";
import type { Probe, ProbedPair } from "#model/probes/index.js";
import { measurePairs } from "./measure-pairs.js";
import type { SessionOf } from "./session.js";

const A = hostId("a");
const B = hostId("b");
const PING: Probe = { kind: "echo" };

function pair(from: HostId, to: string, probe: Probe = PING): ProbedPair {
  return { from, to: parseIPv4(to) ?? ipv4(0), probe };
}

/** Hosts that answer each command with these lines for its addresses, and the commands that they got, in their order. */
function hosts(lineOf: (asked: string, host: HostId, round: number) => string): {
  readonly sessionOf: SessionOf;
  readonly asked: string[];
} {
  const asked: string[] = [];
  const sessionOf: SessionOf = async (host) =>
    ok({
      close: async () => undefined,
      run: async ({ words }): Promise<HostAnswer> => {
        const isTcp = words[2]?.includes("/dev/tcp") === true;
        const [options, names] = isTcp
          ? [words.slice(4, 5), words.slice(5)]
          : [words.slice(4, 8), words.slice(8)];
        const round = asked.filter((one) => one.startsWith(`${host} `)).length;
        asked.push([host, isTcp ? "tcp" : "ping", options.join(","), ...names].join(" "));
        const lines = names.map((name) => lineOf(name, host, round));
        return {
          kind: "ended",
          code: 0,
          stdout: [isTcp ? "by-bash" : "by-fping", ...lines, "end", ""].join("\n"),
          stderr: "",
        };
      },
    });
  return { sessionOf, asked };
}

describe("Measuring pairs with several probe types", () => {
  it("uses one command per host and probe type", async () => {
    const { sessionOf, asked } = hosts((name) => (name.includes(":") ? `${name} open` : `${name} : 0.1`));
    const pairs = [
      pair(A, "10.0.0.1"),
      pair(A, "10.0.0.2", { kind: "tcp", port: 6443 }),
      pair(A, "10.0.0.2"),
      pair(A, "10.0.0.2", { kind: "full-size", bytes: 1500 }),
      pair(A, "10.0.0.3", { kind: "tcp", port: 10250 }),
    ];
    const measured = await measurePairs(sessionOf, pairs);
    expect(measured).toEqual(pairs.map((one) => ({ ...one, observed: "delivered", why: "" })));
    expect(asked).toEqual([
      "a ping 500,1,1, 10.0.0.1 10.0.0.2",
      "a tcp 2 10.0.0.2:6443 10.0.0.3:10250",
      "a ping 500,1,1,1472 10.0.0.2",
    ]);
  });

  it("retries only lost probes, after all hosts are done", async () => {
    const { sessionOf, asked } = hosts((name, host, round) =>
      host === A && name === "10.0.0.2" && round === 0 ? `${name} : -` : `${name} : 0.1`,
    );
    const measured = await measurePairs(sessionOf, [
      pair(A, "10.0.0.1"),
      pair(A, "10.0.0.2"),
      pair(B, "10.0.0.1"),
    ]);
    expect(measured.map(({ observed }) => observed)).toEqual(["delivered", "delivered", "delivered"]);
    expect(asked.at(-1)).toBe("a ping 1100,2,10, 10.0.0.2");
    expect(asked).toHaveLength(3);
  });

  it("reports the reason for a persistent loss", async () => {
    const { sessionOf } = hosts(
      (name) => `bash: line 1: /dev/tcp/${name.replace(":", "/")}: Connection refused`,
    );
    const [measured] = await measurePairs(sessionOf, [pair(A, "10.0.0.2", { kind: "tcp", port: 6443 })]);
    expect(measured).toMatchObject({ observed: "lost", why: "the connection was refused" });
  });

  it("reports no loss if the first probe or the retry could not run", async () => {
    let tries = 0;
    const never: SessionOf = async () => {
      tries += 1;
      return { ok: false, error: { why: "refused" } };
    };
    const unreached = await measurePairs(never, [
      pair(A, "10.0.0.2"),
      pair(A, "10.0.0.2", { kind: "tcp", port: 6443 }),
    ]);
    for (const one of unreached)
      expect(one).toMatchObject({ observed: "not-measured", why: "no session: refused" });
    expect(tries).toBe(1);
    const { sessionOf } = hosts((name, _, round) => (round === 0 ? `${name} : -` : "cut"));
    const [cut] = await measurePairs(sessionOf, [pair(A, "10.0.0.2")]);
    expect(cut?.observed).toBe("not-measured");
  });
});
