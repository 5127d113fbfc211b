import { type Doer, renderNodeStep, renderOperation, withDropInOf } from "#formats/iproute2/index.js";
import { describeRouterosStep } from "#formats/routeros/index.js";
import { applyOperation, type Host, type HostId, hostId, isDevice, type Operation } from "#model/index.js";
import { segmentOfLink, type WiringPart, wiringPartOf } from "#plan/search/index.js";
import { deviceWords } from "./device-words.js";
import { findUnknownValue, withoutMadeUp } from "./made-up-values.js";

/** Before each step that a person carries out at a switch: to a shell it is a comment. */
const BY_HAND = "# by hand:";

/** For whom restarts and the steps of etcd are worded; `older`: as plan files have them that left all of it to a person, and knew k3s alone. */
export type Wording = Doer | "older";

/** What each operation of a host does, one after the other from the state that it is in: commands, or words for a device and a switch. */
export function renderSteps(
  start: Host,
  operations: readonly Operation[],
  wording: Wording = "apply",
): readonly string[] {
  if (!isDevice(start))
    return operations.map((operation) =>
      withDropInOf(
        start,
        (wording === "older" ? null : renderNodeStep(start, operation, wording)) ??
          renderStep(start.id, operation),
      ),
    );
  let state = start;
  return operations.map((operation) => {
    const applied = applyOperation(state, operation);
    const states = { before: state, after: applied.ok ? applied.value : state };
    const own = describeRouterosStep(states, operation, renderOperation(operation));
    const words = own === null ? deviceWords(state, operation) : `on \`${state.id}\`: ${own}`;
    state = states.after;
    return `${BY_HAND} ${words}`;
  });
}

/**
 * What a step does, in the words of whoever does it: the shell command of a host's operation, or what a person does at a switch.
 *
 * @example renderStep("port:n1/eth0", operation) // "# by hand: put the switch port of `eth0` of `n1` into segment `infra`"
 */
export function renderStep(host: HostId | string, operation: Operation): string {
  const part = wiringPartOf(hostId(host));
  const words = part === null ? null : wordsOf(part, operation);
  if (words !== null) return `${BY_HAND} ${words}`;
  const question = findUnknownValue(operation);
  return question === null ? renderOperation(withoutMadeUp(operation)) : `${BY_HAND} ${question}`;
}

/** null for what is no change of the wiring: an edited plan file may say anything. */
function wordsOf(part: WiringPart, operation: Operation): string | null {
  switch (part.kind) {
    case "port": {
      if (operation.kind !== "link-master") return null;
      const port = `\`${part.link}\` of \`${part.host}\``;
      return operation.master === null
        ? `unplug ${port}`
        : `put the switch port of ${port} into segment \`${segmentOfLink(operation.master)}\``;
    }
    case "cable": {
      if (operation.kind !== "link-up" && operation.kind !== "link-down") return null;
      const other = segmentOfLink(operation.link);
      const one = part.joint.slice(0, -(other.length + 1));
      return operation.kind === "link-up"
        ? `join segment \`${other}\` to segment \`${one}\``
        : `cut segment \`${other}\` off segment \`${one}\``;
    }
  }
}
