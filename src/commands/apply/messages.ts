import { fails } from "#model/index.js";
import { capitalize, few } from "#model/text/index.js";
import { describeStaleFiles } from "#output/results/index.js";
import type { Comparison } from "../prove/compare-checkout.js";
import { type CheckoutMisfit, say as sayOfProve } from "../prove/messages.js";

/** What `apply --digest` says of the checkout. */
export const say = {
  misfit: fails("altered", (path: string, { texts, fit }: Comparison, [cause, next]: CheckoutMisfit) => ({
    message: "Expected a checkout that fits the approved plan, found one that does not. Nothing was changed.",
    where: path,
    more: [
      cause,
      ...fit.differences.map((each) => `In the checkout, ${sayOfProve.difference(each)}.`),
      describeStaleFiles(texts ?? [], "") ?? [],
    ].flat(),
    hint: capitalize(next),
  })),
  notCompared: (why: string): string =>
    `Warning: the plan's networks were not compared with a checkout: ${why}.`,
  otherSsh: (
    hosts: readonly { readonly host: string; readonly was: string; readonly is: string }[],
  ): string =>
    `Warning: the fleet file has another \`ssh:\` than the approved plan, and the run uses it: ${few(hosts.map(({ host, was, is }) => `\`${host}\` at \`${is}\` (was \`${was}\`)`))}.`,
} as const;
