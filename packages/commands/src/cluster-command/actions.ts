/**
 * The actions of a command, each a sub-command: `samsa topics describe orders`, or as in Kafka's tools, `samsa topics
 * --describe --topic orders`.
 *
 * Options may stand before the action, so the command parses those of all its actions and passes them on. Of options
 * with the same name, the first determines the syntax and the parser. `checkUnusedOptions` finds those of other actions.
 */
import { Argument, type Command, Option } from "commander";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { commandPath, setUsage, type Usage } from "../calling/usage.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface DefaultAction<Options> extends Usage<Options> {
  readonly options?: readonly Option[];
  /** `names`: the arguments after the action. */
  readonly run: (names: readonly string[], options: Options) => void | Promise<void>;
}

export interface Action<Options> extends DefaultAction<Options> {
  readonly description: string;
  /** The descriptions by commander's notation, such as `<subject>` or `[topics...]`. */
  readonly arguments?: Readonly<Record<string, string>>;
  /** Surplus arguments get a warning instead of an error, because earlier releases accepted them. */
  readonly toleratesArguments?: true;
}

interface CommandActions<Options> {
  /** Whether actions are also accepted as flags, such as `--describe`. */
  readonly hasKafkaFlags?: true;
  readonly withoutAction: DefaultAction<Options>;
  readonly actions: Readonly<Record<string, Action<Options>>>;
}

/** The options that `command` has already apply to all actions. */
export function defineActions<Options>(
  command: Command,
  terminal: Terminal,
  { hasKafkaFlags, withoutAction, actions }: CommandActions<Options>,
): void {
  const common = command.options.map((each) => each.helpGroup("Common options:"));
  for (const [name, action] of Object.entries(actions)) addAction(command.command(name), terminal, action, common);
  addMissingOptions(command, withoutAction.options ?? []);
  const ofActions = command.commands.flatMap(({ options }) => options.map(copyForParsing));
  setUsage(command, { ...withoutAction, unused: addMissingOptions(command, ofActions) });
  const kafkaFlags = hasKafkaFlags ? Object.keys(actions).map((name) => new Option(`--${name}`).hideHelp()) : [];
  addMissingOptions(command, kafkaFlags);
  const parseOptions = command.parseOptions.bind(command);
  // Commander selects the sub-command by the first operand, and has no hook before that.
  command.parseOptions = (args) => {
    const { operands: typed, unknown } = parseOptions(args);
    const operands = [...actionOfKafkaFlag(command, kafkaFlags), ...typed];
    if (unknown.length === 0) checkOperands(command, operands);
    return { operands, unknown };
  };
  command
    .usage("[action] [options]")
    .addArgument(new Argument("[words...]").choices(Object.keys(actions)))
    .hook("preSubcommand", (_, called) => {
      for (const [key, value] of Object.entries(command.opts()))
        if (command.getOptionValueSource(key) === "cli") called.setOptionValueWithSource(key, value, "cli");
    })
    .action(() => withoutAction.run([], command.opts() as Options));
}

function addAction<Options>(
  command: Command,
  terminal: Terminal,
  action: Action<Options>,
  common: readonly Option[],
): void {
  setUsage(command, action).description(action.description).helpGroup("Actions:");
  for (const [name, description] of Object.entries(action.arguments ?? {})) command.argument(name, description);
  addMissingOptions(command, [...(action.options ?? []), ...common]);
  command.allowExcessArguments(action.toleratesArguments === true).action(() => {
    const surplus = action.toleratesArguments ? command.args.slice(command.registeredArguments.length) : [];
    for (const word of surplus)
      terminal.writeMessage(`Warning: the argument "${word}" has no effect on ${commandPath(command)}.`);
    return action.run(command.args, command.opts() as Options);
  });
}

/** Returns the long names of those that it has added. */
function addMissingOptions(command: Command, options: readonly Option[]): string[] {
  return options.flatMap((each) => {
    if (command.options.some(({ long }) => long === each.long)) return [];
    command.addOption(each);
    return each.long ?? [];
  });
}

/** Whether an option is required or in conflict with another is checked by its action. */
function copyForParsing(original: Option): Option {
  return Object.assign(new Option(original.flags), original, { hidden: true, mandatory: false, conflictsWith: [] });
}

/** Maps Kafka's `--describe` to the operand `describe`. */
function actionOfKafkaFlag(command: Command, flags: readonly Option[]): string[] {
  const given = flags.filter((flag) => command.getOptionValue(flag.attributeName()) === true);
  if (given.length > 1) throw new StartError(`${given.map(({ long }) => long).join(" and ")} cannot be combined.`);
  return given.map((flag) => flag.name());
}

/** Throws `StartError` for an unknown action, and for a required argument that is missing or empty. */
function checkOperands(command: Command, [word, ...values]: readonly string[]): void {
  if (word === undefined) return;
  const action = command.commands.find((each) => each.name() === word);
  if (action === undefined) {
    const names = command.commands.map((each) => each.name());
    const nearest = findMostSimilarName(word, names);
    const hint = nearest === undefined ? `expected one of: ${names.join(", ")}` : `did you mean ${nearest}?`;
    throw new StartError(`Unknown action "${commandPath(command)} ${word}"; ${hint}`);
  }
  const required = action.registeredArguments.filter((each) => each.required).map((each) => each.name().toUpperCase());
  for (const index of required.keys()) requireArgument(values[index], `${commandPath(action)} ${required.join(" ")}`);
}

export function option<Value>(
  flags: string,
  description: string,
  parse?: (text: string, previous: Value) => Value,
): Option {
  const created = new Option(flags, description);
  return parse === undefined ? created : created.argParser(parse);
}

/** For a value that may be given in either way. Throws `StartError` if the two differ. */
export function argumentOrOption(
  argument: string | undefined,
  flag: string,
  value: string | number | undefined,
): string | undefined {
  if (value === undefined) return argument;
  if (argument && argument !== String(value))
    throw new StartError(`The argument ${argument} and ${flag} ${value} contradict each other. Give only one.`);
  return String(value);
}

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
