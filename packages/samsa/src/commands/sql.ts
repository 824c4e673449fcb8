/** `samsa sql`, together with the server that its prompt connects to. */

import { setUsage } from "@samsa/commands/calling";
import { defineCommand as definePrompt } from "@samsa/commands/sql";
import type { Terminal } from "@samsa/commands/terminal";
import { defineCommand as defineServer } from "@samsa/servers/sql-command";
import type { Command } from "commander";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineServer(
    setUsage(command.command("server"), {
      example: "samsa sql server --port 8088",
      refuses: ["--file", "--execute"],
    }).description("run a SQL server for tables, views and live queries"),
  );
  definePrompt(command, terminal);
}
