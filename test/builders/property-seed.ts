import * as fc from "fast-check";

// A fixed seed, so that failures are due to the change and reproducible. Set another number to try other values.
fc.configureGlobal({ seed: Number(process.env["POINTSMAN_PROPERTY_SEED"] ?? 20_261) });
