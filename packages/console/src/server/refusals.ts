/** The errors of an operation that changes several items, one for each refused item. */
import type { KafkaError } from "@samsa/client";
import { type Failure, failureOf } from "./failure.ts";

export function itemErrorsOf<Item extends object>(
  outcomes: readonly (Item & { readonly error?: KafkaError | undefined })[],
): Failure[] {
  return outcomes.flatMap(({ error }) => (error === undefined ? [] : [failureOf(error)]));
}
