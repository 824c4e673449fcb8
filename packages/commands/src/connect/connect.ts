/** `samsa connect`: what connectors do, and how to add, stop and remove them, at a worker of Samsa or Kafka. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Command, Option } from "commander";
import { addServerOptions, findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  type ConnectorStatus,
  ConnectRestClient,
  type ListedConnector,
  type PluginSetting,
  pluginConfigPath,
} from "./connect-service.ts";
import { parseConnectorArguments, parseJsonArgument } from "./connector-file.ts";
import { mostSevereConnectorState } from "./connector-state.ts";
import { formatConnectorTable } from "./connector-table.ts";
import { defineCopyCommand } from "./copy.ts";
import { defineVerifyCommand } from "./verify.ts";

interface ConnectOptions extends ServerOptions {
  readonly url?: string;
  readonly json?: true;
}

const startMsMax = 10_000;
const pollIntervalMs = 200;

export function defineCommand(command: Command, terminal: Terminal): void {
  addServiceOptions(command).action(async (_: unknown, called: Command) => {
    await using worker = await opened(called, terminal);
    const { options, service } = worker;
    const response = await service.request<Record<string, ListedConnector>>(
      "GET",
      "/connectors?expand=status&expand=progress",
    );
    const connectors = Object.values(response);
    const none = "There are no connectors. connect plugins lists the available types.\n";
    printResult(terminal, options, connectors, () =>
      connectors.length === 0 ? none : formatConnectorTable(connectors, Date.now()),
    );
  });
  addServiceOptions(command.command("add"))
    .description("add a connector, or change its settings")
    .argument("[name]", "its name; by default that in the file")
    .argument("[connector]", "a plug-in listed by connect plugins; by default that in the file")
    .argument("[settings...]", "as key=value")
    .option("--config <file>", "settings from a JSON or .properties file; the command line overrides them")
    .action(
      async (
        _name: unknown,
        _connector: unknown,
        _pairs: unknown,
        { config: file }: { readonly config?: string },
        called: Command,
      ) => {
        const { name, config, isClassFromFile, warning } = parseConnectorArguments(called.args, file);
        if (warning !== undefined) terminal.writeMessage(warning);
        await using worker = await opened(called, terminal);
        const { options, service } = worker;
        // Kafka's workers ignore the parameter.
        await service.request("PUT", `${pathOf(name)}/config${isClassFromFile ? "?converters=kafka" : ""}`, config);
        const status = await startedStatus(service, name);
        printResult(terminal, options, status, () => formatConnectorTable([{ status }], Date.now()));
        if (mostSevereConnectorState({ status }) === "FAILED") process.exitCode = 1;
      },
    );
  defineCopyCommand(addServiceOptions(command.command("copy")), terminal, opened);
  defineVerifyCommand(addServiceOptions(command.command("verify")), terminal, opened);
  const change = (word: string, description: string, method: string, path: string, message: string) =>
    addServiceOptions(command.command(word))
      .description(description)
      .argument("<name...>", "the connector names")
      .action(async (names: string[], _: unknown, called: Command) => {
        await using worker = await opened(called, terminal);
        const { options, service } = worker;
        const lines: string[] = [];
        for (const name of names) {
          const response = await service.request<Partial<ConnectorStatus> | undefined>(method, pathOf(name) + path);
          // A restart does not resume stopped and paused connectors.
          const state = response?.connector?.state ?? "";
          const isIdle = state === "STOPPED" || state === "PAUSED";
          lines.push(`${name} ${isIdle ? `is ${state.toLowerCase()}; connect resume continues it` : message}.\n`);
        }
        printResult(terminal, options, names, () => lines.join(""));
      });
  change("pause", "pause connectors; they keep their tasks", "PUT", "/pause", "is paused");
  change("resume", "resume paused and stopped connectors", "PUT", "/resume", "is resumed");
  change("stop", "stop connectors, so that their offsets can be changed", "PUT", "/stop", "is stopped");
  change("restart", "restart connectors", "POST", "/restart?includeTasks=true", "is restarted");
  change("remove", "delete connectors, but not the data that they have written", "DELETE", "", "is removed");
  addServiceOptions(command.command("offsets"))
    .description("show, reset or set the offsets of a connector")
    .argument("<name>", "the connector name")
    .option("--reset", "delete the offsets, so that the connector starts from the beginning; it must be stopped")
    .addOption(new Option("--set <json>", 'set offsets, as [{"partition": {…}, "offset": {…}}]').conflicts("reset"))
    .action(async (name: string, _: unknown, called: Command) => {
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      const { reset, set } = called.opts<{ readonly reset?: true; readonly set?: string }>();
      const path = `${pathOf(name)}/offsets`;
      if (reset === true) await service.request("DELETE", path);
      if (set !== undefined) await service.request("PATCH", path, { offsets: parseJsonArgument(set, "--set") });
      const { offsets } = await service.request<{
        readonly offsets: readonly { partition: unknown; offset: unknown }[];
      }>("GET", path);
      printResult(terminal, options, offsets, () =>
        formatTable(offsets, {
          PARTITION: ({ partition }) => JSON.stringify(partition),
          OFFSET: ({ offset }) => JSON.stringify(offset),
        }),
      );
    });
  addServiceOptions(command.command("snapshot"))
    .description("read all rows of a table again, while changes continue")
    .argument("<name>", "the connector name")
    .argument("<table>", "as SCHEMA.TABLE or DATABASE.TABLE")
    .option("--no-truncate", "sinks keep their rows meanwhile, also those that were deleted without a change event")
    .action(async (name: string, table: string, { truncate }: { readonly truncate: boolean }, called: Command) => {
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      const path = `${pathOf(name)}/snapshots`;
      const response = await service.request<{ readonly state: string; readonly warning?: string }>("POST", path, {
        table,
        truncate,
      });
      const idle = response.state === "STARTED" ? "" : ` It begins after connect resume ${name}.`;
      const warning = response.warning === undefined ? "" : `${response.warning}\n`;
      printResult(terminal, options, response, () => `The snapshot of ${table} is requested.${idle}\n${warning}`);
    });
  addServiceOptions(command.command("plugins"))
    .description("list the connector plug-ins, or the settings of one")
    .argument("[connector]", "the plug-in whose settings are shown")
    .action(async (connector: string | undefined, _: unknown, called: Command) => {
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      if (connector !== undefined) {
        const settings = await service.request<readonly PluginSetting[]>("GET", pluginConfigPath(connector));
        printResult(terminal, options, settings, () => settingsTable(settings));
        return;
      }
      const plugins = await service.request<readonly { class: string; type: string; version: string }[]>(
        "GET",
        "/connector-plugins",
      );
      printResult(terminal, options, plugins, () =>
        formatTable(plugins, {
          CONNECTOR: (each) => each.class,
          TYPE: ({ type }) => type,
          VERSION: ({ version }) => version,
        }),
      );
    });
}

function addServiceOptions(command: Command): Command {
  return addServerOptions(command, sidecarServerKinds.connect)
    .option("--url <address>", "the address of the worker; by default that of the cluster")
    .option("--json", "print one JSON value");
}

/** Options may stand before or after the sub-command. */
async function opened(called: Command, terminal: Terminal) {
  const options = called.optsWithGlobals<ConnectOptions>();
  const found = await findServer(options.url, {
    kind: sidecarServerKinds.connect,
    options,
    terminal,
    urlOption: "--url",
  });
  return { ...found, options, service: new ConnectRestClient(found.url, found.access) };
}

function pathOf(name: string): string {
  return `/connectors/${encodeURIComponent(name)}`;
}

/** Waits until the connector runs, or until it is known why not. */
async function startedStatus(service: ConnectRestClient, name: string): Promise<ConnectorStatus> {
  const endMs = Date.now() + startMsMax;
  for (;;) {
    const status = await service.request<ConnectorStatus>("GET", `${pathOf(name)}/status`);
    const isSettled = status.tasks.length > 0 || ["FAILED", "STOPPED", "PAUSED"].includes(status.connector.state);
    if ((isSettled && mostSevereConnectorState({ status }) !== "UNASSIGNED") || Date.now() > endMs) return status;
    await sleep(pollIntervalMs);
  }
}

function settingsTable(settings: readonly PluginSetting[]): string {
  return formatTable(settings, {
    SETTING: ({ name }) => name,
    TYPE: ({ type }) => type.toLowerCase(),
    DEFAULT: ({ required, default_value: defaultValue }) => (required ? "(required)" : (defaultValue ?? "")),
    MEANING: ({ documentation }) => documentation,
  });
}
