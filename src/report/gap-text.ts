import type { Gap } from "#plan-file/index.js";

/** One line for each gap of a plan. They follow its verdict wherever that is shown. */
export function gapLines({ gaps = [] }: { readonly gaps?: readonly Gap[] }): readonly string[] {
  return gaps.map(({ phase, message }) => `Gap${phase === null ? "" : ` in phase ${phase}`}: ${message}`);
}
