import { spawnSync } from "node:child_process";
import { renderOperation } from "#formats/iproute2/index.js";
import { applyOperation, familyOfHost, type Host, type Operation, viewOf } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { differences, isSameAnswer } from "./comparable.js";
import { KernelHost } from "./kernel-host.js";
import { randomIpv6Operation } from "./random-ipv6.js";
import { randomOf, randomOperation } from "./random-operations.js";

/** A difference between model and kernel, and the operations that led to it. */
export interface Disagreement {
  readonly commands: readonly string[];
  readonly details: readonly string[];
}

/** The maximum number of operations in a sequence. */
const LENGTH = 15;

/** Linux 6.1 refuses an `onlink` IPv6 gateway that is routed over another link, and Linux 7 does not. The sequence ends there. */
const OF_OLDER_KERNELS = "Error: Nexthop has invalid gateway or device mismatch.";

let hostsMade = 0;

function newHost(family: Family): KernelHost {
  hostsMade += 1;
  return new KernelHost(`pmop${process.pid}-${hostsMade}`, family);
}

/** Runs a random sequence in the kernel and in the model; a disagreement comes back as its shortest form. */
export function runSequence(
  seed: number,
  family: Family,
): {
  readonly operations: number;
  readonly found: Disagreement | null;
} {
  const random = randomOf(seed);
  const done: Operation[] = [];
  const draw = family === IPV4 ? randomOperation : randomIpv6Operation;
  const found = play((host, index) => (index < LENGTH ? draw(random, host) : null), done, family);
  return { operations: done.length, found: found === null ? null : shrink(done, found, family) };
}

/** Plays operations that `next` chooses from the host as it is, until there is none or model and kernel differ. */
export function play(
  next: (host: Host, index: number) => Operation | null,
  done: Operation[],
  family = IPV4,
): Disagreement | null {
  const kernel = newHost(family);
  try {
    let host = kernel.apply(null).host;
    for (let index = 0; ; index += 1) {
      const operation = next(host, index);
      if (operation === null) return null;
      done.push(operation);
      const model = applyOperation(host, operation);
      const answer = kernel.apply(operation);
      const said = model.ok ? null : model.error.kernelMessage;
      if (said === OF_OLDER_KERNELS) return null;
      host = model.ok ? model.value : host;
      const details = isSameAnswer(operation, said, answer.refusal)
        ? compareSettled(viewOf(host, family), answer.host, kernel)
        : [`model says:  ${said}`, `kernel says: ${answer.refusal}`];
      if (details.length > 0) return { commands: done.map(renderOperation), details };
    }
  } finally {
    kernel.remove();
  }
}

/** The kernel finishes IPv6 addresses in the background, so a difference counts only if it lasts. */
function compareSettled(model: Host, first: Host, kernel: KernelHost): readonly string[] {
  const family = familyOfHost(model);
  let found = differences(model, viewOf(first, family));
  for (let tries = 0; found.length > 0 && family !== IPV4 && tries < 8; tries += 1) {
    spawnSync("sleep", [String(0.02 * 2 ** tries)]);
    found = differences(model, viewOf(kernel.apply(null).host, family));
  }
  return found;
}

/** Leaves out one operation after the other as long as model and kernel still differ. */
function shrink(operations: readonly Operation[], found: Disagreement, family: Family): Disagreement {
  let shortest = { operations, found };
  for (let index = operations.length - 2; index >= 0; index -= 1) {
    const shorter = shortest.operations.toSpliced(index, 1);
    const done: Operation[] = [];
    const again = play((_, at) => shorter[at] ?? null, done, family);
    if (again !== null) shortest = { operations: done, found: again };
  }
  return shortest.found;
}
