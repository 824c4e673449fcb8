/** Validates the arguments of programs. An invalid one is a `KafkaJSNonRetriableError`. */
import { KafkaJSNonRetriableError } from "../api/errors.ts";

const int32Max = 2 ** 31 - 1;

export function check(isValid: unknown, message: string): asserts isValid {
  if (!isValid) throw new KafkaJSNonRetriableError(message);
}

export function checkName(value: unknown, name: string): void {
  check(typeof value === "string" && value !== "", `${name} must be a non-empty string`);
}

export function checkList(value: unknown, name: string, { mayBeEmpty = true } = {}): void {
  check(Array.isArray(value), `${name} must be an array`);
  check(mayBeEmpty || value.length > 0, `${name} must not be empty`);
}

export function checkEnum(value: unknown, name: string, values: Readonly<Record<string, number>>): void {
  check(
    Object.values(values).includes(value as number),
    `${name} is ${value}; expected one of ${Object.values(values)}`,
  );
}

/** Checks a list of `{ topic }` in which no topic may occur twice. */
export function checkTopicEntries(entries: readonly { readonly topic: string }[], name: string): void {
  checkList(entries, name);
  check(
    entries.every((entry) => typeof entry?.topic === "string"),
    `each topic in ${name} must be a string`,
  );
  check(new Set(entries.map(({ topic }) => topic)).size === entries.length, `${name} has a topic twice`);
}

/** Returns a whole number that fits into a request. Options often come from the environment, so strings are valid. */
export function numberOption(value: unknown, name: string, byDefault: number, min = 1): number {
  const number = Number(value ?? byDefault);
  check(number >= min, `${name} is ${value}; expected a number of at least ${min}`);
  return Math.min(int32Max, Math.ceil(number));
}

export function partitionNumber(value: unknown): number {
  const partition = typeof value === "string" && value !== "" ? Number(value) : value;
  check(Number.isInteger(partition), `the partition is ${value}; expected a whole number`);
  return partition as number;
}

/** Accepts strings, numbers, BigInts and the objects of libraries for 64-bit numbers. */
export function offsetNumber(value: unknown, min = 0): number {
  const text = String(value).trim();
  const offset = Number(text);
  check(
    text !== "" && Number.isSafeInteger(offset) && offset >= min,
    `the offset is ${value}; expected a whole number of at least ${min}`,
  );
  return offset;
}
