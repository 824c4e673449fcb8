/** `samsa tables`, together with the server that a node starts for its tables. */
import { define as defineClient } from "@samsa/commands/tables";
import type { Terminal } from "@samsa/commands/terminal";
import type { CatalogSettings } from "@samsa/lake/catalog-settings";
import { addLogOptions, type LogOptions } from "@samsa/servers/log-options";
import { type Command, Option } from "commander";

interface ServeOptions {
  readonly catalog?: string;
  readonly registry?: string;
  readonly ownRegistry?: true;
  readonly logDirectories: readonly string[];
}

export function define(command: Command, terminal: Terminal): void {
  const serve = command
    .command("serve", { hidden: true })
    .argument("<place>", "the folder, the bucket or the catalog")
    .argument("<milliseconds>", "between two commits")
    .option("--log-directories <paths...>", "of the node", [])
    .option("--registry <url>", "the schema registry")
    .option("--own-registry", "it is beside the same node")
    .option("--catalog <json>", "the settings of the catalog, if the place is one")
    .addOption(new Option("--beside-node").hideHelp());
  addLogOptions(serve);
  serve.action(async (place: string, commitIntervalMs: string, { catalog, ...options }: ServeOptions & LogOptions) => {
    const { runTables } = await import("@samsa/servers/run-tables");
    await runTables({
      ...{ ...options, place, commitIntervalMs: Number(commitIntervalMs) },
      ...(catalog === undefined ? {} : { catalog: JSON.parse(catalog) as CatalogSettings }),
    });
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
  defineClient(command, terminal);
}
