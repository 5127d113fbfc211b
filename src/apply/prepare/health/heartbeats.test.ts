import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { askHeartbeats, type HeartbeatRequest } from "./heartbeats.js";

const servers = ["s1", "s2"].map((host) => ({ host: hostId(host) }));
const BEFORE = {
  kubernetes: { home: { known: ["n1", "unready"], nodes: ["unready"], pods: [] } },
  units: { s2: ["k3s.service"], a1: ["k3s-agent.service"], k1: ["kubelet.service"] },
};

/** Only `s2` answers, with these rows. Probes of the path `/up` pass. */
async function ask(rows: string, request: Partial<HeartbeatRequest> = {}, sendsProbes = true) {
  const sent: string[] = [];
  const sessionOf = sessionsAnswering((host, script, words) => {
    if (script.includes("subnet.env")) return host === "s2" ? "" : "starting\n";
    if (!script.includes("curl"))
      return host === "s1" ? null : `${rows};`.replaceAll(";", `${words[0]}\n`).replaceAll("|", "\t");
    const urls = words.filter((_, at) => at % 2 === 1);
    sent.push(...urls);
    return "passed\n".repeat([...urls, ""].findIndex((url) => !url.endsWith("/up")));
  });
  const clusters = [{ name: "home", servers }];
  const beats = await askHeartbeats(
    { sessionOf, clusters, baseline: BEFORE, started: [], ...request },
    { sendsProbes },
  );
  return { beats, sent };
}

const pod = (id: string, probes: string, state = "DaemonSet|True|0|10.0.0.5") =>
  `pod|${id}|ns/${id}|${state}|metrics http|9100 8080|${probes}`;
const around = (...rows: string[]) => ["lease|n1|noon", ...rows, "complete"].join(";");

it.each<[string, string, object | undefined]>([
  ["the slowest probe", pod("a", "10,1,3,,,,|30,5,3,,,,"), { name: "ns/a", seconds: 35, dueSeconds: 35 }],
  ["no probe that is too rare to count", pod("a", "10,1,3,,,,|60,1,3,,,,"), { seconds: 11 }],
  ["a rare probe that counts at once", pod("a", "300,1,1,,,,"), { dueSeconds: 301 }],
  ["no wait for a static pod", pod("a", "10,15,8,,,,", "Node|True|0|"), { seconds: 25, dueSeconds: 0 }],
  ["no pod of a Job", pod("a", "10,1,3,,,,", "Job|True|0|"), undefined],
  ["no unready pod", pod("a", "10,1,3,,,,", "|False|0|"), undefined],
  [
    "failures and restarts",
    `${pod("a", "5,1,3,,,,", "|True|2 1|")};failed|a|18;failed|a|`,
    { failures: 22, seconds: 6 },
  ],
  [
    "the time to turn unready if events are throttled",
    `${pod("a", "5,1,3,,,,")};failed|a|20`,
    { seconds: 16 },
  ],
  [
    "no wait for a rare probe that passes",
    pod("a", "50,1,3,HTTP,80,,/up|5,1,3,,,,"),
    { seconds: 51, dueSeconds: 6 },
  ],
  ["the wait for one that fails", pod("a", "50,1,3,HTTP,80,,/down"), { dueSeconds: 51 }],
])("Heartbeats have %s", async (_, rows, expected) => {
  const { beats } = await ask(around(rows));
  expect(beats?.renewals).toEqual(new Map([["n1", "noon"]]));
  expect(beats?.pods.get("a")).toEqual(expected && expect.objectContaining(expected));
});

it.each<[string, string, string[]]>([
  ["by its port's name", pod("a", "50,1,3,HTTPS,http,,ok?a,b"), ["https://10.0.0.5:8080/ok?a,b"]],
  ["over IPv6", pod("a", "50,1,3,HTTP,80,,/", "|True|0|fd00::5"), ["http://[fd00::5]:80/"]],
  [
    "only to its own pod, whatever its path",
    pod("a", `50,1,3,HTTP,80,,/\n${pod("b", "55,1,3,HTTP,81,,/up", "|True|0|10.0.0.6")}`),
    ["http://10.0.0.5:81/up", "http://10.0.0.5:80/\npod"],
  ],
  ["unless it is frequent", pod("a", "10,1,3,HTTP,80,,/"), []],
  ["unless it names a host or a header", pod("a", "50,1,3,HTTP,80,localhost,/"), []],
  ["unless its port is unknown", pod("a", "50,1,3,HTTP,admin,,/"), []],
  ["unless a rarer one must be waited for", pod("a", "50,1,3,HTTP,80,,/|55,1,3,,,,"), []],
])("A probe is sent %s", async (_, row, urls) => {
  expect((await ask(around(row))).sent).toEqual(urls);
  expect((await ask(around(row), {}, false)).sent).toEqual([]);
});

it("Heartbeats name the restarted nodes of k3s whose flannel has not started", async () => {
  const { beats } = await ask(around(), { started: ["s2", "a1", "k1"].map((host) => hostId(host)) });
  expect(beats?.starting).toEqual(["a1"]);
});

it.each<[string, string, Partial<HeartbeatRequest>]>([
  ["a whole answer", "lease|n1|noon", {}],
  ["each ready node's Lease", "lease|unready|noon;complete", {}],
  ["a baseline", around(), { baseline: null }],
  [
    "one that lists the nodes",
    around(),
    { baseline: { ...BEFORE, kubernetes: { home: { nodes: [], pods: [] } } } },
  ],
])("Heartbeats need %s", async (_, rows, request) => {
  expect((await ask(rows, request)).beats).toBeNull();
});

it("A cluster whose API did not answer before has no heartbeats", async () => {
  const { beats } = await ask(around(), { clusters: [{ name: "other", servers }] });
  expect(beats).toEqual({ renewals: new Map(), pods: new Map(), starting: [] });
});
