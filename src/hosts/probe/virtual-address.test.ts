import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { parseAddressAnswer } from "./virtual-address.js";

const VIP = "10.0.0.100";
const [A, B] = ["02:00:00:00:00:0a", "02:00:00:00:00:0b"];
const SENT = "Sent 3 probes (3 broadcast(s))";
const reply = (mac: string): string => `Unicast reply from ${VIP} [${mac.toUpperCase()}]  0.6ms`;

function parse(...lines: readonly string[]) {
  const other = [`own ${B}`, `${VIP}0 holder`, `${VIP}0 resolved 02:00:00:00:00:0c`];
  return parseAddressAnswer(
    hostId("a"),
    VIP,
    [...other, ...lines.map((line) => `${VIP} ${line}`)].join("\n"),
  );
}

describe("A host's result for an address", () => {
  it.each([
    ["arping, each once", ["asked", reply(A), reply(B), reply(A), SENT], [A, B]],
    ["arping without a reply", ["asked", SENT], []],
    ["the arping of Habets", ["asked", `60 bytes from ${A} (${VIP}): index=0 time=1.0 msec`], [A]],
    ["the kernel", [`resolved ${A}`], [A]],
    ["the kernel without a reply", ["unresolved"], []],
  ])("lists the MAC addresses that replied to %s", (_, lines, macs) => {
    expect(parse(...lines)).toMatchObject({ isHolder: false, macs, ownMacs: [B], why: "" });
  });

  it("shows a holder and a learnt route even if no request could be sent", () => {
    expect(parse("learnt-route", "holder", "no-arping")).toMatchObject({
      isHolder: true,
      hasLearntRoute: true,
      macs: null,
    });
  });

  it.each([
    [["no-arping"], "the host has no arping"],
    [["in-use"], "the host has no arping, and uses its ARP entry"],
    [["no-route"], "the host has no route to the address"],
    [["off-link"], "the address is not on the host's segment, so ARP cannot reach it"],
    [["no-ip"], "`ip addr` failed on the host"],
    [
      ["asked", "arping: socket: Operation not permitted"],
      "arping failed: arping: socket: Operation not permitted",
    ],
    [["asked"], "arping failed: no output"],
    [[], "the host sent no request"],
  ])("explains why nothing was asked: %j", (lines, why) => {
    expect(parse(...lines)).toMatchObject({ macs: null, why });
  });
});
