import { hash } from "node:crypto";

/** Whole numbers below 2^32 that depend only on the seed, for builders that cannot wait for fast-check's samples. */
export function seededNumbers(seed: number, count: number): number[] {
  const bytes = hash("shake256", String(seed), { outputLength: 4 * count, outputEncoding: "buffer" });
  return Array.from({ length: count }, (_, index) => bytes.readUInt32BE(4 * index));
}
