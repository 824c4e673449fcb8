/**
 * Parses the action of a command: `samsa topics describe orders`, or as in Kafka's tools, `samsa topics --describe
 * --topic orders`.
 */
import { Argument, type Command, Option } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";

export interface ParsedAction<Action> {
  /** Undefined if no action was given. */
  readonly action: Action | undefined;
  /** The arguments after the action. */
  readonly names: readonly string[];
}

/** `asFlags`: also accept the actions as flags, such as `--describe`, because Kafka's tool does. */
export function addCommandActions(
  command: Command,
  actions: readonly string[],
  { asFlags }: { asFlags: boolean },
): void {
  const argument = new Argument("[words...]", "an action and its arguments");
  // Not set with `choices`, which would also check the names after the action; `parseAction` checks the first word.
  argument.argChoices = [...actions];
  command.addArgument(argument);
  if (asFlags) for (const action of actions) command.addOption(new Option(`--${action}`).hideHelp());
}

/** Throws `StartError` if the word is not one of the actions. */
export function parseAction<Action extends string>(
  command: Command,
  actions: readonly Action[],
  words: readonly string[],
): ParsedAction<Action> {
  const flags = command.opts<Record<string, unknown>>();
  const flagged = actions.filter((action) => flags[camelCase(action)] === true);
  if (flagged.length > 1)
    throw new StartError(`${flagged.map((action) => `--${action}`).join(" and ")} cannot be combined.`);
  if (flagged[0] !== undefined) return { action: flagged[0], names: words };
  const [word, ...names] = words;
  if (word === undefined) return { action: undefined, names };
  const action = actions.find((each) => each === word);
  if (action !== undefined) return { action, names };
  const nearest = findMostSimilarName(word, actions);
  const hint = nearest === undefined ? `expected one of: ${actions.join(", ")}` : `did you mean ${nearest}?`;
  throw new StartError(`Unknown action "samsa ${command.name()} ${word}"; ${hint}`);
}

function camelCase(name: string): string {
  return name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}

/** Throws `StartError` if the value is missing. */
export function requireArgument(value: string | undefined, what: string): string {
  if (value === undefined || value === "") throw new StartError(`Missing argument. Usage: ${what}`);
  return value;
}

/** Throws `StartError` if several groups are named. */
export function requireSingleGroup([group, another]: readonly string[], what: string): string {
  if (group === undefined || another !== undefined) throw new StartError(`${what} supports only one group at a time.`);
  return group;
}
