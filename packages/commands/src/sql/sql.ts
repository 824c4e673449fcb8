/**
 * `samsa sql`: a prompt with the options of ksqlDB's, for users and for scripts, which connects to a SQL server of Samsa or ksqlDB.
 */

import { dialectNames } from "@samsa/sql/dialects";
import { type Command, Option } from "commander";
import { setUsage } from "../calling/usage.ts";
import { collectRepeatedOption } from "../cluster-command/connection.ts";
import { addServerOptions, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { runSqlSession } from "./run-session.ts";
import { defineCommand as defineApply } from "./sql-apply.ts";
import { defineCommand as defineSchema } from "./sql-schema.ts";
import { defineCommand as defineTest } from "./sql-test.ts";
import { defineCommand as defineTypes } from "./sql-types.ts";

interface SqlOptions extends ServerOptions {
  readonly execute?: string;
  readonly file?: string;
  readonly define?: readonly string[];
  readonly dialect?: string;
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
    .addOption(
      new Option("--dialect <name>", "the dialect; by default postgresql, and ksqldb with a server of ksqlDB").choices(
        dialectNames,
      ),
    )
    .addOption(new Option("-p, --password <password>", "the password, as in ksqlDB's CLI").hideHelp())
    .option("--json", "print one JSON value per line");
  defineApply(command.command("apply").description("make the service equal to a file of statements"), terminal);
  defineTypes(command.command("types").description("write the TypeScript types of all tables and views"), terminal);
  defineSchema(command.command("schema").description("write the imported tables as CREATE TABLE, for tests"), terminal);
  defineTest(command.command("test").description("run test files, without a broker"), terminal);
  setUsage(command, { example: 'samsa sql --execute "SHOW TOPICS;"', changes: true });
  command.action((address: string | undefined, options: SqlOptions) => {
    const { execute: text, file: path, define: variables, dialect } = options;
    const scripts = text !== undefined ? [{ text }] : path !== undefined ? [{ path }] : [];
    return runSqlSession({ address, scripts, variables, dialect }, options, terminal);
  });
}
