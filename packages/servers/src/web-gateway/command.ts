/** `samsa gateway`: lets browser clients use a Kafka cluster with the client, until a signal stops it. */

import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import { addClusterOptions, type ClusterOptions, parseWholeNumber } from "@samsa/commands/connection";
import { splitCommaList } from "@samsa/env";
import { type Command, InvalidArgumentError } from "commander";
import { addLogOptions, type LogCommandOptions } from "../process/log-options.ts";
import { webGatewayServer } from "./definition.ts";
import { defaultGatewayLimits } from "./limits.ts";

export interface GatewayCommandOptions extends ClusterOptions, LogCommandOptions {
  readonly port: number;
  readonly host: string;
  readonly origins?: readonly string[];
  readonly behindProxy?: true;
  readonly httpsConfig?: string;
  readonly maxConnections: number;
  readonly maxMessageBytes: number;
  readonly metrics?: string;
}

export function defineCommand(command: Command): void {
  const { connectionsMax, messageBytesMax } = defaultGatewayLimits;
  command
    .option("--port <number>", "the port for web pages", parseWholeNumber, webGatewayServer.defaultPort)
    .option("--host <address>", "the address to bind to; 0.0.0.0 for all", "127.0.0.1")
    .option(
      "--origins <list>",
      "comma-separated origins of the pages that may connect, such as https://shop.example; by default those of this machine",
      splitCommaList,
    )
    .option("--behind-proxy", "a proxy in front terminates TLS, and forwards browser clients from other machines")
    .option(
      "--https-config <file>",
      "let browser clients connect with wss://: a file with ssl.keystore.* settings, like server.properties",
      (path) => resolveFromCallerDirectory(path),
    )
    .option("--max-connections <number>", "the maximum number of open browser connections", atLeastOne, connectionsMax)
    .option(
      "--max-message-bytes <number>",
      "the maximum size of a browser client's message",
      atLeastOne,
      messageBytesMax,
    )
    .option("--metrics <[host:]port>", "serve /metrics for Prometheus here; on 127.0.0.1 without a host");
  addLogOptions(command);
  addClusterOptions(command);
  command.action(async (options: GatewayCommandOptions) => {
    const { runStandaloneGateway: runStandalone } = await import("./run-standalone.ts");
    await runStandalone(options);
    // An open IPC channel to the parent process would keep this process alive.
    process.exit();
  });
}

function atLeastOne(text: string): number {
  const value = parseWholeNumber(text);
  if (value < 1) throw new InvalidArgumentError("Expected at least 1.");
  return value;
}
