import { describe, expect, it } from "vitest";
import { CONNECT_SCRIPT, type SessionOf } from "#hosts/probe/index.js";
import { hostId, ok } from "#model/index.js";
import { nameTarget } from "#model/probes/index.js";
import { buildMeasure } from "./measure-workloads.js";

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
