/**
 * Builds the `streams` topology of a persistent query, from its source topics to its result topic. A relational plan
 * becomes a view in stages. A plan in ksqlDB's language is built node by node. A *keeper* is a query that only stores
 * the rows of a table for lookups, and writes no topic.
 */

import { Builder } from "@samsa/streams";
import { isTypesHeaderEnabled, lateRowsOptionOf, watermarksSetting } from "../../language/settings/settings.ts";
import { versionOf } from "../../language/settings/statement-version.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { formatHasSchema } from "../../storage/formats/create-format.ts";
import { sourcesReadByNode } from "../catalogue/new-query.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import type { MaterializedStore, RowTable } from "../records/flow.ts";
import { type ProcessingLog, processorNameGenerator, type TopologyContext } from "../records/graph-context.ts";
import { createKeyReader, createKeyWriter } from "../records/key-writer.ts";
import { PartitionSample } from "../records/partition-samples.ts";
import { keyWithoutWindow } from "../records/row-reader.ts";
import { buildTopologyOfNode } from "../topology/build-graph.ts";
import type { MaterializedRows, QueryTopology } from "../topology/query-topology.ts";
import { buildResultTypesHeader } from "../topology/result-types.ts";
import { writeRows } from "../topology/write-rows.ts";
import type { ViewHost } from "../views/stages/stage-operator.ts";
import { buildViewTopology } from "../views/stages/view-graph.ts";

/** The size of each query's record cache. */
const cacheBytes = 4 * 1024 * 1024;

export function buildQueryTopology(
  query: PersistentQuery,
  target: DataSource,
  log: ProcessingLog,
  { onUnchangedValue, ...host }: ViewHost & Pick<TopologyContext, "onUnchangedValue"> = {},
): QueryTopology {
  const { plan, time, properties, starts, isKeeper } = query;
  if ("relation" in plan) return buildViewTopology(query, plan, target, log, host);
  const { hasRawKeys, inheritsKeyFormat, writesTypesHeader } = versionOf(query);
  const late = lateRowsOptionOf(properties, target.topic);
  const builder = new Builder(
    isKeeper ? { watermarks: false } : { watermarks: watermarksSetting(properties), ...late },
  );
  builder.topologyBuilder.hasStrictGrace = true;
  // Without watermarks every repartitioned record would have to carry its original, so that is no default.
  builder.topologyBuilder.keepsOriginals = Boolean(late.lateRecordsTopic ?? watermarksSetting(properties));
  const sources = sourcesReadByNode(plan.node);
  // A stream and a table over the same topic share one source, and the table needs all records.
  const isOfTable = (topic: string): boolean => sources.some((each) => each.kind === "TABLE" && each.topic === topic);
  const firstOffsets = new Map([...(starts ?? [])].filter(([topic]) => isOfTable(topic)));
  const hashedTopics = new Map<string, number | undefined>();
  const partitionSamples = new Map(sources.map(({ topic }) => [topic, new PartitionSample(topic)]));
  const context: TopologyContext = {
    builder,
    keyFormat: innerKeyFormat(target, inheritsKeyFormat),
    hasRawKeys,
    from: (topic) => (firstOffsets.has(topic) ? "earliest" : (starts?.get(topic) ?? query.offsetReset)),
    firstOffsets,
    hashedTopics,
    partitionSamples,
    cacheBytes,
    onUnchangedValue,
    earlierSources: query.earlierSources,
    lateRowsHint: () => lateRowsHintOf(builder),
    log,
    nameOf: processorNameGenerator(),
  };
  const flow = buildTopologyOfNode(isKeeper ? plan.node.from : plan.node, context);
  const header = writesTypesHeader && isTypesHeaderEnabled(properties) ? buildResultTypesHeader(target) : undefined;
  if (!isKeeper) writeRows(target, flow, { time, header }, context);
  return {
    builder,
    firstOffsets,
    hashedTopics,
    partitionSamples,
    rows: flow.kind === "table" && flow.rows ? keptRows(flow, flow.rows, isKeeper) : undefined,
  };
}

function lateRowsHintOf({ topology }: Builder): string {
  if (topology.watermarks !== undefined || topology.repartitionTopics.size === 0) return "";
  return ". A query with watermarks, which new ones have by default, waits for its slowest partition";
}

function keptRows(
  { key, window: keyWindow }: RowTable,
  { rowOf, ...rows }: MaterializedStore,
  isWhole: boolean | undefined,
): MaterializedRows {
  const read = createKeyReader(key);
  return {
    ...rows,
    hasOwnKeys: rows.hasOwnKeys === true || key.format.name === "KAFKA",
    keyOf: keyWindow === undefined || rows.hasWindows ? createKeyWriter(key) : undefined,
    rowOf(recordKey, { value, timestamp }) {
      const row = rowOf(recordKey, value);
      if (row === null || isWhole) return row;
      const window = "startMs" in recordKey ? [recordKey.startMs, recordKey.endMs] : [];
      // The partition and the offset in the topic are unknown.
      return [...row, timestamp, null, null, ...read(keyWithoutWindow(recordKey)), ...window];
    },
  };
}

/**
 * The format of keys inside the topology. A result without a key may still need keys there, of any type. Keys with a
 * schema are JSON until the result is written.
 */
function innerKeyFormat(target: DataSource, inheritsKeyFormat: boolean): TopologyContext["keyFormat"] {
  const { keyFormat } = target;
  const hasNone = inheritsKeyFormat ? columnsWithRole(target, "key").length === 0 : keyFormat.name === "NONE";
  return hasNone || formatHasSchema(keyFormat.name) ? { name: "JSON" } : keyFormat;
}
