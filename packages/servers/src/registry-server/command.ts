/** `samsa registry`: a schema registry on a Kafka cluster, for clients of Confluent's, until a signal stops it. */
import type { Command } from "commander";
import { defineServerCommand } from "../server-setup/server-command.ts";
import { registryServer } from "./definition.ts";

export function defineCommand(command: Command): void {
  command.option(
    "--endpoint <host:port>",
    "the address of this registry for other registries of the cluster, which forward changes to it",
  );
  defineServerCommand(command, registryServer, async (context, options) =>
    (await import("./open.ts")).openServer(context, options),
  );
}
