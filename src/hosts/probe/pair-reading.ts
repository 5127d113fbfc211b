/** What one host heard of one address that it asked. */
export type PairReading =
  | { readonly kind: "delivered" }
  /** `why` is what was heard instead of an answer. */
  | { readonly kind: "lost"; readonly why: string }
  | { readonly kind: "not-measured"; readonly why: string };
