import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  applyOperation,
  bootHost,
  DEFAULT_RULES,
  emptyConfiguration,
  type Host,
  hostId,
  type LinkName,
  linkName,
  linkOf,
  type Operation,
  operation,
} from "#model/index.js";
import { runs } from "../builders/property-runs.js";
import { type Random, randomOf, randomOperation } from "./random-operations.js";

const HARDWARE = ["e0", "e1", "e2"].map((name) =>
  operation.link({ name: linkName(name), type: { kind: "ethernet" } }),
);

function boot(operations: readonly Operation[]): ReturnType<typeof bootHost> {
  const steps = operations.map((each, index) => ({
    operation: each,
    source: { file: "interfaces", line: index + 1, column: 1 },
    unit: "all",
    onRefusal: "continue" as const,
  }));
  const configuration = { ...emptyConfiguration(), steps };
  return bootHost({ id: hostId("h"), configuration, hardware: HARDWARE, sysctls: new Map() });
}

/** Operations that the lab's kernel cannot check: VLANs, and links created as ports. */
function stackingOperation(random: Random, { links }: Host): Operation {
  const any = (): LinkName => links[Math.floor(random() * links.length)]?.name ?? linkName("e0");
  const draw = random();
  if (draw < 0.3) return { kind: "link-up", link: any() };
  if (draw < 0.5) return { kind: "link-master", link: any(), master: draw < 0.45 ? any() : null };
  const type = { kind: "vlan", id: 1 + Math.floor(random() * 3), lower: any() } as const;
  const name = linkName(`v${Math.floor(random() * 6)}`);
  return { kind: "link-add", link: operation.link({ name, type, master: draw < 0.7 ? any() : null }) };
}

function missesLink(host: Host, next: Operation): boolean {
  const named = JSON.stringify(next).match(/\b(?:br0|vx0|e\d)\b/g) ?? [];
  const made = next.kind === "link-add" ? next.link.name : null;
  return named.some((name) => name !== made && linkOf(host, linkName(name)) === null);
}

it("An indexed boot gives the same host as running its steps one by one, and refuses the same steps.", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = randomOf(seed);
      const operations: Operation[] = [];
      const refused: number[] = [];
      let { host } = boot([]);
      while (operations.length < 200) {
        const next =
          random() < 0.2
            ? stackingOperation(random, host)
            : randomOperation(random, { ...host, rules: [...DEFAULT_RULES, ...host.rules] });
        // Booting creates any missing links that a step needs.
        if (missesLink(host, next)) continue;
        const applied = applyOperation(host, next);
        operations.push(next);
        if (applied.ok) host = applied.value;
        else refused.push(operations.length);
      }
      const booted = boot(operations);
      expect(booted.host).toEqual(host);
      expect(booted.issues.map(({ source }) => source?.line)).toEqual(refused);
    }),
    { numRuns: runs(200) },
  );
});
