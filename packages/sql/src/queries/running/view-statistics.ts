/** What DESCRIBE shows of a materialized view: how far it has read, and the sizes of its state. */

import type { Kafka } from "@samsa/client";
import { completenessWaitMs, eventTimeOfOffset } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { sourcesReadByPlan } from "../../catalogue/new-query.ts";
import { printIdentifier } from "../../parser/names.ts";
import { storeNames } from "../../postgresql/dataflow/steps.ts";
import { formatTimestamp } from "../../values/time-text.ts";
import { expiredStartNotices } from "../status/expired-starts.ts";
import { partitionRangesOf } from "../topic-records.ts";
import type { RunningQuery } from "./running-query.ts";

/** `kafka` is the server's client, because users need no permission for a query's group. */
export async function viewStatistics(running: RunningQuery, kafka: Kafka): Promise<string> {
  const progress = await progressLines(running, kafka).catch((error: unknown) => [
    `progress unknown: ${messageOf(error)}`,
  ]);
  const { id, replacement } = running.query;
  if (replacement !== undefined) {
    const stage =
      replacement.stage === "building"
        ? `is being built. TERMINATE ${printIdentifier({ name: id })} cancels it`
        : "is being published";
    return [`A new version ${stage}.`, ...progress].join("\n  ");
  }
  return [
    ...progress,
    ...expiredStartNotices(running.query),
    ...(await sizeLines(running)),
    await completenessLine(running),
  ].join("\n");
}

async function completenessLine({ completeness }: RunningQuery): Promise<string> {
  const [timeMs, silent] = await Promise.all([
    completeness.completeMs(completenessWaitMs.single),
    completeness.silentConnectors(),
  ]);
  const waiting = silent.length === 0 ? "" : ` (it waits for the connector ${silent.join(", ")})`;
  return `complete up to: ${timeMs === undefined ? "not known yet" : `${formatTimestamp(timeMs)}Z`}${waiting}`;
}

export async function progressLines({ query, applicationId, graph }: RunningQuery, kafka: Kafka): Promise<string[]> {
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
  const lines = sources.map(({ name, topic }) => {
    const [all, left] = countsOf([topic]);
    return `read of ${name}: ${left === 0 ? 100 : Math.floor((100 * (all - left)) / all)} % (${all - left} of ${all} offsets)`;
  });
  if (internal.length > 0) lines.push(`batches between its steps: ${countsOf(internal)[1]}`);
  const times = committed.map(({ metadata }) => eventTimeOfOffset(metadata));
  const watermarkMs = Math.min(...times.flatMap((each) => each.watermarkMs ?? []));
  const late = times.reduce((sum, { lateRecords }) => sum + lateRecords, 0);
  if (Number.isFinite(watermarkMs))
    lines.push(`event time: ${watermarkMs < 0 ? "none yet" : `${formatTimestamp(watermarkMs)}Z`}   late rows: ${late}`);
  return lines;
}

async function sizeLines({ application, graph, view }: RunningQuery): Promise<string[]> {
  const rowsText = (count: number | undefined): string =>
    count === undefined ? "not open" : `${count} ${count === 1 ? "row" : "rows"}`;
  if (view !== undefined)
    return Array.from(
      storeNames(view.graph.view.dataflow.root).values(),
      (store) =>
        `${store}: ${rowsText(view.task?.circuit.stores.get(store)?.size)}${view.task ? "" : " on this server"}`,
    );
  const lines: string[] = [];
  for (const store of graph.builder.topology.stores.keys()) {
    const count = await application
      ?.read({ store })
      .approximateCount()
      .catch(() => undefined);
    const part = application?.hasRows({ store }) ? "" : " on this server";
    lines.push(`${store}: ${rowsText(count)}${part}`);
  }
  return lines;
}
