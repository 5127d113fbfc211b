import { describe, expect, it } from "vitest";
import { CONNECT_SCRIPT, type SessionOf } from "#hosts/probe/index.js";
import { hostId, ok } from "#model/index.js";
import { type Cell, nameTarget } from "#model/probes/index.js";
import { cellNamed } from "../../../../test/run/run-parts.js";
import { sessionsAnswering } from "../../../../test/run/scripted-sessions.js";
import { buildMeasure } from "./measure-workloads.js";
import { say } from "./messages.js";

/** A node with one pod, and its cluster. */
interface Scene {
  readonly pod?: string;
  /** Where connections succeed. */
  readonly open?: string;
  /** kubectl's output; null if it fails. */
  readonly services?: string | null;
  readonly policies?: string | null;
}

const WEB = "service|shop/web|80:http: |10.43.0.9||Cluster|||ClusterIP\nslice|shop/web|false true\n";

function answer({ pod = "old", open, services = WEB, policies = "" }: Scene, command: string): string | null {
  if (command.includes(CONNECT_SCRIPT))
    return command.includes(`netns/${pod}`) ? `by-bash\n${open} open\nend\n` : "";
  if (command.includes("get services")) return services;
  if (command.includes("networkpolicies")) return policies;
  if (command.includes("nsenter"))
    return `pod ${pod}\n2: eth0    inet 10.42.0.2/32 scope global eth0\n2: eth0    inet6 fd00:42::2/64\n`;
  return `0\n7: cali0123456789a@if2: <UP> mtu 1480 link-netns ${pod}\n`;
}

async function measure(
  scene: Scene,
  target = nameTarget("service", "shop/web"),
): Promise<{ readonly result: unknown; readonly commands: number }> {
  let commands = 0;
  const sessionOf: SessionOf = async () =>
    ok({
      close: async () => {},
      run: async ({ words }) => {
        commands += 1;
        const stdout = answer(scene, words.join(" "));
        return { kind: "ended", code: stdout === null ? 1 : 0, stdout: stdout ?? "", stderr: "" };
      },
    });
  const [from, to] = [hostId("n1"), nameTarget("from-pod", target)];
  const path = { namespace: "old", address: "10.43.0.9", port: 80 };
  const [reading] = await buildMeasure(sessionOf)([
    { from, to, expected: "delivered", servers: [from], path },
  ]);
  return { result: reading?.isGone ? "gone" : reading?.observed, commands };
}

describe("The second family is probed by itself", () => {
  const services = WEB.replace("10.43.0.9", "10.43.0.8 fd00:43::8");

  it.each([
    [nameTarget("service", "shop/web over IPv6"), "fd00:43::8:80", "10.43.0.8:80"],
    [nameTarget("to-pod-port", "n2 over IPv6"), "fd00:42::2:9", "10.42.0.2:9"],
  ])("for %s", async (target, ipv6, ipv4) => {
    expect((await measure({ services, open: ipv6 }, target)).result).toBe("delivered");
    expect((await measure({ services, open: ipv4 }, target)).result).toBe("lost");
  });
});

describe("A Service that a pod has reached", () => {
  it("takes one command while it works", async () => {
    expect(await measure({ open: "10.43.0.9:80" })).toEqual({ result: "delivered", commands: 1 });
  });

  it.each<[string, string, Scene]>([
    ["delivered", "a new pod reaches it", { pod: "new", open: "10.43.0.9:80" }],
    ["delivered", "it has a new address", { services: WEB.replace(".9", ".8"), open: "10.43.0.8:80" }],
    [
      "delivered",
      "it has IPv6 first",
      { services: WEB.replace("10.43", "fd00:43::9 10.43"), open: "fd00:43::9:80" },
    ],
    ["lost", "that pod fails, despite policies", { policies: "policy|shop\n" }],
    ["lost", "the API is silent too", { services: null }],
    ["lost", "a new pod fails without policies", { pod: "new" }],
    ["gone", "a new pod fails under policies", { pod: "new", policies: "policy|shop\n" }],
    ["gone", "it is deleted", { services: "" }],
    ["gone", "it has no ready endpoint", { services: WEB.replace("true", "false") }],
    ["gone", "it now leads to MySQL", { services: WEB.replace("http", "3306") }],
  ])("is %s if %s", async (result, _, scene) => {
    expect(await measure(scene)).toMatchObject({ result });
  });
});

describe("A probe from a node", () => {
  const path = { address: "10.43.0.9", port: 80 };
  const service = { ...cellNamed("n1 Service shop/web"), servers: [hostId("n1")] };
  const pod = cellNamed("n1 the ports of a pod on n2");

  /** `connects` has the output of each attempt. Later ones are lost. */
  function open(connects: readonly string[], scene: Scene = {}) {
    const count = { connects: 0, others: 0 };
    const sessionOf = sessionsAnswering((_, script) => {
      if (script.includes(CONNECT_SCRIPT)) return connects[count.connects++] ?? "by-bash\nend\n";
      count.others += 1;
      return answer(scene, script) ?? 1;
    });
    return { count, measureAll: buildMeasure(sessionOf) };
  }
  const works = "by-bash\n10.43.0.9:80 open\nend\n";

  it.each<[string, Cell, number]>([
    ["a new Service", service, 2],
    ["a known Service", { ...service, path }, 3],
    ["a new pod", pod, 2],
    ["a known pod", { ...pod, path: { address: "10.42.0.2" } }, 2],
  ])("to %s is lost only after several attempts", async (_, cell, attempts) => {
    const { count, measureAll } = open([]);
    expect(await measureAll([cell])).toEqual([{ cell, observed: "lost", why: "" }]);
    expect(count.connects).toBe(attempts);
  });

  it("remembers its path, and then needs no API", async () => {
    const { count, measureAll } = open([works, works]);
    await measureAll([service]);
    expect(await measureAll([service])).toEqual([{ cell: service, observed: "delivered", why: "", path }]);
    expect(count).toEqual({ connects: 2, others: 1 });
  });

  it("works if any address of a load balancer answers, and keeps its place among plain cells", async () => {
    const services = WEB.replace("||Cluster|||ClusterIP", "|10.43.0.9 10.43.0.8||||LoadBalancer");
    const cells = [{ ...service, to: "the load balancer of shop/web" }, cellNamed("n1 10.43.0.9:80")];
    expect(await open([works, works], { services }).measureAll(cells)).toMatchObject(
      cells.map((cell) => ({ cell, observed: "delivered" })),
    );
  });

  it("says why it has no result", async () => {
    expect(await open([], { services: null }).measureAll([service])).toEqual([
      { cell: service, observed: "not-measured", why: say.noApi },
    ]);
    const cell = { ...pod, path };
    expect(await open(["", ""]).measureAll([cell])).toEqual([
      { cell, observed: "not-measured", why: expect.stringMatching(/./) },
    ]);
  });
});

it("A Service that never worked and is deleted is gone, and a probe that cannot be sent is not excused", async () => {
  const sessionOf = sessionsAnswering((_, script) =>
    answer({ services: "", policies: "policy|shop\n" }, script),
  );
  const cells = [
    cellNamed("n1 Service shop/web"),
    { ...cellNamed("n1 the ports of a pod on n2"), path: { address: "10.42.0.7" } },
  ];
  const readings = await buildMeasure(sessionOf)(cells.map((cell) => ({ ...cell, servers: [cell.from] })));
  expect(readings.map(({ observed, isGone }) => [observed, isGone])).toEqual([
    ["not-measured", true],
    ["not-measured", undefined],
  ]);
});
