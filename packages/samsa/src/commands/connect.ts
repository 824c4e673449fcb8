/** `samsa connect`, together with the worker that its sub-commands send requests to. */

import { setUsage } from "@samsa/commands/calling";
import { defineCommand as defineClient } from "@samsa/commands/connect";
import type { Terminal } from "@samsa/commands/terminal";
import { defineCommand as defineWorker } from "@samsa/servers/connect-command";
import type { Command } from "commander";

export function defineCommand(command: Command, terminal: Terminal): void {
  defineWorker(
    setUsage(command.command("worker"), { example: "samsa connect worker --port 8083" }).description(
      "run connectors for a Kafka cluster",
    ),
  );
  defineClient(command, terminal);
}
