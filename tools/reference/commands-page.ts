/** The reference of all commands and actions, with the texts of their help. */
import { commandPath, usageOf } from "../../packages/commands/src/calling/index.ts";
import { buildCommandLine } from "../../packages/samsa/src/command-line.ts";
import { code, codeList, description, page, table } from "./markdown.ts";

type Command = Awaited<ReturnType<typeof buildCommandLine>>;

const connectionFlags = ["--bootstrap-server", "--command-config"];

export async function commandsPage(): Promise<string> {
  const { commands } = await buildCommandLine(() => true);
  const tasks = Array.from(
    Map.groupBy(commands, (command) => command.helpGroup()),
    ([heading, all]) => [
      heading.replace(":", ""),
      all.map((command) => `[${code(command.name())}](#samsa-${command.name()})`).join(", "),
    ],
  );
  return page("Commands", [
    "[The command line](command-line.md) explains `--bootstrap-server` and `--command-config`, which this page leaves out. Options that all actions take are listed once, with their command.",
    table(["task", "commands"], tasks),
    ...commands.flatMap((command) => [
      ...section("##", command),
      ...command.commands.flatMap((action) => section("###", action)),
    ]),
  ]);
}

function section(level: string, command: Command): string[] {
  const path = commandPath(command);
  const isShared = (flags: string): boolean =>
    [command.parent, ...(command.parent?.commands ?? [])].every((each) =>
      each?.options.some((option) => option.flags === flags && !option.hidden),
    );
  const rows = [
    ...command.registeredArguments
      .filter((each) => each.description !== "")
      .map((each) => {
        const name = `${each.name()}${each.variadic ? "..." : ""}`;
        return [code(each.required ? `<${name}>` : `[${name}]`), meaning(path, each)];
      }),
    ...command.options
      .filter(
        ({ hidden, flags, long = "" }) =>
          !hidden && !isShared(flags) && (path === "samsa start" || !connectionFlags.includes(long)),
      )
      .map((each) => [
        code(each.flags),
        meaning(path, each) + (each.argChoices ? ` One of ${codeList(each.argChoices)}.` : ""),
      ]),
  ];
  const example = usageOf(command)?.example;
  return [
    `${level} ${path}`,
    description(path, command.description()).replace(/^./, (first) => first.toUpperCase()),
    example === undefined ? "" : `\`\`\`text\n${example}\n\`\`\``,
    table(["argument or option", "meaning"], rows),
  ];
}

function meaning(path: string, input: { readonly description: string; readonly defaultValue?: unknown }): string {
  return (
    description(path, input.description) +
    (input.defaultValue === undefined ? "" : ` Default: ${code(input.defaultValue)}.`)
  );
}
