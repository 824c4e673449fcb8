/** The quota keys with Kafka's names, and their valid values. */
import { type ApiError, invalidRequestError } from "../operation/control-operation.ts";

export type QuotaKey =
  | "producer_byte_rate"
  | "consumer_byte_rate"
  | "request_percentage"
  | "controller_mutation_rate"
  | "connection_creation_rate";

interface QuotaValues {
  /** If undefined, fractions are allowed. */
  readonly largest?: number;
  readonly type?: string;
}

const long: QuotaValues = { largest: 2 ** 63, type: "a LONG" };

/** Quota keys for users, client ids and their combinations, in the order in which Kafka's tool prints them. */
export const clientQuotaKeys: ReadonlyMap<string, QuotaValues> = new Map<QuotaKey, QuotaValues>([
  ["request_percentage", {}],
  ["producer_byte_rate", long],
  ["consumer_byte_rate", long],
  ["controller_mutation_rate", {}],
]);

export const addressQuotaKeys: ReadonlyMap<string, QuotaValues> = new Map<QuotaKey, QuotaValues>([
  ["connection_creation_rate", { largest: 2 ** 31 - 1, type: "an INT" }],
]);

/** Clients send integers as doubles. */
const roundingError = 1e-6;

export function quotaValueError(
  keys: ReadonlyMap<string, QuotaValues>,
  key: string,
  value: number,
): ApiError | undefined {
  const values = keys.get(key);
  if (values === undefined) return invalidRequestError(`Invalid configuration key ${key}`);
  if (value <= 0) return invalidRequestError(`Quota ${key} must be greater than 0`);
  const { largest, type } = values;
  if (largest === undefined) return undefined;
  if (value > largest) return invalidRequestError(`Proposed value for ${key} is too large for ${type}.`);
  return value % 1 > roundingError ? invalidRequestError(`${key} cannot be a fractional value.`) : undefined;
}
