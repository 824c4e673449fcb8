/**
 * Validators for configuration values, made from the `valid` expressions of the facts table ("[1,...]", "[a, b]",
 * "non-empty string" …), with Kafka's error messages. Constraints that Kafka's documentation omits (which lists may be
 * empty, the throttled rates) are listed here.
 *
 * Invariant: an unknown expression fails an assertion; it never becomes a check that passes.
 */
import assert from "node:assert";
import type { ConfigKeyFacts } from "@samsa/protocol/config-keys";
import { type ConfigType, type ConfigValue, formatInvalidConfigValueError, formatJavaDouble } from "./config-value.ts";
import { parseDurationMs } from "./duration.ts";
import { checkQuorumBootstrapServers, checkQuorumVoters } from "./quorum-addresses.ts";

/** Returns the error message for a parsed value, or undefined if it is valid. */
export type ConfigValidator = (name: string, value: Exclude<ConfigValue, null>) => string | undefined;

type Check<V> = (name: string, value: V) => string | undefined;

/** Lists without a `valid` expression that must not be empty. Every other list may be. */
const neverEmptyLists: ReadonlySet<string> = new Set([
  "advertised.listeners",
  "bootstrap.servers",
  "controller.listener.names",
  "group.consumer.assignors",
  "group.share.assignors",
  "group.streams.assignors",
  "listeners",
  "log.dir",
  "log.dirs",
]);
/** `bootstrap.servers` of the admin client may be empty because `bootstrap.controllers` can replace it. */
const emptyAllowed: ReadonlySet<string> = new Set(["admin:bootstrap.servers"]);
const neverEmptyChoices: ReadonlySet<string> = new Set(["process.roles", "group.coordinator.rebalance.protocols"]);
/** Keys whose values are not case-sensitive, although their expressions do not say so: the default is in upper case. */
const anyCaseKeys: ReadonlySet<string> = new Set(["share.acquire.mode"]);
/** Constraints that the facts table does not have. */
const hiddenExpressions: ReadonlyMap<string, string> = new Map([
  ["leader.replication.throttled.rate", "[0,...]"],
  ["follower.replication.throttled.rate", "[0,...]"],
  ["replica.alter.log.dirs.io.max.bytes.per.second", "[0,...]"],
]);

/**
 * Whether Kafka removes duplicates from this list before it validates it: true for all lists without a special format.
 */
export function isDeduplicatedListKey(key: ConfigKeyFacts): boolean {
  return (
    key.type === "LIST" &&
    (key.valid === undefined || key.valid.startsWith("[") !== key.valid.startsWith("[partitionId]"))
  );
}

/** Returns the validator for a key of the given type. */
export function createConfigValidator(key: ConfigKeyFacts, type: ConfigType): ConfigValidator {
  const expression = key.valid ?? hiddenExpressions.get(key.name);
  switch (type) {
    case "LIST":
      return ofType(isList, listCheck(key, expression));
    case "SHORT":
    case "INT":
    case "LONG":
    case "DOUBLE":
      return expression === undefined ? () => undefined : ofType(isNumeric, numberCheck(key, expression));
    default:
      return expression === undefined ? () => undefined : ofType(isString, stringCheck(key.name, expression));
  }
}

const isList = (value: ConfigValue): value is readonly string[] => typeof value === "object" && value !== null;
const isString = (value: ConfigValue): value is string => typeof value === "string";
const isNumeric = (value: ConfigValue): value is number | bigint =>
  typeof value === "number" || typeof value === "bigint";

function ofType<V extends ConfigValue>(is: (value: ConfigValue) => value is V, check: Check<V>): ConfigValidator {
  return (name, value) => {
    assert(is(value), `the value of ${name} does not have its key's type`);
    return check(name, value);
  };
}

function numberCheck(key: ConfigKeyFacts, expression: string): Check<number | bigint> {
  const show = (value: number | bigint) =>
    key.type === "DOUBLE" && typeof value === "number" ? formatJavaDouble(value) : String(value);
  const orElse = /^\[(-?\d+),\.\.\.,(-?\d+)\] or (-?\d+)$/.exec(expression);
  if (orElse !== null) {
    const [, lowest, highest, other] = orElse;
    return (name, value) =>
      (value >= Number(lowest) && value <= Number(highest)) || value === Number(other)
        ? undefined
        : formatInvalidConfigValueError(
            name,
            show(value),
            `Value must be between ${lowest} and ${highest} or equal to ${other}`,
          );
  }
  const range = /^\[(-?[\d.]*\d),\.\.\.(?:,(-?[\d.]*\d))?\]$/.exec(expression);
  assert(range?.[1] !== undefined, `${key.name}: unknown expression "${expression}"`);
  const [, lowest, highest] = range;
  return (name, value) => {
    if (value < Number(lowest))
      return formatInvalidConfigValueError(name, show(value), `Value must be at least ${lowest}`);
    if (highest !== undefined && value > Number(highest))
      return formatInvalidConfigValueError(name, show(value), `Value must be no more than ${highest}`);
    return undefined;
  };
}

function stringCheck(name: string, expression: string): Check<string> {
  if (expression === "non-null string") return () => undefined;
  if (expression === "non-empty string")
    return (name, value) =>
      value === "" ? formatInvalidConfigValueError(name, value, "String must be non-empty") : undefined;
  const anyCase = /^\(case insensitive\) \[(.*)\]$/.exec(expression)?.[1];
  if (anyCase !== undefined) {
    const choices = new Set(anyCase.split(", "));
    return (name, value) =>
      choices.has(value.toUpperCase())
        ? undefined
        : formatInvalidConfigValueError(name, value, `String must be one of (case insensitive): ${anyCase}`);
  }
  const choiceText = /^\[(.*)\]$/.exec(expression)?.[1];
  assert(choiceText !== undefined, `unknown expression "${expression}"`);
  const choices = choiceText.split(", ");
  if (anyCaseKeys.has(name)) return (_, value) => choiceCheck(choices)(name, value.toLowerCase());
  return choices.includes("by_duration:PnDTnHnMn.nS") ? offsetResetCheck(choices) : choiceCheck(choices);
}

function choiceCheck(choices: readonly string[]): Check<string> {
  return (name, value) =>
    choices.includes(value) && value !== "null"
      ? undefined
      : formatInvalidConfigValueError(name, value, `String must be one of: ${choices.join(", ")}`);
}

/** `auto.offset.reset` and similar keys: one of the choices, or a non-negative ISO-8601 duration (KIP-1106). */
function offsetResetCheck(choices: readonly string[]): Check<string> {
  const words = ["earliest", "latest", "none"].filter((word) => choices.includes(word));
  const wordText = words.map((word) => `'${word}'`).join(", ");
  return (name, value) => {
    const duration = /^by_duration:(.*)$/s.exec(value)?.[1];
    if (words.includes(value) || (duration !== undefined && (parseDurationMs(duration) ?? -1) >= 0)) return undefined;
    const reason = `The value must be either ${wordText} or of the format 'by_duration:<PnDTnHnMn.nS${words.includes("none") ? "." : ""}>'.`;
    return formatInvalidConfigValueError(
      name,
      value,
      `Invalid value \`${value}\` for configuration ${name}. ${reason}`,
    );
  };
}

function listCheck(key: ConfigKeyFacts, expression: string | undefined): Check<readonly string[]> {
  if (expression === undefined) {
    const mayBeEmpty = !neverEmptyLists.has(key.name) || emptyAllowed.has(`${key.scope}:${key.name}`);
    return mayBeEmpty ? noEmptyEntries : atLeastOne;
  }
  if (expression === "non-empty list")
    return key.name === "controller.quorum.voters" ? checkQuorumVoters : checkQuorumBootstrapServers;
  if (expression.startsWith("[partitionId]:")) return checkThrottledReplicas;
  const sizeMax = /^List containing maximum of (\d+) elements$/.exec(expression)?.[1];
  if (sizeMax !== undefined)
    return (name, value) =>
      value.length > Number(sizeMax)
        ? formatInvalidConfigValueError(name, `[${value.join(", ")}]`, `exceeds maximum list size of [${sizeMax}].`)
        : undefined;
  const choiceText = /^\[(.*)\]$/.exec(expression)?.[1];
  assert(choiceText !== undefined, `${key.name}: unknown expression "${expression}"`);
  const oneOf = choiceCheck(choiceText.split(", "));
  return (name, value) => {
    if (value.length === 0 && neverEmptyChoices.has(key.name)) return mustNotBeEmpty(name, `[${choiceText}]`);
    return value
      .map((entry) => (entry === "" ? emptyEntry(name) : oneOf(name, entry)))
      .find((error) => error !== undefined);
  };
}

const emptyEntry = (name: string) => `Configuration '${name}' values must not be empty.`;
const mustNotBeEmpty = (name: string, validValues: string) =>
  `Configuration '${name}' must not be empty. Valid values include: ${validValues}`;

function noEmptyEntries(name: string, value: readonly string[]): string | undefined {
  return value.includes("") ? emptyEntry(name) : undefined;
}

function atLeastOne(name: string, value: readonly string[]): string | undefined {
  return value.length === 0 ? mustNotBeEmpty(name, "any non-empty value") : noEmptyEntries(name, value);
}

function checkThrottledReplicas(name: string, value: readonly string[]): string | undefined {
  if (value.length === 0 || (value[0] ?? "").trim() === "*" || value.every((entry) => /^\d+:\d+$/.test(entry.trim())))
    return undefined;
  return formatInvalidConfigValueError(
    name,
    `[${value.join(", ")}]`,
    `${name} must be the literal '*' or a list of replicas in the following format: [partitionId]:[brokerId],[partitionId]:[brokerId],...`,
  );
}
