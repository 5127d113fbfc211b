/** The share of each property's runs to try. `npm test` runs a fraction; set this to 1 to run all. */
const SHARE = Number(process.env["POINTSMAN_PROPERTY_SHARE"] ?? 0.15);

/** The runs of a property in this share. Seeds are those of fast-check, printed when one fails. */
export function runs(all: number): number {
  return Math.max(Math.ceil(all * SHARE), Math.min(all, 10));
}
