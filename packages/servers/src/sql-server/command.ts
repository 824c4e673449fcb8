/**
 * `samsa sql server`: runs SQL statements on a Kafka cluster for clients of ksqlDB's HTTP API, until a signal stops it.
 */

import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import { parseWholeNumber } from "@samsa/commands/connection";
import { dialectNames } from "@samsa/sql/dialects";
import { type Command, Option } from "commander";
import { defineServerCommand, type ServerCommandOptions } from "../server-setup/server-command.ts";
import { defaultPgPort, defaultServiceId, type SqlSettings, sqlServer } from "./definition.ts";

export interface SqlServerOptions
  extends SqlSettings,
    Pick<ServerCommandOptions, "commandConfig" | "endpoint">,
    Partial<Pick<ServerCommandOptions, "bootstrapServer">> {
  readonly registry?: string;
  readonly connect?: string;
  /** The port with PostgreSQL's protocol. */
  readonly pg?: number;
}

export function defineCommand(command: Command): void {
  command
    .option(
      "--service-id <id>",
      "the service id; servers with the same id share streams, tables and queries",
      defaultServiceId,
    )
    .option("--state-directory <directory>", "the state directory of tables; each server needs its own", "samsa-sql")
    .option(
      "--endpoint <host:port>",
      "the URL of this server for other servers of the service, which request rows from it",
    )
    .addOption(
      new Option("--dialect <name>", "the dialect of HTTP requests that choose none; by default ksqldb").choices(
        dialectNames,
      ),
    )
    .addOption(
      new Option("--pg [port]", "also serve PostgreSQL's protocol")
        .preset(String(defaultPgPort))
        .argParser(parseWholeNumber),
    )
    .option("--registry <url>", "the URL of the schema registry, for the formats AVRO, JSON_SR and PROTOBUF")
    .option("--connect <url>", "the URL of the Connect worker, for CREATE CONNECTOR and SHOW CONNECTORS")
    .option("--functions <directory>", "a directory with user-defined functions", (path) =>
      resolveFromCallerDirectory(path),
    );
  defineServerCommand<ServerCommandOptions & SqlServerOptions>(command, sqlServer, async (context, options) =>
    (await import("./open.ts")).openServer(context, options),
  );
}
