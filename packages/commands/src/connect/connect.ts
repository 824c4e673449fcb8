/** `samsa connect`: what connectors do, and how to add, stop and remove them, at a worker of Samsa or Kafka. */

import { setTimeout as sleep } from "node:timers/promises";
import type { ConnectorStateInfo } from "@samsa/sql/entities";
import { type Command, Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { setUsage, type Usage } from "../calling/usage.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { addServerOptions, findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  ConnectRestClient,
  connectorPath,
  type ListedConnector,
  type PluginSetting,
  pluginConfigPath,
  removeConnector,
} from "./connect-service.ts";
import { parseConnectorArguments, parseJsonArgument } from "./connector-file.ts";
import { mostSevereConnectorState } from "./connector-state.ts";
import { formatConnectorTable } from "./connector-table.ts";
import { defineCopyCommand } from "./copy.ts";
import { defineRepairCommand } from "./repair.ts";
import { defineRewriteCommand } from "./rewrite.ts";
import { defineVerifyCommand } from "./verify.ts";

interface ConnectOptions extends ServerOptions, DryRunOptions {
  readonly url?: string;
  readonly json?: true;
}

const startMsMax = 10_000;
const pollIntervalMs = 200;

export function defineCommand(command: Command, terminal: Terminal): void {
  const action = (name: string, exampleArguments: string, changes: Usage["changes"] = true): Command =>
    addServiceOptions(
      setUsage(command.command(name), { example: `samsa connect ${name} ${exampleArguments}`, changes }),
    );
  setUsage(command, { example: "samsa connect" });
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
  action("add", "lines file-source file=orders.txt topic=lines")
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
        const { name, config, isClassFromFile, warnings } = parseConnectorArguments(called.args, file);
        for (const warning of warnings) terminal.writeMessage(warning);
        await using worker = await opened(called, terminal);
        const { options, service } = worker;
        // Kafka's workers ignore the parameter.
        await service.request(
          "PUT",
          `${connectorPath(name)}/config${isClassFromFile ? "?converters=kafka" : ""}`,
          config,
        );
        const status = await startedStatus(service, name);
        printResult(terminal, options, status, () => formatConnectorTable([{ status }], Date.now()));
        if (mostSevereConnectorState({ status }) === "FAILED") process.exitCode = 1;
      },
    );
  defineCopyCommand(action("copy", "shop postgres://localhost/shop --to tables"), terminal, opened);
  defineVerifyCommand(
    action("verify", "shop", ({ repair }) => repair === true),
    terminal,
    opened,
  );
  defineRepairCommand(action("repair", "shop"), terminal, opened);
  defineRewriteCommand(action("rewrite", "cache"), terminal, opened);
  const change = (word: string, description: string, method: string, path: string, message: string) =>
    action(word, "lines")
      .description(description)
      .argument("<name...>", "the connector names")
      .action(async (names: string[], _: unknown, called: Command) => {
        await using worker = await opened(called, terminal);
        const { options, service } = worker;
        const lines: string[] = [];
        for (const name of names) {
          const response = await service.request<Partial<ConnectorStateInfo> | undefined>(
            method,
            connectorPath(name) + path,
          );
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
  action("remove", "lines")
    .description("delete connectors and their replication slots, but not the data that they have written")
    .argument("<name...>", "the connector names")
    .option(
      "--keep-slot <slot>",
      "leave this replication slot in PostgreSQL, where it fills the disk until you drop it",
    )
    .addOption(dryRunOption())
    .action(async (names: string[], { keepSlot }: { readonly keepSlot?: string }, called: Command) => {
      if (keepSlot !== undefined && names.length > 1) throw new StartError("--keep-slot takes only one connector.");
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      if (options.dryRun) {
        for (const name of names) await service.request("GET", connectorPath(name));
        return printDryRun(
          terminal,
          options,
          names,
          names.map((name) => `remove ${name}`),
        );
      }
      const removed: string[] = [];
      try {
        for (const name of names) {
          for (const warning of await removeConnector(service, name, keepSlot))
            terminal.writeMessage(`Warning: ${warning}`);
          removed.push(name);
        }
      } finally {
        if (removed.length > 0)
          printResult(terminal, options, removed, () => removed.map((name) => `${name} is removed.\n`).join(""));
      }
    });
  action("offsets", "lines", ({ reset, set }) => (reset ?? set) !== undefined)
    .description("show, reset or set the offsets of a connector")
    .argument("<name>", "the connector name")
    .option("--reset", "delete the offsets, so that the connector starts from the beginning; it must be stopped")
    .addOption(new Option("--set <json>", 'set offsets, as [{"partition": {…}, "offset": {…}}]').conflicts("reset"))
    .addOption(dryRunOption())
    .action(async (name: string, _: unknown, called: Command) => {
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      const { reset, set } = called.opts<{ readonly reset?: true; readonly set?: string }>();
      const path = `${connectorPath(name)}/offsets`;
      if (options.dryRun && (reset ?? set) !== undefined) {
        const { connector } = await service.request<ConnectorStateInfo>("GET", `${connectorPath(name)}/status`);
        if (connector.state !== "STOPPED") throw new StartError(`${name} must be stopped before its offsets change.`);
        const planned = set === undefined ? [] : parseJsonArgument(set, "--set");
        return printDryRun(terminal, options, planned, [`${reset ? "delete" : "set"} the offsets of ${name}`]);
      }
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
  action("snapshot", "shop public.orders")
    .description("read all rows of a table again, while changes continue")
    .argument("<name>", "the connector name")
    .argument("<table>", "as SCHEMA.TABLE or DATABASE.TABLE")
    .addOption(dryRunOption())
    .option("--no-truncate", "sinks keep their rows meanwhile, also those that were deleted without a change event")
    .action(async (name: string, table: string, { truncate }: { readonly truncate: boolean }, called: Command) => {
      await using worker = await opened(called, terminal);
      const { options, service } = worker;
      if (options.dryRun) {
        await service.request("GET", connectorPath(name));
        return printDryRun(terminal, options, { table, truncate }, [
          `request a snapshot of ${table}${truncate ? ", which replaces the rows of its copies" : ""}`,
        ]);
      }
      const path = `${connectorPath(name)}/snapshots`;
      const response = await service.request<{ readonly state: string; readonly warning?: string }>("POST", path, {
        table,
        truncate,
      });
      const idle = response.state === "STARTED" ? "" : ` It begins after connect resume ${name}.`;
      const warning = response.warning === undefined ? "" : `${response.warning}\n`;
      printResult(terminal, options, response, () => `The snapshot of ${table} is requested.${idle}\n${warning}`);
    });
  action("plugins", "file-source", false)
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

/** Waits until the connector runs, or until it is known why not. */
async function startedStatus(service: ConnectRestClient, name: string): Promise<ConnectorStateInfo> {
  const endMs = performance.now() + startMsMax;
  for (;;) {
    const status = await service.request<ConnectorStateInfo>("GET", `${connectorPath(name)}/status`);
    const isSettled = status.tasks.length > 0 || ["FAILED", "STOPPED", "PAUSED"].includes(status.connector.state);
    if ((isSettled && mostSevereConnectorState({ status }) !== "UNASSIGNED") || performance.now() > endMs)
      return status;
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
