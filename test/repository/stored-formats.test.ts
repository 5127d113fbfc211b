import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { z } from "zod";
import { entrySchema } from "#apply/engine/index.js";
import {
  checkoutSchema,
  fetchSchema,
  healthSchema,
  lineSchemas,
  rollbackBaselineSchema,
  startSchema,
} from "#apply/prepare/index.js";
import { changeJsonSchema } from "#formats/change/index.js";
import { fleetJsonSchema } from "#formats/fleet/index.js";
import {
  cniSchema,
  componentsSchema,
  dnsSchema,
  electedSchema,
  etcdHealthSchema,
  etcdSchema,
  flannelSchema,
  listeningSchema,
  ownersSchema,
  podNetworkSchema,
  resolverSchema,
  trafficSchema,
  wiringSchema,
} from "#formats/iproute2/index.js";
import { arpAnswersSchema, measurementSchema } from "#formats/measured/index.js";
import { nodesSchema, scanJsonSchema } from "#formats/pins/index.js";
import { sha256OfJson } from "#model/index.js";
import { baselineSchema, memorySchema, silenceSchema } from "#monitor/watch/index.js";
import { planFileSchema } from "#plan/file/index.js";
import { appliedSchema, copiedSchema, readPackageVersion } from "#workspace/index.js";
import { ROOT } from "./root.js";

/** The formats of each version. Once a version is released, its entry never changes. */
const FORMATS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "0.2.0": {
    plan: "72a943f2f245",
    run: "323036ec72bb",
    watch: "d9af436dab4e",
    snapshot: "860cf1ba535d",
    pins: "e71471d767f6",
    fleet: "71c5b25227ed",
    change: "9df8343b9a6e",
  },
  "0.3.0": {
    plan: "cfb97377a0e4",
    run: "3a8c8120b67f",
    rollback: "94b4e522941c",
    watch: "d9af436dab4e",
    snapshot: "609235efb663",
    pins: "9d3565cde72f",
    fleet: "508af1fbedbe",
    change: "9df8343b9a6e",
  },
  "0.4.0": {
    plan: "4c1e533672bf",
    run: "2e779e99dd93",
    rollback: "9c00b19f3286",
    watch: "d9af436dab4e",
    snapshot: "9bd81c63c2bc",
    pins: "eef04ffea11a",
    fleet: "508af1fbedbe",
    change: "18bec88ed5e4",
  },
  "0.5.0": {
    plan: "d732684eb7c2",
    run: "095f5392d8fa",
    copy: "df257c4a5103",
    rollback: "9c00b19f3286",
    watch: "dd6a358e8570",
    snapshot: "88f0f68913e2",
    pins: "eef04ffea11a",
    fleet: "508af1fbedbe",
    change: "18bec88ed5e4",
    standing: "ac9fc98686a4",
  },
};

const version = readPackageVersion();

it("A version names one set of stored formats: to change one, raise the version in package.json and add its entry", () => {
  expect({
    plan: fingerprint(planFileSchema),
    run: fingerprint(entrySchema, startSchema, healthSchema, checkoutSchema),
    copy: fingerprint(fetchSchema, ...Object.values(lineSchemas)),
    rollback: fingerprint(rollbackBaselineSchema),
    watch: fingerprint(baselineSchema, memorySchema, silenceSchema),
    snapshot: fingerprint(
      ...[wiringSchema, ownersSchema, etcdSchema, etcdHealthSchema, componentsSchema, cniSchema],
      ...[dnsSchema, resolverSchema, listeningSchema, measurementSchema, arpAnswersSchema, appliedSchema],
      trafficSchema,
      flannelSchema,
      podNetworkSchema,
      electedSchema,
    ),
    fleet: hashShape(fleetJsonSchema()),
    change: hashShape(changeJsonSchema()),
    pins: hashShape(scanJsonSchema()),
    standing: fingerprint(nodesSchema, copiedSchema),
  }).toEqual(FORMATS[version]);
});

it("The lock and the Kubernetes manifest have the version of package.json, and so has the changelog once it is released", () => {
  const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
  const [latest, previous] = [...read("CHANGELOG.md").matchAll(/^## (\S+)/gm)].map(([, name]) => name);
  if (latest === "Unreleased") expect(Object.keys(FORMATS).slice(-2)).toEqual([previous, version]);
  else expect(latest).toBe(version);
  expect(JSON.parse(read("package-lock.json")).version).toBe(version);
  expect(read("deploy/kubernetes.yaml")).toContain(`pointsman-watch:${version}\n`);
});

function fingerprint(...schemas: readonly z.ZodType[]): string {
  return hashShape(schemas.map((schema) => z.toJSONSchema(schema, { io: "input", unrepresentable: "any" })));
}

/** Descriptions may be reworded. */
function hashShape(schema: unknown): string {
  const bare = JSON.stringify(schema, (key, value) =>
    key === "description" && typeof value === "string" ? undefined : value,
  );
  return sha256OfJson(JSON.parse(bare)).slice(0, 12);
}
