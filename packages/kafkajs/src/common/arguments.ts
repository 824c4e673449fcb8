/** Validates the arguments of programs. An invalid one is a `KafkaJSNonRetriableError`. */
import type { Logger, RetryOptions } from "../api/basics.ts";
import { KafkaJSNonRetriableError } from "../api/errors.ts";

const int32Max = 2 ** 31 - 1;

export function checkArgument(isValid: unknown, message: string): asserts isValid {
  if (!isValid) throw new KafkaJSNonRetriableError(message);
}

export function checkNameArgument(value: unknown, name: string): void {
  checkArgument(typeof value === "string" && value !== "", `${name} must be a non-empty string`);
}

export function checkListArgument(value: unknown, name: string, { mayBeEmpty = true } = {}): void {
  checkArgument(Array.isArray(value), `${name} must be an array`);
  checkArgument(mayBeEmpty || value.length > 0, `${name} must not be empty`);
}

export function checkEnumArgument(value: unknown, name: string, values: Readonly<Record<string, number>>): void {
  checkArgument(
    Object.values(values).includes(value as number),
    `${name} is ${value}; expected one of ${Object.values(values)}`,
  );
}

/** Checks a list of `{ topic }` in which no topic may occur twice. */
export function checkTopicEntries(entries: readonly { readonly topic: string }[], name: string): void {
  checkListArgument(entries, name);
  checkArgument(
    entries.every((entry) => typeof entry?.topic === "string"),
    `each topic in ${name} must be a string`,
  );
  checkArgument(new Set(entries.map(({ topic }) => topic)).size === entries.length, `${name} has a duplicate topic`);
}

/** `Number(process.env.NAME)` is NaN if the variable is not set. kafkajs accepts that, so it stands for the default. */
export function withoutNaN<Options extends object>(options: Options, logger: Logger): Options {
  const unset = Object.keys(options ?? {}).filter((name) => Number.isNaN(options[name as keyof Options]));
  for (const name of unset) logger.warn(`The option ${name} is NaN, so its default is used`);
  if (unset.length === 0) return options;
  return Object.fromEntries(Object.entries(options).filter(([name]) => !unset.includes(name))) as Options;
}

/** Like `withoutNaN`, also within `retry`. */
export function configWithoutNaN<Config extends { retry?: RetryOptions }>(config: Config, logger: Logger): Config {
  const retry = config?.retry && withoutNaN(config.retry, logger);
  return withoutNaN(retry === config?.retry ? config : { ...config, retry }, logger);
}

/** Returns a whole number that fits into a request. Options often come from the environment, so strings are valid. */
export function parseIntegerOption(value: unknown, name: string, byDefault: number, min = 1): number {
  const number = Number.isNaN(value) ? byDefault : Number(value ?? byDefault);
  checkArgument(number >= min, `${name} is ${value}; expected a number of at least ${min}`);
  return Math.min(int32Max, Math.ceil(number));
}

export function parsePartitionNumber(value: unknown): number {
  const partition = typeof value === "string" && value !== "" ? Number(value) : value;
  checkArgument(Number.isInteger(partition), `the partition is ${value}; expected a whole number`);
  return partition as number;
}

/** Accepts strings, numbers, BigInts and the objects of libraries for 64-bit numbers. */
export function parseOffset(value: unknown, min = 0): number {
  const text = String(value).trim();
  const offset = Number(text);
  checkArgument(
    text !== "" && Number.isSafeInteger(offset) && offset >= min,
    `the offset is ${value}; expected a whole number of at least ${min}`,
  );
  return offset;
}
