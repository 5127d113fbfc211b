import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { ApplyRequest } from "#apply/prepare/index.js";
import { err, type Failure, type Fleet, ok, type Result } from "#model/index.js";
import type { PlanFile, ReadPlan } from "#plan/file/index.js";
import { loadFleet, loadPlan, locateEnds, placeBeside, placeOfTree, realPlace } from "#workspace/index.js";
import { type Comparison, compareCheckout, type FleetFit } from "../prove/compare-checkout.js";
import { explainMisfit } from "../prove/explain-misfit.js";
import { say } from "./messages.js";

/**
 * An approval covers a plan for the fleet as it was then, so with a digest the checkout must match as for `prove --fleet`. Changed SSH
 * destinations and parts that cannot be compared are only reported. An invalid or older plan, or an invalid fleet file, is left to `prepareRun`.
 */
export function checkApproved(request: ApplyRequest): Result<null, Failure> {
  const { planPath, digest, fleetPath, tell = () => undefined } = request;
  const read = digest === undefined ? null : loadPlan(planPath);
  if (!read?.ok || read.value.olderRelease !== undefined) return ok(null);
  if (!read.value.isIntact || read.value.plan.digest !== digest) return ok(null);
  const { plan } = read.value;
  const fleetFile = fleetPath ?? locateEnds(plan, null).fleetFile;
  const loaded = existsSync(fleetFile) ? loadFleet(fleetFile) : null;
  if (!loaded?.ok || loaded.value.fleet.name !== plan.fleet) {
    tell(say.notCompared("its fleet file was not found"));
    return ok(null);
  }
  const located = locate(plan, fleetFile, request.configuration);
  const found = compare({ ...read.value, plan: located }, fleetFile);
  if (found.ok && isMisfit(found.value))
    return err(say.misfit(planPath, found.value, explainMisfit(located, fleetFile, found.value)));
  const why = found.ok ? found.value.fit.notCompared : found.error;
  if (why !== null) tell(say.notCompared(why));
  const moved = fleetPath === null ? [] : findOtherSsh(plan, loaded.value.fleet);
  if (moved.length > 0) tell(say.otherSsh(moved));
  return ok(null);
}

/** The same plan, with its start and target pointing to where the run reads its files. */
function locate(plan: PlanFile, fleetFile: string, configuration: string | null): PlanFile {
  const ends = locateEnds(plan, fleetFile, { isAnywhere: true });
  const place = (name: string, found: string): string =>
    name.startsWith("git:") || found === placeBeside(fleetFile, name) ? name : resolve(found);
  const from = place(plan.from, ends.from);
  // A change file may also declare routers and invariants, which no config directory contains.
  if (configuration === null || /\.ya?ml$/.test(plan.to))
    return { ...plan, from, to: place(plan.to, ends.to) };
  const { to: _, ...commits } = plan.commits ?? {};
  return { ...plan, from, to: place(configuration, placeOfTree(fleetFile, configuration)), commits };
}

function compare(read: ReadPlan, fleetFile: string): Result<Comparison, string> {
  const { toFleet } = read.plan.readWith ?? {};
  if (toFleet !== undefined && realPlace(placeBeside(fleetFile, toFleet)) === realPlace(fleetFile))
    return err("the fleet file describes the network after the change, not before it");
  const found = compareCheckout(read, fleetFile, { ignoresSsh: true });
  if (!found.ok) return err(found.error.message.replace(/\.$/, ""));
  return ok({ ...found.value, fit: withoutLiveHosts(read.plan, found.value.fit) });
}

/** A snapshot may have been collected again under the same name. The run gets that state from the hosts directly. */
function withoutLiveHosts(plan: PlanFile, fit: FleetFit): FleetFit {
  if (plan.snapshot === undefined) return fit;
  const asked = new Set(plan.hosts.flatMap(({ name, device }) => (device === true ? [] : [name])));
  const differences = fit.differences.flatMap(({ part, names }) => {
    const left = part === "start" || part === "target" ? names.filter((name) => !asked.has(name)) : names;
    return left.length === 0 ? [] : [{ part, names: left }];
  });
  return { ...fit, differences };
}

function isMisfit({ texts, fit }: Comparison): boolean {
  return fit.differences.length > 0 || (texts ?? []).some(({ isStale }) => isStale);
}

function findOtherSsh({ hosts }: PlanFile, fleet: Fleet): Parameters<typeof say.otherSsh>[0] {
  const planned = new Map(hosts.map(({ name, ssh }) => [name, ssh]));
  return fleet.hosts.flatMap(({ id, ssh }) => {
    const was = planned.get(id);
    return was === undefined || was === ssh ? [] : [{ host: id, was: was ?? id, is: ssh ?? id }];
  });
}
