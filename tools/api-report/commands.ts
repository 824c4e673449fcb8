/** Lists the commands with their arguments and flags. */
import type { buildCommandLine } from "../../packages/samsa/src/command-line.ts";
import { input, type Report, required } from "./report.ts";

type Command = Awaited<ReturnType<typeof buildCommandLine>>;

export function addCommand(report: Report, command: Command, parent = "command"): void {
  const path = `${parent} ${command.name()}`;
  report.add(path, input, ...command.aliases());
  for (const [index, argument] of command.registeredArguments.entries())
    report.add(`${path} (${index + 1})`, argument.required && required, ...valueFacts(argument));
  for (const option of command.options) {
    const forms = [(option.required || option.optional) && "with a value", !option.required && "alone"];
    const isRequired = option.mandatory && option.defaultValue === undefined;
    for (const flag of [option.long, option.short])
      if (flag) report.add(`${path} ${flag}`, ...forms, option.envVar, isRequired && required, ...valueFacts(option));
  }
  for (const each of command.commands) addCommand(report, each, path);
}

function valueFacts({
  variadic,
  defaultValue,
  argChoices = [],
}: Pick<Command["options"][number], "variadic" | "defaultValue" | "argChoices">): (string | false)[] {
  return [
    variadic && "several",
    defaultValue !== undefined && `default ${JSON.stringify(defaultValue)}`,
    ...argChoices,
  ];
}
