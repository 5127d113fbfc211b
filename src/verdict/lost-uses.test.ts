import { expect, it } from "vitest";
import type { LostUse } from "#plan/file/index.js";
import { isAccepted, stopAtLostUses } from "./lost-uses.js";
import type { DecidedChange } from "./request.js";

function networkOn(place: string, index: number): LostUse {
  const what = `10.42.${index}.0/24`;
  return { name: `n${index}-${what}`, effect: "cuts-off", what, place, hosts: [`n${index}`] };
}

function namesOf(...uses: LostUse[]): readonly string[] {
  const result: Partial<DecidedChange> = {
    caveats: [{ kind: "loss", message: "", uses }],
    objections: [],
    file: null,
  };
  return stopAtLostUses({}, result as DecidedChange).objections.map(({ name }) => name);
}

it("gives the pod networks of several nodes one name, which covers no containers", () => {
  const [pods, containers] = [networkOn("cni0", 1), networkOn("docker0", 3)];
  expect(namesOf(pods, networkOn("cni0", 2), containers)).toEqual(["pods:cni0", "n3-10.42.3.0/24"]);
  expect(namesOf(pods)).toEqual(["n1-10.42.1.0/24"]);
  expect([pods, containers].map((use) => isAccepted(use, ["pods:cni0"], []))).toEqual([true, false]);
});
