/** `samsa psql`: the prompt in PostgreSQL's dialect. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { collectRepeatedOption } from "../cluster-command/connection.ts";
import { addServerOptions, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { runSqlSession, type SqlScript } from "./run-session.ts";

interface PsqlOptions extends ServerOptions {
  readonly variable?: readonly string[];
  readonly json?: true;
}

export function defineCommand(command: Command, terminal: Terminal): void {
  const scripts: SqlScript[] = [];
  // Both options fill one list, which keeps their order.
  const add = (script: SqlScript): SqlScript[] => {
    scripts.push(script);
    return scripts;
  };
  addServerOptions(command, sidecarServerKinds.sql)
    .argument("[address]", "the address of the SQL server; by default that of the cluster")
    .option("-c, --command <statements>", "run these statements and exit; may be repeated", (text) => add({ text }))
    .option(
      "-f, --file <script>",
      "run the statements in a file, or in the input for -, and exit; may be repeated",
      (path) => add(path === "-" ? "input" : { path }),
    )
    .option(
      "-v, --variable <name=value>",
      "a variable to substitute in statements; may be repeated",
      collectRepeatedOption,
    )
    .option("--json", "print one JSON value per line");
  setUsage(command, { example: 'samsa psql -c "SHOW VIEWS"', changes: true });
  command.action((address: string | undefined, options: PsqlOptions) => {
    if (/^postgres(?:ql)?:\/\//i.test(address ?? ""))
      throw new StartError(
        "samsa psql connects to Samsa's SQL server, such as http://localhost:8088, not to a database.",
      );
    return runSqlSession({ address, scripts, variables: options.variable, dialect: "postgresql" }, options, terminal);
  });
}
