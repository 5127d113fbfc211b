import { hostId, linkName, type Operation, operation } from "#model/index.js";
import { type PlanView, viewPlan } from "#output/results/index.js";
import {
  buildRunStep,
  type PlanFile,
  parsePlanFile,
  type RunStep,
  renderPlanFile,
  replayPlan,
} from "#plan/file/index.js";
import { actionsOf } from "#plan/steps/index.js";
import { ip, net } from "./fleet-builder.js";

/** A plan as `show` sees it after reading its file. */
export function viewOf(plan: PlanFile): PlanView {
  const read = parsePlanFile(renderPlanFile(plan), "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return viewPlan(plan, replayPlan(read.value));
}

/** A step of a plain Linux host. */
export function stepOf(
  name: string,
  forward: readonly Operation[],
  rollback: readonly Operation[] = [],
): RunStep {
  const lists = { links: [], addresses: [], routes: [], rules: [], neighbours: [], fdb: [], unmodelled: [] };
  const host = { ...lists, id: hostId(name), sysctls: new Map() };
  return {
    ...buildRunStep({ host: host.id, fromStage: 0, toStage: 0 }),
    lacksRollback: rollback.length === 0,
    forward: actionsOf(host, forward),
    rollback: actionsOf(host, rollback),
  };
}

const link = linkName("e0");

/** Operations on the interface `e0`. */
export const onE0 = {
  addAddress: (address: string, length: number): Operation => ({
    kind: "address-add",
    address: operation.address({ link, ip: ip(address), length }),
  }),
  deleteAddress: (address: string, length: number): Operation => ({
    kind: "address-delete",
    link,
    ip: ip(address),
    length,
  }),
  addRoute: (to: string, via: string): Operation => ({
    kind: "route-add",
    route: operation.route({ destination: net(to), gateway: ip(via), link }),
  }),
  deleteRoute: (to: string): Operation => ({
    kind: "route-delete",
    route: {
      table: 254,
      destination: net(to),
      type: null,
      gateway: null,
      link: null,
      metric: null,
      scope: null,
    },
  }),
};
