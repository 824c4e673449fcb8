/**
 * Checks the options that callers pass. Each interface of options has a table with one rule for each name.
 * `checkOptions` throws a BAD_OPTION that names the first option that breaks its rule. A new option needs a line in its
 * interface and one in its table; the compiler demands both.
 *
 * ```ts
 * const rules: OptionRules<PauseOptions> = { delayMs: atLeast(0), signal: abortSignalRule };
 * checkOptions("pause", options, rules);
 * ```
 *
 * Undefined and null stand for the default. A name that is not in the table is refused, because the program would
 * otherwise run with a default that its author meant to change.
 */
import { editDistance } from "./edit-distance.ts";
import { KafkaError } from "./kafka-error.ts";

export interface OptionValidationRule {
  readonly admits: (value: unknown) => boolean;
  /** The end of the sentence "it has to be …". */
  readonly expected: string;
  /** True when no error may show the value. */
  readonly isSecret?: boolean;
  /** True when the option has no default. */
  readonly isRequired?: boolean;
}

export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionValidationRule };

/** The largest whole number that fits into a 32-bit field of a request. */
export const int32Max: number = 2 ** 31 - 1;

/** Allows fractions and Infinity too. */
export function minimumRule(min: number): OptionValidationRule {
  return { admits: (value) => typeof value === "number" && value >= min, expected: `a number of at least ${min}` };
}

export function wholeNumberRule(min: number, max: number = int32Max): OptionValidationRule {
  return {
    admits: (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
    expected: `a whole number from ${min} to ${max}`,
  };
}

export function oneOfRule(...values: readonly (string | number | boolean)[]): OptionValidationRule {
  const names = values.map((value) => JSON.stringify(value));
  return { admits: (value) => values.some((each) => each === value), expected: `one of ${names.join(", ")}` };
}

/** `expected` ends the sentence "it has to be …". */
export function anyOfRule(expected: string, ...rules: readonly OptionValidationRule[]): OptionValidationRule {
  return { admits: (value) => rules.some(({ admits }) => admits(value)), expected };
}

export function listRule({ admits, expected }: OptionValidationRule): OptionValidationRule {
  return {
    admits: (value) => Array.isArray(value) && value.every((item) => admits(item)),
    expected: `a list whose items are ${expected}`,
  };
}

export const stringRule: OptionValidationRule = { admits: (value) => typeof value === "string", expected: "a string" };
export const secretStringRule: OptionValidationRule = { ...stringRule, isSecret: true };
export const booleanRule: OptionValidationRule = {
  admits: (value) => typeof value === "boolean",
  expected: "true or false",
};
export const functionRule: OptionValidationRule = {
  admits: (value) => typeof value === "function",
  expected: "a function",
};
export const objectRule: OptionValidationRule = { admits: isObject, expected: "an object" };
/** Signals of another realm are valid too, so this checks the fields and not the class. */
export const abortSignalRule: OptionValidationRule = {
  admits: (value) => isObject(value) && "aborted" in value && "addEventListener" in value,
  expected: "an AbortSignal",
};

export function requiredRule(rule: OptionValidationRule): OptionValidationRule {
  return { ...rule, isRequired: true };
}

/** `caller` names where the options were passed, such as `new Kafka`. */
export function checkOptions<Options extends object>(
  caller: string,
  options: Options,
  rules: OptionRules<Options>,
): void {
  if (!isObject(options))
    throw new KafkaError("BAD_OPTION", `${caller} expects an object with options, not ${formatOptionValue(options)}`);
  const values = options as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(values))
    if (values[name] !== undefined && !Object.hasOwn(rules, name))
      throw new KafkaError("BAD_OPTION", `${caller} has no option ${name}${suggestName(name, Object.keys(rules))}`);
  for (const name of Object.keys(rules)) checkOption(caller, name, values[name], rules[name as keyof Options]);
}

/** For the calls that take only the limits of a wait. */
export const callOptionRules: OptionRules<{ timeoutMs?: number; signal?: AbortSignal }> = {
  timeoutMs: minimumRule(0),
  signal: abortSignalRule,
};

/**
 * Throws BAD_OPTION for a removed option whose replacement has no similar name. The values of `removed` say what to do
 * instead.
 */
export function refuseRemovedOptions(
  caller: string,
  options: unknown,
  removed: Readonly<Record<string, string>>,
): void {
  for (const [name, advice] of Object.entries(removed))
    if (isObject(options) && (Reflect.get(options, name) ?? null) !== null)
      throw new KafkaError("BAD_OPTION", `${caller}: the option ${name} was removed; ${advice}`);
}

/** Checks a value that is passed by itself and not in an object of options. */
export function checkOption(caller: string, name: string, value: unknown, rule: OptionValidationRule): void {
  const isAbsent = value === undefined || value === null;
  if (isAbsent ? rule.isRequired !== true : rule.admits(value)) return;
  const shown = isAbsent ? "missing" : rule.isSecret === true ? `a ${typeof value}` : formatOptionValue(value);
  throw new KafkaError("BAD_OPTION", `${caller}: ${name} is ${shown}; expected ${rule.expected}`);
}

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

const shownCharactersMax = 60;

export function formatOptionValue(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (value instanceof RegExp) return String(value);
  if (isObject(value)) return Array.isArray(value) ? "a list" : "an object";
  const shown = typeof value === "string" ? JSON.stringify(value) : String(value);
  return shown.length > shownCharactersMax ? `${shown.slice(0, shownCharactersMax)}…` : shown;
}

/** Returns the known name that is most like the wrong one, if one is close enough. */
export function findClosestName(name: string, known: readonly string[]): string | undefined {
  const distances = known.map((each) => ({ each, distance: editDistance(name.toLowerCase(), each.toLowerCase()) }));
  const [nearest] = distances.toSorted((a, b) => a.distance - b.distance);
  const isNear = nearest !== undefined && nearest.distance <= Math.ceil(nearest.each.length / 3);
  return isNear ? nearest.each : undefined;
}

/** Returns the end of a message about an unknown name. */
export function suggestName(name: string, known: readonly string[]): string {
  // Other clients have this name, whose nearest spelling would be `sasl`.
  if (name === "ssl" && known.includes("tls")) return "; use tls";
  const meant = findClosestName(name, known);
  return meant === undefined ? `; expected one of ${known.join(", ")}` : `; did you mean ${meant}?`;
}
