/** The options and the start that the commands of the registry, the Connect worker and the SQL server share. */
import { addClusterOptions, type ClusterOptions, parseWholeNumber } from "@samsa/commands/connection";
import { createRealWorld, splitCommaList } from "@samsa/env";
import type { Command } from "commander";
import type { ServerDefinition } from "../definition/define-server.ts";
import { createStdoutLogWriter } from "../process/log-lines.ts";
import { addLogOptions, type LogCommandOptions } from "../process/log-options.ts";
import type { OpenedServer, ServerContext } from "./setup.ts";

export interface ServerCommandOptions extends ClusterOptions, LogCommandOptions {
  readonly port?: number;
  readonly host?: string;
  readonly hosts?: readonly string[];
  readonly endpoint?: string;
}

/** Adds the common options, and runs the server that `open` returns until a signal stops it. */
export function defineServerCommand<Options extends ServerCommandOptions>(
  command: Command,
  definition: ServerDefinition,
  open: (context: ServerContext, options: Options) => Promise<OpenedServer>,
): void {
  command
    .option("--port <number>", `the port for clients; ${definition.defaultPort} by default`, parseWholeNumber)
    .option("--host <address>", "the address to bind to: 0.0.0.0 for all; 127.0.0.1 by default")
    .option("--hosts <list>", "comma-separated additional host names that clients may use", splitCommaList);
  addLogOptions(command);
  addClusterOptions(command);
  command.action(async (_: unknown, called: Command) => {
    // The parent command parses the options that it has, too.
    const options = called.optsWithGlobals<Options>();
    process.title = definition.processTitle;
    const world = createRealWorld({ logger: createStdoutLogWriter(options.logLevel, options.logFormat) });
    const { serverSetupFromFile } = await import("./setup-from-file.ts");
    const { requireFreePort, runServer } = await import("./run-server.ts");
    const setup = await serverSetupFromFile(options, definition.defaultPort, world);
    await requireFreePort(definition, setup);
    await runServer(definition, setup, (context) => open(context, options));
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
}
