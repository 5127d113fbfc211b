import { expect, it } from "vitest";
import { type Ages, mayHaveMet } from "./ages.js";

/** The first host moves in the first phase, and the second in the second. The third phase is the present one. */
const AGES: Ages = {
  ids: [],
  stages: [],
  base: [],
  ways: [
    [0, 2, 2],
    [0, 0, 1],
  ].map((starts) => ({ operations: [], left: [], starts })),
};

it.each([
  [0, "00 10 20 21 22 31 32"],
  [1, "20 21 22 31 32"],
  [2, "21 22 31 32"],
])("Since phase %i, two hosts may have been in the stages %s together", (since, expected) => {
  const pairs = [0, 1, 2, 3].flatMap((one) =>
    [0, 1, 2]
      .filter((other) =>
        mayHaveMet(AGES, since, [
          { host: 0, stage: one },
          { host: 1, stage: other },
        ]),
      )
      .map((other) => `${one}${other}`),
  );
  expect(pairs.join(" ")).toBe(expected);
});
