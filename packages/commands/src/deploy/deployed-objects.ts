/** The tables, views and sinks that an application has in a cluster, and the wait until all of them are complete. */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf, quoteIdentifier } from "@samsa/env";
import type { ConnectorDescription, ConnectorsEntity, SourcesEntity } from "@samsa/sql/entities";
import { defaultSpelling } from "@samsa/sql/names";
import { StartError } from "../calling/start-error.ts";
import { postgresqlSession, type SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { Description } from "./description.ts";

export interface DeployedObject {
  readonly kind: "table" | "stream" | "view" | "sink";
  /** As the SQL server knows it. */
  readonly name: string;
  /** Of a view from `listAllObjects`. */
  readonly topic?: string;
}

const waitsAtOnceMax = 16;
const progressIntervalMs = 5000;

async function execute<Entity>(sql: SqlRestClient, statement: string): Promise<Entity> {
  return (await sql.execute(statement, postgresqlSession, new AbortController().signal))[0] as Entity;
}

/** The sinks with the application's name that its description lacks. */
export async function findFormerSinks(sql: SqlRestClient, { name, sinks }: Description): Promise<string[]> {
  const { connectors } = await execute<ConnectorsEntity>(sql, "SHOW SINK CONNECTORS;");
  return connectors.map((each) => each.name).filter((sink) => sink.startsWith(`${name}.`) && !sinks.includes(sink));
}

export async function dropSink(sql: SqlRestClient, name: string): Promise<void> {
  await execute(sql, `DROP CONNECTOR IF EXISTS ${quoteIdentifier(name)};`);
}

export async function listDescribedObjects(sql: SqlRestClient, description: Description): Promise<DeployedObject[]> {
  const { name: application, statements, sinks } = description;
  const views = statements.flatMap((each) => (each.type === "create view" ? each.name.name : []));
  // The source may not get the changes of the table behind a stream.
  const streams = statements.flatMap((each) =>
    each.type === "create source" && each.kind === "STREAM" ? each.name.name : [],
  );
  const { tables = [] } = await execute<SourcesEntity>(sql, "SHOW TABLES;");
  const stored = tables.filter(
    ({ name, topic, stored }) => stored && topic.startsWith(`${application}.`) && !views.includes(name),
  );
  return [
    ...stored.map(({ name }) => ({ kind: "table", name }) as const),
    ...streams.map((name) => ({ kind: "stream", name }) as const),
    ...views.map((name) => ({ kind: "view", name }) as const),
    ...sinks.map((name) => ({ kind: "sink", name }) as const),
  ];
}

/** The stored tables and the materialized views of all applications. */
export async function listAllObjects(sql: SqlRestClient): Promise<DeployedObject[]> {
  const { tables: views = [] } = await execute<SourcesEntity>(sql, "SHOW VIEWS;");
  const { tables = [] } = await execute<SourcesEntity>(sql, "SHOW TABLES;");
  const stored = tables.filter(({ name, stored }) => stored && views.every((view) => view.name !== name));
  return [
    ...stored.map(({ name }) => ({ kind: "table", name }) as const),
    ...views.map(({ name, topic }) => ({ kind: "view", name, topic }) as const),
  ];
}

const labelOf = ({ kind, name }: DeployedObject): string => `${kind} ${kind === "sink" ? name : defaultSpelling(name)}`;

/** Why those of the connectors that are in one of these states do not run. */
async function findConnectorFaults(sql: SqlRestClient, names: readonly string[], states: RegExp): Promise<string[]> {
  const faults = names.map(async (name) => {
    const { status } = await execute<ConnectorDescription>(sql, `DESCRIBE CONNECTOR ${quoteIdentifier(name)};`);
    const found = [status.connector, ...status.tasks].find(({ state }) => states.test(state));
    return found ? [`The connector ${name} is ${found.state}. ${found.trace?.split(/\n\s+at /)[0] ?? ""}`.trim()] : [];
  });
  return (await Promise.all(faults)).flat();
}

/** Resolves with the reasons for those that lack something that was committed before the call. */
async function waitForAll(
  sql: SqlRestClient,
  unfinished: Set<DeployedObject>,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<string[]> {
  const endMs = performance.now() + timeoutMs;
  const faults: string[] = [];
  const queue = [...unfinished].values();
  const waitForEach = async (): Promise<void> => {
    for (const object of queue) {
      const leftMs = Math.max(1, Math.ceil(endMs - performance.now()));
      const reasons = await sql.wait(object.name, leftMs, signal).catch((error: unknown) => [messageOf(error)]);
      if (reasons.length > 0) faults.push(`The ${labelOf(object)} is not complete: ${reasons.join(" ")}`);
      unfinished.delete(object);
    }
  };
  await Promise.all(Array.from({ length: waitsAtOnceMax }, waitForEach));
  const hasTable = faults.some((fault) => fault.startsWith("The table "));
  return [...faults.sort(), ...(hasTable ? ["If a table was dropped or excluded, --drop removes its copy."] : [])];
}

/** Rejects with `StartError` unless all objects catch up, and all connectors run. */
export async function requireComplete(
  sql: SqlRestClient,
  connectors: readonly string[],
  objects: readonly DeployedObject[],
  { timeoutMs, terminal }: { readonly timeoutMs: number; readonly terminal: Terminal },
): Promise<void> {
  const unfinished = new Set(objects);
  const ending = new AbortController();
  using _ended = { [Symbol.dispose]: () => ending.abort() };
  const waiting = waitForAll(sql, unfinished, timeoutMs, ending.signal);
  for (;;) {
    const faults = await Promise.race([waiting, sleep(progressIntervalMs, undefined, { signal: ending.signal })]);
    // A connector that restarts can still catch up, so it only counts at the end.
    const states = faults === undefined ? /FAILED|PAUSED|STOPPED/ : /FAILED|PAUSED|STOPPED|RESTARTING/;
    const all = [...(faults ?? []), ...(await findConnectorFaults(sql, connectors, states))];
    if (all.length > 0) throw new StartError(all.join("\n"));
    if (faults !== undefined) return;
    const [first] = unfinished;
    const more = unfinished.size > 1 ? ` and ${unfinished.size - 1} more` : "";
    if (first !== undefined) terminal.writeMessage(`Waiting for the ${labelOf(first)}${more}`);
  }
}
