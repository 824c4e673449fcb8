/**
 * Builds the streams topology that a consistent view declares to its group. The topology only names the view's topics
 * and its store. No record passes through its nodes, because the task reads the sources itself (see `WholeTask`).
 */

import { Builder, bytes } from "@samsa/streams";
import { addLateRecordListener, type Operator } from "@samsa/streams/internals";
import { isTypesHeaderEnabled, lateRowsOptionOf } from "../../../language/settings/settings.ts";
import { dialectOf } from "../../../language/settings/statement-version.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { PersistentQuery, PlannedView } from "../../catalogue/persistent-query.ts";
import { buildViewDataflow, storesResult } from "../../dataflow/build-dataflow.ts";
import { allScans } from "../../dataflow/nodes.ts";
import { ErrorScopes } from "../../records/error-scopes.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import { type QueryTopology, viewTopologyOf } from "../../topology/query-topology.ts";
import { materializedRows } from "../stages/view-graph.ts";
import { viewRecordFormat } from "../view-records.ts";
import { sharedStoreDefinition, sharedStoreName, smallSegments } from "./shared-store.ts";
import type { ViewDefinition } from "./whole-circuit.ts";

const types = { key: bytes, value: bytes };
export const unreachable = (): Operator => ({
  process() {
    throw new Error("a consistent view reads its sources by itself");
  },
});

export function buildWholeTopology(
  query: PersistentQuery,
  target: DataSource,
  progressTopic: string,
  log: ProcessingLog,
): QueryTopology & { readonly view: ViewDefinition } {
  const { properties } = query;
  const plan = query.plan as PlannedView;
  const dataflow = buildViewDataflow(plan, 1);
  const format = viewRecordFormat(target, dataflow.key, isTypesHeaderEnabled(properties), query.version);
  const scans = allScans(dataflow.root);
  const isTimed = scans.some((scan) => scan.isTimed);
  const builder = new Builder({ watermarks: false, ...(isTimed && lateRowsOptionOf(properties, target.topic)) });
  addLateRecordListener(builder, (reason) => log({ doing: "leaving out a late row", reason }));
  const topology = builder.topologyBuilder;
  topology.mayHaveLateRecords = isTimed;
  topology.namesWriter = !storesResult(plan);
  topology.addSource("progress", [progressTopic], types);
  topology.addStore(sharedStoreName, sharedStoreDefinition, { changelog: smallSegments });
  topology.addProcessor("operators", ["progress"], unreachable, sharedStoreName);
  topology.addSink("view", "operators", target.topic, types);
  if (scans.length > 0) topology.addSource("sources", [...new Set(scans.map(({ source }) => source.topic))], types);
  const rows = dataflow.storedBy && materializedRows(target, dataflow.storedBy, sharedStoreName, format);
  return {
    ...viewTopologyOf(builder, rows),
    view: {
      plan,
      dataflow,
      target,
      format,
      log,
      scopes: new ErrorScopes(plan, target),
      isStrict: dialectOf(query).hasStrictReads,
    },
  };
}
