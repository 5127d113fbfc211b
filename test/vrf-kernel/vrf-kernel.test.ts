import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseIpCommand } from "#formats/commands/index.js";
import { applyOperation, type Host, LOCAL_TABLE, MAIN_TABLE } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { buildSnapshot, ip } from "../builders/fleet-builder.js";

/** What a kernel made of one host; README.md has the form. */
interface Recorded extends Readonly<Record<"echo" | "noEcho" | "tcp" | "noTcp", string>> {
  readonly sysctls: Readonly<Record<string, number>>;
  readonly commands: readonly string[];
  readonly routes: readonly string[];
  readonly rules: readonly number[];
}

const FLEETS: readonly { readonly seed: number; readonly hosts: Readonly<Record<string, Recorded>> }[] =
  JSON.parse(readFileSync(new URL("recorded.json", import.meta.url), "utf8"));

const port = (on: string) => ({ on, isUp: false, hasCarrier: false });
const BARE = buildSnapshot({
  a: { links: { e0: port("ar"), e1: port("ab") } },
  r: { links: { e0: port("ar"), e1: port("rb") } },
  b: { links: { e0: port("rb"), e1: port("ab") } },
});

/** The host after its commands, and the commands, marked if the model refuses them. */
function run(bare: Host, { sysctls, commands }: Recorded): { host: Host; commands: readonly string[] } {
  let host: Host = { ...bare, sysctls: new Map(Object.entries(sysctls)) };
  const marked = commands.map((line) => {
    const command = line.replace("! ", "");
    const read = parseIpCommand(command.split(" "));
    const applied = read.ok && read.value[0] !== undefined ? applyOperation(host, read.value[0]) : null;
    if (applied?.ok !== true) return `! ${command}`;
    host = applied.value;
    return command;
  });
  return { host, commands: marked };
}

function routesOf({ routes }: Host): readonly string[] {
  const names = new Map([
    [MAIN_TABLE, "main"],
    [LOCAL_TABLE, "local"],
  ]);
  return routes
    .filter(({ link }) => link !== "lo")
    .map(({ table, type, destination, gateway, link }) =>
      [
        names.get(table) ?? table,
        type,
        formatPrefix(destination),
        gateway === null ? "-" : formatIp(gateway),
        link ?? "-",
      ].join(" "),
    )
    .sort();
}

describe.each(FLEETS)("The recorded fleet $seed with VRFs", ({ hosts }) => {
  const ran = [...BARE.hosts.values()].flatMap((bare) => {
    const recorded = hosts[bare.id];
    return recorded === undefined ? [] : { recorded, ...run(bare, recorded) };
  });

  it("has the refusals, routes and rules of the kernel", () => {
    for (const { recorded, host, commands } of ran) {
      expect(commands).toEqual(recorded.commands);
      expect(routesOf(host)).toEqual(recorded.routes);
      expect(host.rules.map(({ priority }) => priority)).toEqual(recorded.rules);
    }
  });

  it("has no verdict that contradicts the kernel", () => {
    const world = buildSnapshotWorld({ ...BARE, hosts: new Map(ran.map(({ host }) => [host.id, host])) });
    const evaluated = ran.flatMap(({ recorded }, host) =>
      (["echo", "noEcho", "tcp", "noTcp"] as const).flatMap((kind) =>
        (recorded[kind].match(/\S+/g) ?? []).map((to) => {
          const asked = /tcp/i.test(kind) ? ({ port: { protocol: "tcp", number: 80 } } as const) : {};
          const { verdicts } = evaluateFlow(world, { host, to: ip(to), ...asked }, false);
          const isRight = verdicts.some((verdict) => (verdict === "delivered") !== kind.startsWith("no"));
          return { host, to, kind, verdicts, isRight, isOpen: verdicts.includes("unknown") };
        }),
      ),
    );
    expect(evaluated.filter(({ isRight, isOpen }) => !isRight && !isOpen)).toEqual([]);
    expect(evaluated.filter(({ isOpen }) => isOpen).length).toBeLessThan(evaluated.length / 2);
  });
});
