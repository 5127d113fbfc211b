import { afterEach, beforeEach, describe, expect, it } from "vitest";

/** The outcome of a lock request. */
export type Taken =
  { readonly kind: "held"; readonly release: () => void } | { readonly kind: "taken"; readonly by: string };

/** A lock under test. */
export interface LockUnderTest {
  /** Takes the lock for a run, as this process. */
  readonly take: (run: string) => Taken;
  /** The run that holds it now, or null. */
  readonly holder: () => string | null;
  /** Takes the lock as a process that exits without releasing it. */
  readonly takeAndDie: (run: string) => void;
  readonly remove: () => void;
}

/** The contract for every fleet lock. */
export function describeLock(name: string, make: () => LockUnderTest): void {
  describe(`The lock of a fleet: ${name}`, () => {
    let lock: LockUnderTest;
    beforeEach(() => {
      lock = make();
    });
    afterEach(() => lock.remove());

    it("is held only by the first run, and the others are told the holder", () => {
      expect(lock.take("one").kind).toBe("held");
      expect(lock.take("two")).toEqual({ kind: "taken", by: "one" });
      expect(lock.holder()).toBe("one");
    });

    it("is free once released, and a second release does not affect the next holder", () => {
      const one = lock.take("one");
      if (one.kind !== "held") throw new Error("not held");
      one.release();
      expect(lock.holder()).toBeNull();
      expect(lock.take("two").kind).toBe("held");
      one.release();
      expect(lock.holder()).toBe("two");
    });

    it("does not outlive its process, and is then taken over once", () => {
      lock.takeAndDie("dead");
      expect(lock.holder()).toBeNull();
      expect(lock.take("two").kind).toBe("held");
      expect(lock.take("three")).toEqual({ kind: "taken", by: "two" });
    });

    it("changes hands often", () => {
      for (let round = 0; round < 60; round += 1) {
        const taken = lock.take(`run ${round}`);
        expect(taken.kind).toBe("held");
        if (taken.kind === "held" && round % 2 === 0) taken.release();
        else if (taken.kind === "held") {
          expect(lock.take("other")).toEqual({ kind: "taken", by: `run ${round}` });
          taken.release();
        }
      }
    });
  });
}
