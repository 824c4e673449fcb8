/** `samsa registry`: a schema registry on a Kafka cluster, for clients of Confluent's, until a signal stops it. */
import { addClusterOptions, type ClusterOptions, wholeNumber } from "@samsa/commands/connection";
import { type Command, Option } from "commander";
import { addLogOptions, type LogOptions } from "../process/log-options.ts";

export interface RegistryCommandOptions extends ClusterOptions, LogOptions {
  readonly port?: number;
  readonly host?: string;
  readonly besideNode?: true;
  readonly endpoint?: string;
}

export function define(command: Command): void {
  command
    .option("--port <number>", "the port for clients; 8081 by default", wholeNumber)
    .option("--host <address>", "the address to bind to: 0.0.0.0 for all; 127.0.0.1 by default")
    .addOption(new Option("--beside-node").hideHelp())
    .option(
      "--endpoint <host:port>",
      "the address of this registry for other registries of the cluster, which forward changes to it",
    );
  addLogOptions(command);
  addClusterOptions(command);
  command.action(async (options: RegistryCommandOptions) => {
    const { runRegistry } = await import("./run-registry.ts");
    await runRegistry(options);
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
}
