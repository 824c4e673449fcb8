/**
 * Builds the `streams` topology of a view in stages. A *stage* is the part of the view's operators between two
 * repartitions, and gets a source, a processor, and a sink for each topic that it writes.
 *
 * The tasks of sources keep no state. So a view depends neither on the producers' partitioner nor on the number of
 * partitions. That is why even a source with one partition is repartitioned: it may get more.
 */
import { Builder, bytes, type ValueType } from "@samsa/streams";
import { addLateRecordListener, type OperatorContext, withTimeRule } from "@samsa/streams/internals";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import {
  isTypesHeaderEnabled,
  lateRowsOptionOf,
  viewTasksOf,
  watermarkOptionsOf,
} from "../../../language/settings/settings.ts";
import { type DataSource, generatedKeyName, scalePositionsOf } from "../../../language/sources/source.ts";
import { keyBytes } from "../../../storage/stores/operator-store.ts";
import type { PersistentQuery, PlannedView } from "../../catalogue/persistent-query.ts";
import { buildViewDataflow, storesResult } from "../../dataflow/build-dataflow.ts";
import { storeNames } from "../../dataflow/nodes.ts";
import { pickColumns } from "../../dataflow/operators/operator.ts";
import { type ResultKey, resultStoreKey } from "../../dataflow/operators/result-rows.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import { rawBytesValueType } from "../../records/row-reader.ts";
import { type MaterializedRows, type QueryTopology, viewTopologyOf } from "../../topology/query-topology.ts";
import { createTimeExtractor } from "../source-decoder.ts";
import { viewRecordFormat } from "../view-records.ts";
import type { ChangeBatch } from "./change-batches.ts";
import { StageOperator, sinkName, type ViewHost, type ViewParts } from "./stage-operator.ts";
import { inletsOf, type Stage, scansOf, stagesOf } from "./stages.ts";
import { viewStoreDefinition } from "./view-store.ts";

const batchType = { ...bytes, encode: (batch: ChangeBatch) => batch.bytes } as ValueType<unknown>;
const partitionOfBatch = ({ value }: { readonly value: unknown }): number => (value as ChangeBatch).partition;

export function buildViewTopology(
  { properties, version }: PersistentQuery,
  plan: PlannedView,
  target: DataSource,
  log: ProcessingLog,
  host: ViewHost,
): QueryTopology {
  const { root, key, storedBy } = buildViewDataflow({ ...plan, isOneTask: false }, viewTasksOf(properties));
  const stages = stagesOf(root);
  const format = viewRecordFormat(target, key, isTypesHeaderEnabled(properties), version);
  const parts: ViewParts = { ...host, stages, storeNames: storeNames(root), format, log };
  const isTimed = stages.flatMap(scansOf).some((scan) => scan.isTimed);
  const builder = new Builder(
    isTimed
      ? { watermarks: watermarkOptionsOf(properties), ...lateRowsOptionOf(properties, target.topic) }
      : { watermarks: false },
  );
  addLateRecordListener(builder, (reason) => log({ doing: "leaving out a late row", reason }));
  const topology = builder.topologyBuilder;
  topology.mayHaveLateRecords = isTimed;
  topology.namesWriter = !storesResult(plan);
  for (const stage of stages) {
    const source = `${stage.name}-input`;
    if (scansOf(stage).length > 0) addSourceTopic(builder, source, stage, plan, parts);
    else {
      topology.repartitionTopics.add(stage.topic);
      topology.repartitionPartitions.set(stage.topic, inletsOf(stage)[0]?.partitions ?? 1);
      topology.addSource(source, [stage.topic], { key: bytes, value: bytes });
    }
    const stores = stage.nodes.flatMap((node) => parts.storeNames.get(node) ?? []);
    for (const store of stores) topology.addStore(store, viewStoreDefinition);
    const rule = isTimed && plan.final === undefined ? { group: stage.name, emitsUpdates: true } : undefined;
    const create = withTimeRule(rule, (context: OperatorContext) => new StageOperator(stage, parts, context));
    topology.addProcessor(stage.name, [source], create, ...stores);
    for (const next of receiversOf(stage, stages)) {
      const sink = sinkName(stage, next);
      if (next === undefined) topology.addSink(sink, stage.name, target.topic, { key: bytes, value: bytes });
      else topology.addSink(sink, stage.name, next.topic, { key: bytes, value: batchType }, partitionOfBatch);
    }
  }
  const rows = storedBy && materializedRows(target, storedBy, [...parts.storeNames.values()].at(-1) as string, format);
  return viewTopologyOf(builder, rows);
}

/** Returns the stages that this stage writes to. Undefined stands for the view's topic. */
function receiversOf(stage: Stage, stages: readonly Stage[]): Set<Stage | undefined> {
  const receivers = stage.outlets.map(({ to }) => stages.find(({ nodes }) => nodes.includes(to)));
  // The stage of VALUES gets no rows, but brokers create only repartition topics that have a writer.
  const unwritten = stages.filter(
    (each) => scansOf(each).length === 0 && inletsOf(each).every(({ inputs }) => inputs.length === 0),
  );
  return new Set([...receivers, ...(stage === stages[0] ? unwritten : [])]);
}

function addSourceTopic(
  { topologyBuilder: topology }: Builder,
  name: string,
  stage: Stage,
  { eventTimes }: PlannedView,
  { log, failuresOf }: ViewParts,
): void {
  const sources = scansOf(stage).map(({ source }) => source);
  const keyFormat = sources.find(
    (each) => each.keyFormat.schemas && each.columns.some(({ role }) => role === "key"),
  )?.keyFormat;
  const valueFormat = sources.find((each) => each.valueFormat.schemas)?.valueFormat;
  topology.addSource(name, [stage.topic], {
    key: keyFormat ? rawBytesValueType(keyFormat) : bytes,
    value: valueFormat ? rawBytesValueType(valueFormat) : bytes,
  });
  const source = scansOf(stage).find(({ isTimed }) => isTimed)?.source;
  const time = source && eventTimes.get(source);
  if (source === undefined) topology.untimedSources.add(name);
  else if (time !== undefined) {
    const scans = scansOf(stage).filter((scan) => scan.source === source);
    topology.times.set(name, createTimeExtractor(source, scans, time, { log, isStrict: failuresOf !== undefined }));
  }
}

export function materializedRows(
  view: DataSource,
  storedBy: ResultKey,
  store: string,
  format: ViewParts["format"],
): MaterializedRows {
  const { columns } = view;
  const scales = scalePositionsOf(view);
  const indexesOf = (role: "key" | "value"): number[] =>
    [...columns.keys()].filter((index) => columns[index]?.role === role);
  const [keys, values] = [indexesOf("key"), indexesOf("value")];
  const storeKeyOf = (key: readonly SqlValue[]): Uint8Array => {
    const row = columns.map((_, index) => key[keys.indexOf(index)] ?? null);
    return keyBytes(resultStoreKey(row, storedBy));
  };
  return {
    view: { store },
    hasOwnKeys: true,
    keyOf: columns.at(-1)?.name === generatedKeyName ? undefined : storeKeyOf,
    rowOf(_key, { value: row, timestamp }) {
      return [
        ...pickColumns(row, values),
        timestamp,
        null,
        null,
        ...format.keyValuesOf(row),
        ...pickColumns(row, scales),
      ];
    },
  };
}
