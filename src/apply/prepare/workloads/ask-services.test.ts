import { expect, it, vi } from "vitest";
import { hostId } from "#model/index.js";
import { sessionsAnswering, sessionsPrinting } from "../../../../test/run/scripted-sessions.js";
import { askPolicies, askServices, type ProbedService } from "./ask-services.js";

const ask = (text: string) => askServices(sessionsPrinting({ s2: text }), ["s1", "s2"].map(hostId));
const USUAL = {
  name: "a/b",
  port: 80,
  clusterIp: "10.43.0.9",
  nodePort: null,
  balancers: null,
  isDns: false,
};
const SIX = { clusterIp: "fd43::9", isIpv6: true } as const;

it.each<[string, readonly Partial<ProbedService>[]]>([
  ["81:81: 80:http:30080 |10.43.0.9", [{ nodePort: 30080 }]],
  ["22:a: 81:ssh: |10.43.0.9", []],
  ["80:80: |None", []],
  ["80:80:30080 |10.43.0.9||Local", [{ clusterIp: null, nodePort: 30080 }]],
  ["80:80:30080 |10.43.0.9|||Local", [{}]],
  ["53:53: |10.43.0.9||||kube-dns", [{ port: 53, isDns: true }]],
  ["53:53: |10.43.0.9", [{ port: 53 }]],
  ["80:80: |10.43.0.9||||kube-dns", [{}]],
  ["80:80: |fd43::9 10.43.0.9", [SIX, { name: "a/b over IPv4" }]],
  [
    "80:80: |10.43.0.9 fd43::9|10.0.0.9||||LoadBalancer",
    [{ balancers: ["10.0.0.9"] }, { ...SIX, name: "a/b over IPv6", balancers: [] }],
  ],
])("The Service `%s` is probed as %j", async (fields, expected) => {
  expect(await ask(`service|a/b|${fields}\nslice|a/b|false true\n`)).toEqual(
    expected.map((part) => ({ ...USUAL, ...part })),
  );
});

it("A Service without a ready endpoint is not probed", async () => {
  expect(await ask("service|a/b|80:true: |10.43.0.9\nslice|a/b|false\n")).toEqual([]);
});

it("Web Services come first, from the first server that answers", async () => {
  const text = [81, 443, 82]
    .map((port) => `service|a/p${port}|${port}:a: |10.43.0.9\nslice|a/p${port}|true\n`)
    .join("");
  const sessionOf = sessionsAnswering((host) => (host === "s1" ? null : text));
  expect((await askServices(sessionOf, ["s1", "s2"].map(hostId)))?.map(({ port }) => port)).toEqual([
    443, 81, 82,
  ]);
  expect([await askServices(sessionOf, []), await askPolicies(sessionOf, [])]).toEqual([null, null]);
});

it("kubectl is asked for the fields in the order in which they are read", async () => {
  const answer = vi.fn((_host: string, _script: string) => "");
  await askServices(sessionsAnswering(answer), [hostId("s1")]);
  const fields = [
    "metadata.name",
    "nodePort",
    "clusterIPs",
    "ingress",
    "internalTraffic",
    "externalTraffic",
    "k8s-app",
    "spec.type",
  ];
  expect(/service\|(.*)/.exec(answer.mock.calls[0]?.[1] ?? "")?.[1]?.split("|")).toEqual(
    fields.map((field) => expect.stringContaining(field)),
  );
});
