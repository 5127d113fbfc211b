import { FORMAT_NAMES } from "#model/index.js";
import { describeFormat } from "./format-contract.js";
import { SAMPLES } from "./format-samples.js";

for (const name of FORMAT_NAMES) describeFormat(name, SAMPLES[name]);
