/** `samsa status` on a node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { clusterCommands } from "@samsa/commands";
import { processTerminal } from "@samsa/commands/terminal";
import { Command } from "commander";
import { startNode } from "../index.ts";

test("the PostgreSQL port has a row after its SQL server", async () => {
  await using node = await startNode({ pg: true });
  let output = "";
  const value = (text: string): void => {
    output += text;
  };
  const command = new Command("status").exitOverride();
  const { status = assert.fail() } = clusterCommands;
  (await status.load()).defineCommand(command, Object.create(processTerminal, { write: { value } }));
  await command.parseAsync(["--bootstrap-server", node.bootstrapServers], { from: "user" });
  assert.equal(/^sql .*\npg +1 +ready +(\S+)$/m.exec(output)?.[1], node.pgAddress ?? assert.fail(), output);
});
