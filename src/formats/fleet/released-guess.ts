/** The assumption by which `init` marks a fleet file whose segments it has guessed. */
export const GUESSED_SEGMENTS =
  "The segments and gateways are as `pointsman init` guessed them from the addresses.";
