/** `samsa topics create NAME --table`: waits until the topic's table exists, or reports why it cannot. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Admin, KafkaError } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { parseColumnList } from "@samsa/values";
import type { Option } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { option } from "../cluster-command/actions.ts";
import {
  findServer,
  findServerAtAddress,
  ServerNotFoundError,
  type ServerOptions,
  type ServerUrlAndLogin,
  sidecarServerKinds,
} from "../servers/find-server.ts";
import { CatalogUnreachableError, type IcebergTableStatus, TablesRestClient } from "../tables/tables-service.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface IcebergTableOptions extends ServerOptions {
  readonly bootstrapServer: string;
  /** False for --no-table. */
  readonly table?: boolean;
  /** Only the latest row of each key. */
  readonly latest?: true;
  readonly columns?: string;
  readonly tableName?: string;
  readonly replaceTable?: true;
  readonly tablesUrl?: string;
}

const tableNameKey = "samsa.table.name";
const tableLatestKey = "samsa.table.latest";
const tableColumnsKey = "samsa.table.columns";
const tableKeys = [tableNameKey, tableLatestKey, tableColumnsKey];
/** A node starts the server of the tables with the first one. */
const waitMsMax = 20_000;
const pollIntervalMs = 100;

export function icebergTableOptions(): Option[] {
  return [
    option("--table", "the topic is also a table for DuckDB, pandas and Spark"),
    option("--latest", "with --table: only the latest row of each key; a null value deletes it"),
    option("--columns <types>", "with --table: types of fields, such as 'placed timestamptz, price decimal(10,2)'"),
    option("--table-name <name>", "with --table: the table name; by default the topic's"),
    option(
      "--replace-table",
      "with --table: replace a table that belongs to a deleted topic, or that has other rows or types",
    ),
    option("--tables-url <address>", "the address of the tables' catalog; by default that of the cluster"),
    option("--user <name>", "with --table: log in to the catalog as this user; the password is prompted for"),
    option(
      "--password-file <file>",
      `read the password from the first line of a file; or set ${sidecarServerKinds.tables.passwordVariable}`,
    ),
  ];
}

/** Returns the topic's configuration. Throws `StartError` if the options contradict each other. */
export function topicConfigsForTable(
  { table, latest, columns, tableName, replaceTable }: IcebergTableOptions,
  topics: readonly string[],
): Readonly<Record<string, string>> {
  const [topic = "", ...others] = topics;
  if (table !== true) {
    if (columns !== undefined) throw new StartError("--columns requires --table.");
    if (latest === true || tableName !== undefined || replaceTable === true)
      throw new StartError("--latest, --table-name and --replace-table require --table.");
    return {};
  }
  if (others.length > 0) throw new StartError("--table supports only one topic at a time.");
  return {
    [tableNameKey]: tableName ?? topic,
    ...(latest === true && { [tableLatestKey]: "true" }),
    ...(columns !== undefined && { [tableColumnsKey]: checkedColumns(columns) }),
  };
}

function checkedColumns(columns: string): string {
  try {
    if (columns.trim() !== "") parseColumnList(columns);
    return columns.trim();
  } catch (error) {
    throw new StartError(`--columns is invalid: ${messageOf(error)}`);
  }
}

/** Returns the config changes that turn a topic's table on or off. Throws like `topicConfigsForTable`. */
export function tableConfigChanges(
  options: IcebergTableOptions,
  topics: readonly string[],
): {
  readonly set: Readonly<Record<string, string>>;
  readonly remove: readonly string[];
} {
  const set = topicConfigsForTable(options, topics);
  // The listed columns remain, because they determine how the next records are read.
  return { set, remove: [tableNameKey, tableLatestKey].filter((key) => set[key] === undefined) };
}

/** Returns the table settings that the topic has. */
export async function describeTableConfigs(admin: Admin, topic: string): Promise<Record<string, string>> {
  const [described] = await admin.configs.describe([{ type: "topic", name: topic }], { keys: tableKeys });
  if (described?.error !== undefined) throw described.error;
  return Object.fromEntries(described?.configs.flatMap(({ name, value }) => (value ? [[name, value]] : [])) ?? []);
}

/** Apache Kafka's controllers refuse settings that they do not know. */
export function addUnsupportedTableHint<Outcome extends { readonly error?: KafkaError | undefined }>(
  outcome: Outcome,
): Outcome {
  const message = outcome.error?.message;
  if (outcome.error === undefined || message?.includes("Unknown topic config name: samsa.table.") !== true)
    return outcome;
  const hint =
    "The cluster's controllers run Apache Kafka, which does not support tables. Set samsa.tables.topics=TOPIC in the server.properties of Samsa's nodes instead";
  return { ...outcome, error: Object.assign(outcome.error, { message: `${message}. ${hint}` }) };
}

/** Rejects with `StartError` if the topic cannot have this table; then it has its `earlier` settings again. */
export async function waitForIcebergTable(
  { terminal, admin }: { readonly terminal: Terminal; readonly admin: Admin },
  topic: string,
  options: IcebergTableOptions,
  earlier: Readonly<Record<string, string>>,
): Promise<IcebergTableStatus | undefined> {
  await using found = await findCatalog(options, terminal);
  if (found === undefined) {
    if (options.replaceTable === true) terminal.writeMessage(notReplaced(options.tableName ?? topic));
    return undefined;
  }
  const service = new TablesRestClient(found.url, found.access);
  const endMs = performance.now() + waitMsMax;
  let isReplaced = false;
  // The server may still list a deleted topic of the same name.
  const [described] = await admin.topics.describe([topic]);
  const isMeant = (each: IcebergTableStatus) =>
    each.topic === topic &&
    each.topicId === (described?.id ?? each.topicId) &&
    each.name === (options.tableName ?? topic) &&
    (options.columns === undefined || each.listedColumns === options.columns.trim());
  for (;;) {
    const tables = await tablesOf(service, terminal);
    if (tables === undefined) {
      if (options.replaceTable === true && !isReplaced) terminal.writeMessage(notReplaced(options.tableName ?? topic));
      return undefined;
    }
    const state = tables.find(isMeant);
    if (state?.uuid && state.problem === null) {
      const hasOtherRows = (state.isLatest === true) !== (options.latest === true);
      const needsTypes = options.replaceTable === true || options.columns !== undefined;
      if (!hasOtherRows && !(needsTypes && state.hasOutdatedColumns === true)) return state;
      if (options.replaceTable !== true || performance.now() > endMs) {
        terminal.writeMessage(hasOtherRows ? otherRows(state) : otherTypes(state));
        return state;
      }
      await service.rebuild(topic, { upgrade: true });
    }
    if (state?.isRefused === true) {
      const isReplacing = options.replaceTable === true && !isReplaced;
      const refusal = isReplacing ? await refusalToRebuild(service, topic) : state.problem;
      if (refusal !== undefined) {
        // Retention must keep waiting for the table that the topic had.
        const remove = tableKeys.filter((key) => earlier[key] === undefined);
        await admin.configs.alter([{ type: "topic", name: topic, set: earlier, remove }]);
        throw new StartError(`No table was created for topic ${topic}: ${refusal}`);
      }
      isReplaced = true;
    } else if (performance.now() > endMs) {
      const reason = state?.problem ?? `no catalog of tables responds at ${service.address}`;
      terminal.writeMessage(
        `The table does not exist yet: ${reason.replace(/\.$/, "")}. ${commandLinePrefix()} tables shows when it does.`,
      );
      if (options.replaceTable === true && !isReplaced) terminal.writeMessage(notReplaced(options.tableName ?? topic));
      return undefined;
    }
    await sleep(pollIntervalMs);
  }
}

/** Resolves to undefined, with a warning, if the cluster has no catalog that this command can use. */
async function findCatalog(options: IcebergTableOptions, terminal: Terminal): Promise<ServerUrlAndLogin | undefined> {
  const search = { kind: sidecarServerKinds.tables, options, terminal, urlOption: "--tables-url", waitsForIdle: true };
  try {
    return await findServer(options.tablesUrl, search);
  } catch (error) {
    if (!(error instanceof ServerNotFoundError)) throw error;
    // Apache Kafka reports no catalog.
    if (error.reason === "unknown") return findServerAtAddress(search.kind.defaultUrl, search);
    terminal.writeMessage(`Cannot check whether the table exists: ${error.message}`);
    return undefined;
  }
}

function notReplaced(table: string): string {
  return `No table was replaced. If there is an old one, ${commandLinePrefix()} tables rebuild ${table} replaces it.`;
}

/** An existing table keeps its kind, because the topic may not have all of its records any more. */
function otherRows({ name, isLatest }: IcebergTableStatus): string {
  const [now, then] = isLatest
    ? ["only the latest row of each key", "a row for each record"]
    : ["a row for each record", "only the latest row of each key"];
  return `The table ${name} still has ${now}. ${commandLinePrefix()} tables rebuild ${name} fills it again from the topic, with ${then}.`;
}

function otherTypes({ name }: IcebergTableStatus): string {
  return `The table ${name} keeps the types of its columns. With --replace-table it is filled again from the topic, with the new types.`;
}

/** Resolves to undefined if the user is not authorized, for example because the login has no password. */
async function tablesOf(
  service: TablesRestClient,
  terminal: Terminal,
): Promise<readonly IcebergTableStatus[] | undefined> {
  try {
    return await service.list();
  } catch (error) {
    // The server may not have started yet.
    if (error instanceof CatalogUnreachableError) return [];
    if (!(error instanceof StartError)) throw error;
    terminal.writeMessage(`Cannot check whether the table exists: ${error.message}`);
    return undefined;
  }
}

async function refusalToRebuild(service: TablesRestClient, topic: string): Promise<string | undefined> {
  try {
    await service.rebuild(topic, { upgrade: true });
    return undefined;
  } catch (error) {
    if (error instanceof StartError) return error.message;
    throw error;
  }
}
