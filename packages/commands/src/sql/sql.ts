/**
 * `samsa sql`: a prompt like ksqlDB's, for users and for scripts, which connects to a SQL server of Samsa or ksqlDB.
 */

import { isUtf8 } from "node:buffer";
import { type Command, Option } from "commander";
import { setUsage } from "../calling/usage.ts";
import { collectRepeatedOption } from "../cluster-command/connection.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { addServerOptions, findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { runSqlPrompt } from "../sql-prompt/prompt.ts";
import { SqlPromptScreen } from "../sql-prompt/screen.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import { SqlSession } from "../sql-prompt/sql-session.ts";
import {
  type EnteredSqlStatement,
  refuseReplacedCharacters,
  SqlStatementSplitter,
} from "../sql-prompt/statement-reader.ts";
import { readLines, stripBom } from "../terminal/lines.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { defineCommand as defineTest } from "./sql-test.ts";

interface SqlOptions extends ServerOptions {
  readonly execute?: string;
  readonly file?: string;
  readonly define?: readonly string[];
  readonly json?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  addServerOptions(command, sidecarServerKinds.sql)
    .argument("[address]", "the address of the SQL server; by default that of the cluster")
    .option("-e, --execute <statements>", "run these statements and exit")
    .addOption(new Option("-f, --file <script>", "run the statements in a file and exit").conflicts("execute"))
    .option(
      "-d, --define <name=value>",
      "a variable to substitute in statements; may be repeated",
      collectRepeatedOption,
    )
    .addOption(new Option("-p, --password <password>", "the password, as in ksqlDB's CLI").hideHelp())
    .option("--json", "print one JSON value per line");
  defineTest(command.command("test").description("run ksqlDB's test files, without a broker"), terminal);
  setUsage(command, { example: 'samsa sql --execute "SHOW TOPICS;"', changes: true });
  command.action(async (address: string | undefined, options: SqlOptions) => {
    await using found = await findServer(address, {
      kind: sidecarServerKinds.sql,
      options,
      terminal,
      urlOption: "The argument ADDRESS",
    });
    const service = new SqlRestClient(found.url, found.access);
    const screen = new SqlPromptScreen(terminal, options.json === true);
    const session = new SqlSession(service, screen);
    for (const [name, value] of propertiesFromPairsAndFile(options.define ?? [])) session.define(name, value);
    const { keyboard } = terminal;
    if (keyboard !== undefined && options.execute === undefined && options.file === undefined)
      return await runSqlPrompt({ keyboard, service, session, screen });
    const stop = new AbortController();
    const ignoreNoMore = terminal.onInterrupt(() => stop.abort());
    if (options.execute !== undefined) await session.runText(options.execute, stop.signal);
    else if (options.file !== undefined) await session.runFile(options.file, stop.signal);
    else await runLines(session, terminal.input, stop.signal);
    ignoreNoMore();
  });
}

/** Runs each statement as soon as it is complete. */
async function runLines(session: SqlSession, input: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
  const reader = new SqlStatementSplitter();
  let isValid = true;
  const run = (statement: EnteredSqlStatement) => {
    if (!isValid) refuseReplacedCharacters(statement);
    return session.run(statement, signal);
  };
  for await (const line of readLines(stripBom(input))) {
    isValid &&= isUtf8(line);
    for (const statement of reader.add(`${line}\n`)) {
      await run(statement);
      if (signal.aborted) return;
    }
  }
  for (const statement of reader.end()) await run(statement);
}
