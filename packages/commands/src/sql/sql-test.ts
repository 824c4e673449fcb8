/** `samsa sql test`: runs test files in ksqlDB's format, without a broker. */
import { dialectNames } from "@samsa/sql/dialects";
import { type Command, Option } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { setUsage } from "../calling/usage.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { SqlTestFileOutcome } from "./sql-test-files.ts";

interface SqlTestOptions {
  readonly functions?: string;
  readonly dialect?: string;
  readonly json?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument("<path...>", "test files, or directories of them")
    .option("--functions <directory>", "a directory with user-defined functions", (path) =>
      resolveFromCallerDirectory(path),
    )
    .addOption(
      new Option("--dialect <name>", "the dialect in which each test begins; by default postgresql").choices(
        dialectNames,
      ),
    )
    .option("--json", "print one JSON value per test");
  setUsage(command, { example: "samsa sql test ./tests", refuses: ["--file", "--execute"] });
  command.action(async (paths: readonly string[]) => {
    // `samsa sql` also has the options --json and --dialect, and commander assigns them there.
    const options = command.optsWithGlobals<SqlTestOptions>();
    const { runSqlTestFiles: runTestFiles } = await import("./sql-test-files.ts");
    const outcomes = await runTestFiles(paths, options, (outcome) => {
      if (options.json === true) terminal.write(`${JSON.stringify(outcome)}\n`);
      else writeOutcome(outcome, terminal);
    });
    const failed = outcomes.filter(({ failure }) => failure !== undefined).length;
    if (failed > 0) terminal.writeError(`${failed} of ${outcomes.length} tests failed.`);
    else if (options.json !== true) terminal.write(`${outcomes.length} passed\n`);
  });
}

function writeOutcome({ name, file, failure, otherMessage }: SqlTestFileOutcome, terminal: Terminal): void {
  terminal.write(`${failure === undefined ? "✔" : "✖"} ${name}${failure === undefined ? "" : ` (${file})`}\n`);
  const detail =
    failure ??
    (otherMessage === undefined ? undefined : `It fails as expected, but with another message: ${otherMessage}`);
  for (const line of detail?.split("\n") ?? []) terminal.write(`    ${line}\n`);
}
