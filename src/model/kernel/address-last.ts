import type { Operation } from "../operation.js";
import { addAddress, deleteAddress } from "./addresses.js";
import { addressesOn, type Draft } from "./draft.js";
import { insertRoute } from "./fib-table.js";
import { refuse } from "./messages.js";
import type { Refusal } from "./refusal.js";

/**
 * Deletes an address, adds it again and puts back the routes that went with it (`ip -batch`). The kernel keeps addresses in the order in
 * which they came, and some software takes the first.
 */
export function putAddressLast(
  draft: Draft,
  { address, routes }: Extract<Operation, { readonly kind: "address-last" }>,
): Refusal | null {
  const others = addressesOn(draft, address.link).length - 1;
  const refusal = deleteAddress(draft, address);
  if (refusal !== null) return refusal;
  if (addressesOn(draft, address.link).length < others) return refuse.takesOthersAlong();
  return routes.reduce<Refusal | null>(
    (refused, route) => refused ?? insertRoute(draft, route, "append"),
    addAddress(draft, address),
  );
}
