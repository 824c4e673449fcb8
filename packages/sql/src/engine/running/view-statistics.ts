/**
 * What DESCRIBE shows of a materialized view or a stored table: how far it has read, and the sizes of its state. A view
 * with its own application is measured by its group's offsets. Stored tables and the views over them share one task (a
 * *table set*), and are measured by their steps and by `longWork`, their report of a load in progress.
 */

import type { Kafka } from "@samsa/client";
import { completenessWaitMs, eventTimeOfOffset } from "@samsa/client/internals";
import { messageOf, readableDuration } from "@samsa/env";
import { defaultSpelling } from "../../common/parser/names.ts";
import { formatTimestamp } from "../../common/values/time-text.ts";
import { dialectOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { sourcesReadByPlan } from "../catalogue/new-query.ts";
import { storeNames } from "../dataflow/nodes.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import { expiredStartNotices } from "../status/deleted-history.ts";
import { partitionRangesOf } from "../topics/topic-records.ts";
import { TimeLeft } from "../views/task/time-left.ts";

export interface ViewStatistics {
  readonly progress: readonly string[];
  /** By store, such as `3 rows`. */
  readonly sizes: ReadonlyMap<string, string>;
  readonly completeMs: number | undefined;
  readonly silentConnectors: readonly string[];
}

/** For views with tasks of their own, whose offsets are known only when somebody asks. */
const timesLeft = new WeakMap<TrackedQuery, TimeLeft>();

/** `kafka` is the server's client, because users need no permission for a query's group. */
export async function viewStatistics(running: TrackedQuery, kafka: Kafka): Promise<ViewStatistics> {
  const { query, completeness } = running;
  const progress = await progressLines(running, kafka).catch((error: unknown) => [
    `progress unknown: ${messageOf(error)}`,
  ]);
  if (query.replacement !== undefined)
    return { progress, sizes: new Map(), completeMs: undefined, silentConnectors: [] };
  const [sizes, completeMs, silentConnectors] = await Promise.all([
    storeSizes(running),
    completeness.completeMs(completenessWaitMs.single),
    completeness.silentConnectors(),
  ]);
  return { progress: [...progress, ...expiredStartNotices(query)], sizes, completeMs, silentConnectors };
}

export async function progressLines(running: TrackedQuery, kafka: Kafka): Promise<string[]> {
  if (running.target.stored) return tableProgressLines(running, kafka);
  if (running.tableSet !== undefined) return sharedProgressLines(running, kafka);
  const { query, applicationId, graph } = running;
  const committed = await kafka.admin().groups.offsets(applicationId);
  const sources = sourcesReadByPlan(query.plan);
  // The group creates its topics before its first commit.
  const internal =
    committed.length === 0
      ? []
      : [...graph.builder.topology.repartitionTopics].map((name) => `${applicationId}-${name}`);
  const topics = [...sources.map(({ topic }) => topic), ...internal];
  const ranges = await partitionRangesOf(kafka, new Map(topics.map((topic) => [topic, "earliest"])));
  const offsets = new Map(committed.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  const countsOf = (names: readonly string[]): [all: number, left: number] => {
    let [all, left] = [0, 0];
    for (const { topic, partition, startOffset, endOffset } of ranges.filter((range) => names.includes(range.topic))) {
      all += endOffset - startOffset;
      left += Math.max(0, endOffset - Math.max(startOffset, offsets.get(`${topic}-${partition}`) ?? 0));
    }
    return [all, left];
  };
  const lines = sources.map(({ name, topic }) =>
    readLine(dialectOf(query).foldsToLowerCase ? defaultSpelling(name) : name, ...countsOf([topic])),
  );
  const timeLeft = timesLeft.getOrInsertComputed(running, () => new TimeLeft());
  const [, left] = countsOf(sources.map(({ topic }) => topic));
  lines.push(...timeLines("the read", timeLeft.estimate(left, kafka.cluster.world.clock.monotonicMs())));
  if (internal.length > 0) lines.push(`batches between its steps: ${countsOf(internal)[1]}`);
  const times = committed.map(({ metadata }) => eventTimeOfOffset(metadata));
  const watermarkMs = Math.min(...times.flatMap((each) => each.watermarkMs ?? []));
  const late = times.reduce((sum, { lateRecords }) => sum + lateRecords, 0);
  if (Number.isFinite(watermarkMs))
    lines.push(`event time: ${watermarkMs < 0 ? "none yet" : `${formatTimestamp(watermarkMs)}Z`}   late rows: ${late}`);
  return lines;
}

function readLine(name: string, all: number, left: number): string {
  return `read of ${name}: ${left === 0 ? 100 : Math.floor((100 * (all - left)) / all)} % (${all - left} of ${all} offsets)`;
}

const unfinishedPercent = (done: number, all: number): number =>
  Math.min(99, Math.floor((100 * done) / Math.max(1, all)));

const timeLines = (subject: string, seconds: number | undefined): string[] =>
  seconds === undefined ? [] : [`time left for ${subject}: about ${readableDuration(1000 * seconds)}`];

/** For a view over stored tables. It has nothing to read before its tables have their rows and its indexes. */
async function sharedProgressLines({ view, longWork }: TrackedQuery, kafka: Kafka): Promise<string[]> {
  const { copies = [], steps = [] } = view ?? {};
  const last = steps.at(-1);
  if (last !== undefined) {
    const isNewest = view?.isNewest(last) === true;
    return Promise.all(
      copies.map(({ target }) => topicLine(target, isNewest ? "end" : sumOf(last.sources.get(target.topic)), kafka)),
    );
  }
  const lines = (await Promise.all(copies.map((copy) => tableProgressLines(copy, kafka)))).flat();
  const { position = 0, rows = 0 } = longWork ?? {};
  const load = `load from its stored tables: ${unfinishedPercent(position, rows)} % (${position} of ${rows} rows)`;
  const stored = longWork?.storedPercent === undefined ? [] : [`sorted groups: ${longWork.storedPercent} % stored`];
  return [...lines, load, ...stored, ...timeLines("the load", longWork?.secondsLeft)];
}

const sumOf = (offsets: readonly number[] = []): number => offsets.reduce((sum, offset) => sum + offset, 0);

/** `position` is the sum of the offsets in all partitions. Only the marker of a transaction follows the newest epoch. */
async function topicLine({ name, topic }: DataSource, position: number | "end", kafka: Kafka): Promise<string> {
  const ranges = await partitionRangesOf(kafka, new Map([[topic, "earliest"]]));
  const [start, end] = [sumOf(ranges.map((each) => each.startOffset)), sumOf(ranges.map((each) => each.endOffset))];
  const left = position === "end" ? 0 : Math.max(0, end - Math.max(start, position));
  return readLine(defaultSpelling(name), end - start, left);
}

/** The group of a table set has no offsets of its tables. */
async function tableProgressLines({ target, view, longWork }: TrackedQuery, kafka: Kafka): Promise<string[]> {
  const last = view?.steps.at(-1);
  const position = last && view?.isNewest(last) ? "end" : Math.max(longWork?.position ?? 0, sumOf(last?.ends));
  const ofIndexes = (longWork?.indexes ?? []).flatMap(([id, built, seconds]) => {
    const name = view?.indexes.find((index) => index.id === id)?.name;
    const index = `index ${name === undefined ? "for a view" : defaultSpelling(name)}`;
    return [
      `${index}: ${unfinishedPercent(built, longWork?.rows ?? 0)} % built`,
      ...timeLines(`the ${index}`, seconds),
    ];
  });
  const [table, percent] = [defaultSpelling(target.name), longWork?.storedPercent];
  return [
    await topicLine(target, position, kafka),
    ...(percent === undefined ? [] : [`sorted rows of ${table}: ${percent} % stored`]),
    ...timeLines(table, longWork?.secondsLeft),
    ...ofIndexes,
  ];
}

async function storeSizes({ application, graph, view }: TrackedQuery): Promise<Map<string, string>> {
  const rowsText = (count: number | undefined): string =>
    count === undefined ? "not open" : `${count} ${count === 1 ? "row" : "rows"}`;
  const sizes = new Map<string, string>();
  if (view !== undefined) {
    for (const store of storeNames(view.graph.view.dataflow.root).values())
      sizes.set(store, `${rowsText(view.task?.circuit.stores.get(store)?.size)}${view.task ? "" : " on this server"}`);
    return sizes;
  }
  for (const store of graph.builder.topology.stores.keys()) {
    const count = await application
      ?.read({ store })
      .local()
      .approximateCount()
      .catch(() => undefined);
    const part = application?.hasRows({ store }) ? "" : " on this server";
    sizes.set(store, `${rowsText(count)}${part}`);
  }
  return sizes;
}
