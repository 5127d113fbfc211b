import { expect, it } from "vitest";
import type { CommandWords } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildSnapshot, ip } from "../../../../test/builders/fleet-builder.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { guardedStep, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { listNewAddresses } from "./list-new-addresses.js";
import { probeInSteps } from "./probe-in-steps.js";

const host = (address: string) => ({ links: { e0: { on: "main", addresses: [address] } } });
const live = buildSnapshot({ a: host("10.0.0.1/24"), b: host("10.0.0.2/24") });
const states = [buildSnapshot({ a: host("10.0.0.1/24"), b: host("10.0.0.2/24"), gw: host("10.0.0.254/24") })];

function programOf(...lines: readonly string[]) {
  const forward = lines.map((line): CommandWords => {
    const [first = "", ...rest] = line.split(" ");
    return [first, ...rest];
  });
  return programWith({ phases: runPhases({ steps: [{ ...runStep("a", []), forward }] }) });
}

it.each([
  ["10.0.0.9/24", [{ askOn: ["e0"], expected: [] }]],
  ["10.5.0.9/24", [{ askOn: ["e0"], expected: [] }]],
  ["10.0.0.2/24", [{ expected: expect.arrayContaining([[...live.hosts.values()][1]?.links.at(-1)?.mac]) }]],
  ["10.0.0.1/23", []],
  ["10.0.0.254/24", []],
])("An address is probed unless the host itself or a device has it: %s", (cidr, expected) => {
  const program = programOf(`ip addr add ${cidr} dev e0`);
  expect(listNewAddresses({ program, guardedSteps: [], live, states })).toMatchObject(expected);
});

it("The addresses and virtual IPs of a guarded step are probed", () => {
  const step = {
    ...guardedStep("a"),
    addresses: { added: ["10.0.0.9/24", "fd00::9/64"], removed: [] },
    vips: { added: ["10.0.0.50"], removed: ["10.0.0.51"] },
  };
  const found = listNewAddresses({ program: programOf(), guardedSteps: [step], live, states });
  expect(found.map(({ ip, askOn }) => `${formatIp(ip)} ${askOn}`)).toEqual(["10.0.0.9 e0", "10.0.0.50 e0"]);
});

it("A server asks for the addresses of Services in its subnets", () => {
  const serviceAddresses = { added: ["10.0.0.200", "10.0.0.255", "10.8.0.200"], removed: ["10.0.0.240"] };
  const guardedSteps = [{ ...guardedStep("a"), serviceAddresses }];
  expect(listNewAddresses({ program: programOf(), guardedSteps, live, states })).toMatchObject([
    { host: "a", ip: ip("10.0.0.200"), askOn: ["e0"] },
  ]);
});

const [UP5, UP6] = ["ip link set dev v5 up", "ip link set dev v6 up"];
const [ADD5, ADD6] = ["ip addr add 10.5.0.1/24 dev v5", "ip addr add 10.6.0.1/24 dev v6"];

it.each([
  ["share one probe", [UP5, UP6, ADD5, ADD6], [], [UP5, UP6, "v5 v6", ADD5, ADD6]],
  ["wait for their interface", [UP5, ADD5, UP6, ADD6], [], [UP5, "v5", ADD5, UP6, "v6", ADD6]],
  [
    "prolong no cutover",
    ["cutover-begin", UP5, ADD5, "cutover-end"],
    [],
    ["cutover-begin", UP5, ADD5, "cutover-end", "v5"],
  ],
  ["have no probe if they are accepted", [UP5, ADD5], ["address-in-use:10.5.0.1"], [UP5, ADD5]],
  [
    "have none if it is accepted that none can be sent",
    [UP5, ADD5],
    ["unprobed-address:10.5.0.1"],
    [UP5, ADD5],
  ],
])("Addresses on new interfaces %s", (_, lines, accepted, expected) => {
  const program = programOf(...lines);
  const probed = probeInSteps(
    program,
    listNewAddresses({ program, guardedSteps: [], live, states }),
    accepted,
  );
  const commands = probed.phases[0]?.steps[0]?.forward.map((words) =>
    (words[0] === "address-probe" ? words.slice(1).map((word) => word.split(",")[0]) : words).join(" "),
  );
  expect(commands).toEqual(expected);
});
