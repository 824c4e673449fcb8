/** `samsa connect worker`: runs connectors beside a Kafka cluster, with Kafka Connect's REST API, until a signal stops it. */
import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import type { Command } from "commander";
import { defineServerCommand } from "../server-setup/server-command.ts";
import { connectServer } from "./definition.ts";

export function defineCommand(command: Command): void {
  for (const { flags, description, isPath } of connectServer.options ?? [])
    command.option(flags, `${description}; may be repeated`, (value: string, previous: readonly string[] = []) => [
      ...previous,
      isPath ? resolveFromCallerDirectory(value) : value,
    ]);
  command.option("--endpoint <host:port>", "where clients reach the worker, as the states of connectors name it");
  defineServerCommand(command, connectServer, async (context, options) =>
    (await import("./open.ts")).openServer(context, options),
  );
}
