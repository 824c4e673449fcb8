/** `samsa connect`, together with the worker that its sub-commands send requests to. */
import { defineCommand as defineClient } from "@samsa/commands/connect";
import type { Terminal } from "@samsa/commands/terminal";
import { defineCommand as defineWorker } from "@samsa/servers/connect-command";
import type { Command } from "commander";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineWorker(command.command("worker").description("run connectors for a Kafka cluster"));
  defineClient(command, terminal);
}
