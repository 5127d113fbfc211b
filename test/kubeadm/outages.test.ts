import { describe, expect, it } from "vitest";
import type { Gap } from "#plan/file/index.js";
import { findLongestSilence, findOutages, isDeclared, joinTwins, parseRequests } from "./outages.js";

const [OLD, NEW] = ["http://10.10.0.200/", "http://10.20.0.200/"];

/** One request for each character, four a second; `x` is lost. */
function requestsOf(target: string, pattern: string) {
  const lines = Array.from(
    pattern,
    (mark, index) => `${10_000 + index * 250} ${target} ${mark === "x" ? "3000 TimeoutError" : "0 ok"}`,
  );
  return parseRequests("desk", lines.join("\n"));
}

function gapOf(seconds: number, addresses: string[] = []): Gap {
  return { kind: "interruption", cause: "cutover", hosts: [], addresses, phase: 1, seconds, message: "-" };
}

describe("The judge of lost requests", () => {
  const requests = requestsOf(OLD, "..xxxx.xxxxxxx..............x..");

  it("joins losses that are close, and times them up to the next answer", () => {
    expect(findOutages(requests)).toMatchObject([
      { startMs: 10_500, seconds: 3, lost: 11 },
      { seconds: 0.25, lost: 1 },
    ]);
    expect(findLongestSilence(requests, OLD)).toBe(2);
  });

  it.each([
    ["long enough", gapOf(3), true],
    ["too short", gapOf(2), false],
    ["about that address", gapOf(3, ["10.10.0.200"]), true],
    ["about its twin", gapOf(3, ["10.20.0.200"]), true],
    ["about the twin of another address", gapOf(3, ["10.20.0.100"]), false],
    ["about another address", gapOf(3, ["10.10.0.100"]), false],
    ["only about open connections", { ...gapOf(3), kind: "open-connections" }, false],
  ] as const)("weighs a gap that is %s", (_, gap, isEnough) => {
    expect(findOutages(requests).map((outage) => isDeclared(outage, gap))[0]).toBe(isEnough);
  });

  it("counts a moved address as away only while neither it nor its twin answers", () => {
    const joined = joinTwins([...requestsOf(OLD, "..xxxx"), ...requestsOf(NEW, "xxxx..")]);
    expect(findOutages(joined)).toMatchObject([{ startMs: 10_500, lost: 2 }]);
  });
});
