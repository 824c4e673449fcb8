/** `samsa connect worker`: runs connectors beside a Kafka cluster, with Kafka Connect's REST API, until a signal stops it. */
import { callersPath } from "@samsa/commands/calling";
import { addClusterOptions, type ClusterOptions, wholeNumber } from "@samsa/commands/connection";
import { type Command, Option } from "commander";
import { addLogOptions, type LogOptions } from "../process/log-options.ts";

export interface ConnectWorkerOptions extends ClusterOptions, LogOptions {
  readonly port?: number;
  readonly host?: string;
  readonly besideNode?: true;
  readonly endpoint?: string;
  readonly files?: readonly string[];
  readonly connectors?: readonly string[];
  readonly webhooks?: readonly string[];
  readonly secretEnv?: readonly string[];
  readonly secretFile?: readonly string[];
}

const collect = (value: string, previous: readonly string[] = []) => [...previous, value];
const paths = (path: string, previous: readonly string[] = []) => [...previous, callersPath(path)];

export function define(command: Command): void {
  command
    .option("--port <number>", "the port of the REST API; 8083 by default", wholeNumber)
    .option("--host <address>", "the address that it listens at: 0.0.0.0 for all; 127.0.0.1 without it")
    .option("--files <folder>", "connectors may read and write files here; may be repeated", paths)
    .option("--connectors <folder>", "connectors of your own, one in each file; may be repeated", paths)
    .option(
      "--webhooks <[host:]port>",
      "connectors may listen here for requests; 127.0.0.1 without a host; may be repeated",
      collect,
    )
    .option(
      "--secret-env <name>",
      "a variable that configurations may use as $" + "{env:NAME}; may be repeated",
      collect,
    )
    .option(
      "--secret-file <name=path>",
      "a file of keys and values that they may use as $" + "{file:NAME:KEY}; may be repeated",
      collect,
    )
    .addOption(new Option("--beside-node").hideHelp())
    .option("--endpoint <host:port>", "where clients reach the worker, as the states of connectors name it");
  addLogOptions(command);
  addClusterOptions(command);
  command.action(async (_: unknown, called: Command) => {
    const { runConnect } = await import("./run-connect.ts");
    await runConnect(called.optsWithGlobals() as ConnectWorkerOptions);
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
}
