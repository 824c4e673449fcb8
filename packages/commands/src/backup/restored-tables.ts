/**
 * An Iceberg table outlives its cluster, and is not continued with the restored topic. It is filled again if that loses
 * nothing: it has only the latest rows, and they come from a database or a view.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "@samsa/client";
import { readRanges } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { findServerInCluster, sidecarServerKinds } from "../servers/find-server.ts";
import { type IcebergTableStatus, TablesRestClient } from "../tables/tables-service.ts";
import type { CatchUpOptions } from "./catch-up.ts";

const pollIntervalMs = 250;

/** `derivedTopics`: those of views and of a database's tables. Rejects with `StartError` unless all tables are current. */
export async function continueIcebergTables(
  kafka: Kafka,
  derivedTopics: ReadonlySet<string>,
  { commandConfig, startMsMax, timeoutMs, terminal }: CatchUpOptions,
): Promise<void> {
  const admin = kafka.admin();
  const resources = (await admin.topics.list()).map(({ name }) => ({ type: "topic", name }) as const);
  const described = await admin.configs.describe(resources, { keys: ["samsa.table.name", "cleanup.policy"] });
  const topics = described.flatMap(({ name, configs = [], error }) => {
    if (error !== undefined) throw error;
    const settingOf = (key: string) => configs.find((each) => each.name === key)?.value;
    return settingOf("samsa.table.name") ? { name, hasAllRows: settingOf("cleanup.policy") === "compact" } : [];
  });
  if (topics.length === 0) return;
  const search = { kind: sidecarServerKinds.tables, options: { commandConfig }, terminal, startMsMax };
  await using server = await findServerInCluster(kafka, search);
  const catalog = new TablesRestClient(server.url, server.access);
  const faults: string[] = [];
  for (const { name, hasAllRows } of topics) {
    let table = await waitForTable(catalog, name, startMsMax);
    if (table.isRefused && table.isLatest && hasAllRows && derivedTopics.has(name)) {
      terminal.writeMessage(`Now: fill the Iceberg table ${table.name} again`);
      await catalog.rebuild(name);
      table = await waitForTable(catalog, name, startMsMax);
    }
    if (table.isRefused) faults.push(`The Iceberg table ${table.name} is not written. ${table.problem}`);
    else if (!(await waitForRecords(kafka, catalog, table, timeoutMs)))
      faults.push(`The Iceberg table ${table.name} has not caught up with its topic. See samsa tables.`);
  }
  if (faults.length > 0) throw new StartError(faults.join("\n"));
}

/** Resolves when the table is written or refused. */
async function waitForTable(catalog: TablesRestClient, topic: string, waitMsMax: number): Promise<IcebergTableStatus> {
  for (const endMs = performance.now() + waitMsMax; ; await sleep(pollIntervalMs)) {
    const table = await catalog.read(topic);
    if (table?.isRefused || (table?.uuid && table.problem === null)) return table;
    if (performance.now() > endMs)
      throw new StartError(`The Iceberg table of ${topic} is not written. ${table?.problem ?? "See samsa tables."}`);
  }
}

/** Resolves with whether the table has got all records that its topic had at the call. A rebuilt table begins empty. */
async function waitForRecords(
  kafka: Kafka,
  catalog: TablesRestClient,
  { name, topic }: IcebergTableStatus,
  timeoutMs: number,
): Promise<boolean> {
  const ranges = await readRanges(kafka.admin(), topic, { isolation: "read_committed" });
  for (const endMs = performance.now() + timeoutMs; performance.now() < endMs; await sleep(pollIntervalMs)) {
    const offsets = await catalog.commit(name);
    if (ranges.every(({ partition, start, end }) => (offsets.get(partition) ?? start) >= end)) return true;
  }
  return false;
}
