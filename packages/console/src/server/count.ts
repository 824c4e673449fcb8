/** A number of records or bytes, with how well it is known. A count that nobody could take is never a zero. */
export type Count =
  | { readonly kind: "exact"; readonly value: number }
  /** Offsets were counted, and some of them may have no record. */
  | { readonly kind: "atMost"; readonly value: number }
  /** A part could not be counted. `reason` is a whole sentence, such as "Partition 1 has no leader." */
  | { readonly kind: "atLeast"; readonly value: number; readonly reason: string }
  | { readonly kind: "unknown"; readonly reason: string };
