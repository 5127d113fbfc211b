import { chain, freeFarFlows } from "./fleets/chain.js";
import { bench } from "./parts/measure.js";
import { timePlanAndBack } from "./parts/plan.js";

/** B3: the chain gadget of Snowcap (SIGCOMM 2021), for which it takes 187 ms and 2,567 states at 100 routers. */
bench({
  id: "B3",
  name: "chain",
  workload:
    "Routers in a row turn their only route from the left to the right end; of all orders one is safe, and all flows between all addresses are kept that a packet lives long enough for.",
  file: import.meta.filename,
  unit: "routers",
  sizes: [8, 16, 32, 100],
  runs: 1,
  time: "all",
  measure: (size) => ({
    setUp: () => ({
      before: chain(Number(size), "left"),
      after: chain(Number(size), "right"),
      invariants: freeFarFlows(Number(size)),
    }),
    run: timePlanAndBack,
  }),
  bars: [{ size: 100, maxMs: 5_000 }],
});
