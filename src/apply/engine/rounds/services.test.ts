import { expect } from "vitest";
import { hostId } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  applied,
  FAILED,
  H1,
  H2,
  REFUSED,
  SERVICES,
  status,
  step,
} from "../../../../test/rollout/scene-parts.js";
import { messages } from "../wording/messages.js";
import { extendServices, holdHa, holdServices, servicesHeld, stoppedIn, withHaStarted } from "./services.js";

const AGAIN = "revert services, release services, arm services-1, switch services-1";
const HA = `${applied("ha-services")}, ${applied("ha-services-1")}`;

scenes(
  "Holding services",
  (run) => holdServices(run, [H1, H2]),
  { program: { services: SERVICES } },
  {
    "stops the units of the given hosts, to be started in reverse": [
      {
        program: {
          services: [
            { host: H1, units: ["a", "b"] },
            { host: H2, units: [] },
            { host: hostId("h3"), units: ["a"] },
          ],
        },
      },
      {
        requests: "h1 stage services all, h1 arm services 240, h1 switch services (120 s)",
        uploads: [
          expect.stringContaining(
            "forward\tservice-stop\\ta\\nservice-stop\\tb\\n\nrevert\tservice-start\\tb\\nservice-start\\ta\\n\n",
          ),
        ],
      },
    ],
    "gives a slow unit its time": [
      { policy: { restartSeconds: 200 } },
      { timers: { "services h1": [320, 320], "services h2": [320, 320] } },
    ],
    "does nothing without units": [{ program: {}, past: applied("services") }, { journal: "" }],
    "only extends the timers of stopped ones": [
      { past: applied("services") },
      { journal: "extend services" },
    ],
    "starts over if a timer has fired": [
      { past: applied("services"), answers: { "h2 extend": [REFUSED] } },
      { journal: `extend services h1 h2:refused, ${AGAIN}` },
    ],
    "starts over if a stop is in doubt": [
      { past: "arm services, switch services h1 h2:unknown" },
      { journal: AGAIN },
    ],
    "starts over if a start is in doubt": [
      { past: `${applied("services")}, revert services h2:unknown` },
      { journal: AGAIN },
    ],
    "gives up if they cannot be started first": [
      { past: "arm services", answers: { "h2 revert": [FAILED] } },
      {
        result: messages.servicesLeft(["h2"]),
        journal: "revert services h1 h2:failed, release services h1, services-left",
      },
    ],
    "stops none unless all are armed": [
      { answers: { "h2 arm": [REFUSED] } },
      { result: "Cannot prepare the change on `h2`: no", journal: "arm services h1 h2:refused" },
    ],
    "stops none unless HA has stopped": [
      { program: { services: SERVICES, haHosts: [H1] }, answers: { switch: [FAILED] } },
      {
        result: "Cannot stop the services on `h1`: broken",
        journal: "arm ha-services h1, switch ha-services h1:failed",
      },
    ],
  },
);

scenes(
  "Holding Proxmox HA",
  holdHa,
  { past: HA },
  {
    "stops one unit on all nodes before the next": [
      { past: "", program: { haHosts: [H1, H2] } },
      { journal: HA },
    ],
    "extends what an earlier controller stopped": [
      {},
      { journal: "extend ha-services, extend ha-services-1" },
    ],
    "starts over only where a timer has fired": [
      { answers: { "h2 extend ha-services-1": [REFUSED] } },
      {
        journal:
          "extend ha-services, extend ha-services-1 h1 h2:refused, revert ha-services-1 h2, release ha-services-1 h2, revert ha-services h2, release ha-services h2, arm ha-services-2 h2, switch ha-services-2 h2, arm ha-services-3 h2, switch ha-services-3 h2",
      },
    ],
    "starts over if only one unit was stopped": [
      { past: applied("ha-services") },
      {
        journal: `extend ha-services, revert ha-services, release ha-services, ${applied("ha-services-1")}, ${applied("ha-services-2")}`,
      },
    ],
  },
);

scenes(
  "At the end of a run, HA",
  (run) => withHaStarted(run, { kind: "done" }),
  { past: HA },
  {
    "starts in reverse": [
      {},
      {
        result: { kind: "done" },
        journal: "revert ha-services-1, release ha-services-1, revert ha-services, release ha-services",
      },
    ],
    "counts as started where its record is gone": [
      { answers: { revert: [REFUSED], status: [status()] } },
      { result: { kind: "done" } },
    ],
    "makes the outcome unknown if it does not start": [
      { answers: { "h2 revert ha-services-1": [FAILED] } },
      { result: { kind: "unknown", why: messages.servicesLeft(["h2"]), hosts: [H2] } },
    ],
    "names a host once if neither unit starts": [
      { answers: { "h2 revert": [FAILED] } },
      { result: { kind: "unknown", why: messages.servicesLeft(["h2"]), hosts: [H2] } },
    ],
  },
);

for (const kind of ["unknown", "rollback-incomplete"] as const)
  scenes(
    `After the outcome \`${kind}\`, HA`,
    async (run) => (await withHaStarted(run, { kind, why: "", hosts: [] })).kind,
    { past: HA },
    { "is left to its timers": [{}, { result: kind, journal: "" }] },
  );

scenes(
  "A phase stops the services",
  stoppedIn,
  { program: { strategy: "full-stop", services: SERVICES } },
  {
    "of all hosts in a full stop": [{ phases: [{ steps: [] }] }, { result: [H1, H2] }],
    "of no host if it is guarded": [{ phases: [{ isGuarded: true }] }, { result: [] }],
    "of no host if it is a trial": [{ phases: [{ isTrial: true }] }, { result: [] }],
    "of the hosts that do not wait in a rolling stop": [
      {
        program: { strategy: "rolling-stop" },
        phases: [{ steps: [step("h1", { isWaiting: true }), step("h2")] }],
      },
      { result: [H2] },
    ],
  },
);

scenes(
  "Services",
  (run) => servicesHeld(run),
  {},
  { "are not held once they have started": [{ past: "arm services, revert services" }, { result: [] }] },
);

scenes(
  "Extending the timers of services",
  (run) => extendServices(run),
  { past: HA },
  { "names a failing host once": [{ answers: { h2: [REFUSED] } }, { result: [H2] }] },
);
