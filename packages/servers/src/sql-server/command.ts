/**
 * `samsa sql server`: runs SQL statements on a Kafka cluster for clients of ksqlDB's HTTP API, until a signal stops it.
 */

import { callersPath } from "@samsa/commands/calling";
import { addClusterOptions, type ClusterOptions, wholeNumber } from "@samsa/commands/connection";
import { type Command, Option } from "commander";
import { addLogOptions, type LogOptions } from "../process/log-options.ts";

export interface SqlServerCommandOptions extends ClusterOptions, LogOptions {
  readonly port?: number;
  readonly host?: string;
  readonly besideNode?: true;
  readonly serviceId: string;
  readonly stateDirectory: string;
  readonly endpoint?: string;
  readonly functions?: string;
  readonly registry?: string;
  readonly connect?: string;
}

export function define(command: Command): void {
  command
    .option("--port <number>", "the port for clients; 8088 by default", wholeNumber)
    .option("--host <address>", "the address to bind to: 0.0.0.0 for all; 127.0.0.1 by default")
    .addOption(new Option("--beside-node").hideHelp())
    .option(
      "--service-id <id>",
      "the service id; servers with the same id share streams, tables and queries",
      "default_",
    )
    .option("--state-directory <directory>", "the state directory of tables; each server needs its own", "samsa-sql")
    .option(
      "--endpoint <host:port>",
      "the URL of this server for other servers of the service, which request rows from it",
    )
    .option("--registry <url>", "the URL of the schema registry, for the formats AVRO, JSON_SR and PROTOBUF")
    .option("--connect <url>", "the URL of the Connect worker, for CREATE CONNECTOR and SHOW CONNECTORS")
    .option("--functions <directory>", "a directory with user-defined functions", (path) => callersPath(path));
  addLogOptions(command);
  addClusterOptions(command);
  command.action(async (options: SqlServerCommandOptions) => {
    const { runSqlServer } = await import("./run-sql-server.ts");
    await runSqlServer(options);
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
}
