/** `samsa sql`, together with the server that its prompt connects to. */
import { define as definePrompt } from "@samsa/commands/sql";
import type { Terminal } from "@samsa/commands/terminal";
import { define as defineServer } from "@samsa/servers/sql-command";
import type { Command } from "commander";

export function define(command: Command, terminal: Terminal): void {
  defineServer(command.command("server").description("run a ksqlDB-compatible SQL server"));
  definePrompt(command, terminal);
}
