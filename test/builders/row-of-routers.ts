import type { Snapshot } from "#model/index.js";
import { buildSnapshot, type HostSketch, type LinkSketch } from "./fleet-builder.js";

/** Routers `r1` to `rSIZE` between two gateways, `r0` and the last. */
export interface Row {
  readonly size: number;
  /** The cable after this router has an MTU of 1,400. */
  readonly narrowCable?: number;
  readonly rpFilter?: number;
}

/** All reach each other. Their default routes lead to the first gateway before, and to the last one after. */
export function rowOfRouters(row: Row): { readonly before: Snapshot; readonly after: Snapshot } {
  const build = (side: "left" | "right"): Snapshot =>
    buildSnapshot(
      Object.fromEntries(
        Array.from({ length: row.size + 2 }, (_, at) => [`r${at}`, sketchRouter(row, at, side)]),
      ),
    );
  return { before: build("left"), after: build("right") };
}

function sketchRouter(
  { size, narrowCable, rpFilter = 0 }: Row,
  at: number,
  side: "left" | "right",
): HostSketch {
  const link = (cable: number, end: number): LinkSketch => ({
    on: `c${cable}`,
    addresses: [`10.0.${cable}.${end}/24`],
    mtu: cable === narrowCable ? 1400 : 1500,
  });
  const via = { left: `via 10.0.${at - 1}.1`, right: `via 10.0.${at}.2` };
  const far = Array.from({ length: size + 1 }, (_, cable) => cable).filter(
    (cable) => cable < at - 1 || cable > at,
  );
  return {
    links: { ...(at === 0 ? {} : { e0: link(at - 1, 2) }), ...(at > size ? {} : { e1: link(at, 1) }) },
    routes: [
      ...far.map((cable) => `10.0.${cable}.0/24 ${cable < at ? via.left : via.right}`),
      ...(at === 0 || at > size ? [] : [`default ${via[side]}`]),
    ],
    sysctls: { ip_forward: 1, "conf.all.rp_filter": rpFilter },
  };
}
