/** The errors of an operation that changes several items, one for each different reason. */
import type { KafkaError } from "@samsa/client";
import { type ErrorDto, toErrorDto } from "./failure.ts";

export function collectItemErrors<Item extends object>(
  outcomes: readonly (Item & { readonly error?: KafkaError | undefined })[],
): ErrorDto[] {
  const errors = outcomes.flatMap(({ error }) => (error === undefined ? [] : [toErrorDto(error)]));
  return [...new Map(errors.map((error) => [error.message, error])).values()];
}
