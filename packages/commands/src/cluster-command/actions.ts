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

interface DefaultAction<Options> extends Usage<Options> {
  readonly options?: readonly Option[];
  /** `names`: the arguments after the action. */
  readonly run: (names: readonly string[], options: Options) => void | Promise<void>;
}

export interface Action<Options> extends DefaultAction<Options> {
  readonly description: string;
  /** The descriptions by commander's notation, such as `<subject>` or `[topics...]`. */
  readonly arguments?: Readonly<Record<string, string>>;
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
  { hasKafkaFlags, withoutAction, actions }: CommandActions<Options>,
): void {
  const common = command.options.map((each) => each.helpGroup("Common options:"));
  for (const [name, action] of Object.entries(actions)) addAction(command.command(name), action, common);
  addMissingOptions(command, withoutAction.options ?? []);
  const ofActions = command.commands.flatMap(({ options }) => options.map(copyForParsing));
  setUsage(command, { ...withoutAction, unused: addMissingOptions(command, ofActions) });
  resolveActionBeforeDispatch(command, hasKafkaFlags ? Object.keys(actions) : []);
  command
    .usage("[action] [options]")
    .addArgument(new Argument("[words...]").choices(Object.keys(actions)))
    .hook("preSubcommand", (_, called) => {
      for (const [key, value] of Object.entries(command.opts()))
        if (command.getOptionValueSource(key) === "cli") called.setOptionValueWithSource(key, value, "cli");
    })
    .action(() => withoutAction.run([], command.opts() as Options));
}

function addAction<Options>(command: Command, action: Action<Options>, common: readonly Option[]): void {
  setUsage(command, action).description(action.description).helpGroup("Actions:");
  for (const [name, description] of Object.entries(action.arguments ?? {})) command.argument(name, description);
  addMissingOptions(command, [...(action.options ?? []), ...common]);
  command.action(() => action.run(command.args, command.opts() as Options));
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

/**
 * Maps Kafka's `--describe` to the operand `describe`, and checks the operands. Commander selects a sub-command by the
 * first operand, has no hook before that, and collects the leading operands in the program.
 */
function resolveActionBeforeDispatch(command: Command, flagNames: readonly string[]): void {
  const flags = flagNames.map((name) => new Option(`--${name}`).hideHelp());
  addMissingOptions(command, flags);
  const program = command.parent as Command;
  const parseOptions = program.parseOptions.bind(program);
  program.parseOptions = (args) => {
    const outer = parseOptions(args);
    const [name, ...leading] = outer.operands;
    if (name !== command.name()) return outer;
    const { operands: others, unknown } = command.parseOptions(outer.unknown);
    const given = flags.filter((flag) => command.getOptionValue(flag.attributeName()) === true);
    if (given.length > 1) throw new StartError(`${given.map(({ long }) => long).join(" and ")} cannot be combined.`);
    const operands = [...given.map((flag) => flag.name()), ...leading, ...others];
    if (unknown.length === 0) checkOperands(command, operands);
    return { operands: [name, ...operands], unknown };
  };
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
