/** Finds the copies of a source's table: the row sinks of its topic, and its Iceberg table. */
import {
  type ConnectorConfiguration,
  readConnectorConfiguration,
} from "../../configuration/connector-configuration.ts";
import type { ComparableSink, ComparedTable, CopiedRows, RecordBytes } from "../../connector/rows/comparable.ts";
import { fetchGroupOffsets } from "../../connector/topics/group-offsets.ts";
import { formatRowKey } from "../../connectors/row-changes/document.ts";
import { sinkGroupId } from "../../tasks/sink-task.ts";
import { createConnectorContext } from "../../tasks/task-context.ts";
import { compileRegex } from "../../transforms/patterns.ts";
import type { WorkerContext } from "../connector-setup.ts";
import { createRowDecoder } from "./record-bytes.ts";

export interface OpenCopy extends AsyncDisposable {
  readonly rows: CopiedRows;
  /** Returns the names of the records' rows, if the copy has `names`. */
  readonly namesOf?: ((records: readonly RecordBytes[]) => Promise<(string | undefined)[]>) | undefined;
}

export interface Copy {
  readonly name: string;
  /** Replaces the secrets in a message. */
  readonly hide: (text: string) => string;
  /** Returns the offsets before which the copy has all records, by their partitions. */
  offsets(): Promise<ReadonlyMap<number, number>>;
  /** Throws if it cannot catch up. */
  requireRunning?(table: string): void;
  /** Returns why the copy cannot be compared, if it cannot. */
  open(table: ComparedTable): Promise<OpenCopy | string>;
}

export interface SkippedCopy {
  readonly name: string;
  readonly reason: string;
  readonly state?: "different";
}

type Sink = Pick<SinkOfTopic, "name" | "sink" | "isStarted"> & { reads(topic: string): boolean };

export function readsTopic(sink: ConnectorConfiguration): (topic: string) => boolean {
  const { topics = [], "topics.regex": regex } = sink.framework;
  const pattern = regex ? compileRegex(regex) : undefined;
  return (topic) => pattern?.matches(topic) ?? topics.includes(topic);
}

async function readSinks(setup: WorkerContext): Promise<Sink[]> {
  const sinks: Sink[] = [];
  for (const name of setup.storage.configurations.names.toSorted()) {
    const { config = {}, target } = setup.storage.configurations.get(name) ?? {};
    if (setup.plugins.connector(config["connector.class"] ?? "")?.type !== "sink") continue;
    const sink = await readConnectorConfiguration(config, setup);
    sinks.push({
      name,
      sink,
      isStarted: target === "STARTED",
      reads: readsTopic(sink),
    });
  }
  return sinks;
}

/** Reads the setting with the name of each topic's Iceberg table. */
async function describeTableNames(kafka: WorkerContext["kafka"], topics: readonly string[]) {
  const resources = topics.map((name) => ({ type: "topic", name }) as const);
  return topics.length === 0 ? [] : await kafka.admin().configs.describe(resources, { keys: ["samsa.table.name"] });
}

/** Returns a list for each topic. */
export async function listCopyNames(setup: WorkerContext, topics: readonly string[]): Promise<string[][]> {
  const [sinks, found] = [await readSinks(setup), await describeTableNames(setup.kafka, topics)];
  const tables = new Map(found.map(({ name, configs }) => [name, configs?.[0]?.value]));
  return topics.map((topic) => [
    ...sinks.flatMap(({ name, reads }) => (reads(topic) ? name : [])),
    ...(tables.get(topic) ? ["tables"] : []),
  ]);
}

export async function findCopies(
  setup: WorkerContext,
  source: ConnectorConfiguration,
  topic: string,
  signal: AbortSignal,
): Promise<(Copy | SkippedCopy)[]> {
  const copies: (Copy | SkippedCopy)[] = [];
  for (const { name, sink, isStarted, reads } of await readSinks(setup)) {
    if (!reads(topic)) continue;
    const reason = reasonToSkip(sink);
    if (reason !== undefined) copies.push({ name, reason });
    else copies.push(sinkCopy(setup, { name, sink, topic, signal, isStarted }));
  }
  return [...copies, ...(await tableCopies(setup, topic, source.own["iceberg.tables"] === true))];
}

function reasonToSkip({ connector, framework, own }: ConnectorConfiguration): string | undefined {
  if (!("openTarget" in connector)) return "It does not keep the latest rows.";
  if (framework.transforms.length > 0) return "It transforms the rows.";
  return own["tables.merge"] === true ? "It merges several tables." : undefined;
}

interface SinkOfTopic {
  readonly name: string;
  readonly sink: ConnectorConfiguration;
  readonly topic: string;
  readonly signal: AbortSignal;
  readonly isStarted: boolean;
}

function sinkCopy(setup: WorkerContext, { name, sink, topic, signal, isStarted }: SinkOfTopic): Copy {
  return {
    name,
    hide: sink.hide,
    async offsets() {
      if (!isStarted) throw new Error(`It does not run: samsa connect resume ${name}`);
      const all = await fetchGroupOffsets(setup.kafka, sinkGroupId(name, sink.framework));
      return new Map(all.flatMap((each) => (each.topic === topic ? [[each.partition, each.offset]] : [])));
    },
    requireRunning: (table) => requireNotFailed(setup, name, table),
    async open(table) {
      if (sink.errors.length > 0) throw new Error("Its configuration has errors.");
      const context = createConnectorContext({ ...setup, configuration: sink, connectorName: name, signal });
      await using stack = new AsyncDisposableStack();
      const target = stack.use(await (sink.connector as unknown as ComparableSink).openTarget(context));
      if (table.key.length === 0 && !target.comparesKeylessRows) return "The table has no key.";
      const own = target.nameOf(table);
      const other = topicsOfTarget(setup, name).find(
        (each) => each !== topic && target.nameOf({ topic: each, source: undefined }) === own,
      );
      if (other !== undefined) return `The topic ${other} also writes to ${own}.`;
      const decode = createRowDecoder(sink, table);
      const rows = target.open(table);
      const { names } = rows;
      const owned = stack.move();
      return {
        rows,
        namesOf:
          names && (async (records) => (await decode(records)).map(({ key }) => key && names.of(formatRowKey(key)))),
        [Symbol.asyncDispose]: () => owned.disposeAsync(),
      };
    },
  };
}

/** Returns why a running connector cannot copy this table. */
export function tableFailureOf({ storage }: WorkerContext, name: string, table: string): string | undefined {
  const problems = [...storage.statuses.tasks(name).values()].flatMap(({ problems = [] }) => problems);
  return problems.find(({ code, subject }) => code === "table-failed" && subject === table)?.details.join(" ");
}

export function requireNotFailed(setup: WorkerContext, name: string, table: string): void {
  const { statuses } = setup.storage;
  const failure = tableFailureOf(setup, name, table);
  if (failure !== undefined) throw new Error(failure);
  const failed = [statuses.connector(name), ...statuses.tasks(name).values()].find((each) => each?.state === "FAILED");
  if (failed !== undefined) throw new Error(`${name} has failed: ${failed.trace?.split("\n")[0]}`);
}

/** Those of the sink, and of others with the same target and names. A repair would delete their rows as extra ones. */
export function topicsOfTarget({ storage: { configurations, statuses } }: WorkerContext, sink: string): string[] {
  const targetOf = (name: string): string =>
    String(
      Object.entries(configurations.get(name)?.config ?? {})
        .filter(([key]) => /^url$|\.format$/.test(key))
        .sort(),
    );
  return configurations.names.flatMap((name) => (targetOf(name) === targetOf(sink) ? statuses.topics(name) : []));
}

async function tableCopies(
  { kafka, openTopicTable }: WorkerContext,
  topic: string,
  isExpected: boolean,
): Promise<(Copy | SkippedCopy)[]> {
  const [found] = await describeTableNames(kafka, [topic]);
  const tableName = found?.configs?.[0]?.value;
  const name = "tables";
  if (isExpected && found?.error?.code === "TOPIC_AUTHORIZATION_FAILED")
    return [{ name, reason: "The worker's user needs DESCRIBE_CONFIGS on the topic." }];
  if (!tableName) return isExpected ? [{ name, reason: "The table is missing.", state: "different" }] : [];
  const table = openTopicTable?.(tableName);
  if (table === undefined) return [{ name, reason: "The node of this worker runs no tables server." }];
  const open: Copy["open"] = async (compared) => {
    const rows = compared.key.length === 0 ? "The table has no key." : await table.open(compared);
    return typeof rows === "string" ? rows : { rows, [Symbol.asyncDispose]: async () => {} };
  };
  return [{ name, hide: String, offsets: table.offsets, open }];
}
