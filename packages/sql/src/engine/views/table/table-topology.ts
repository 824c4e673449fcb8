/**
 * Builds the dataflow of a stored table's copy, which is a scan and one operator that keeps each key's latest row. Also
 * builds the `streams` topology of a *table set*, the stored tables that share one task. That topology only gives the
 * group one task with one store. The task reads the tables' topics itself, so the processor never runs.
 */

import { Builder, bytes } from "@samsa/streams";
import { rowLayoutOf } from "../../../language/planning/read-source.ts";
import { type DataSource, sortedKeyOf } from "../../../language/sources/source.ts";
import type { PersistentQuery, PlannedView } from "../../catalogue/persistent-query.ts";
import type { OperatorNode, ScanNode } from "../../dataflow/nodes.ts";
import { latestRowsOperator } from "../../dataflow/operators/latest-rows.ts";
import { ErrorScopes } from "../../records/error-scopes.ts";
import type { ProcessingLog } from "../../records/graph-context.ts";
import { viewTopologyOf } from "../../topology/query-topology.ts";
import { memberStoreDefinition, sharedStoreName, smallSegments } from "../task/shared-store.ts";
import { type buildWholeTopology, unreachable } from "../task/whole-topology.ts";
import { withUnchangedValues } from "./column-fill.ts";
import { TableRows } from "./table-rows.ts";

/** The topology names no table, so it stays the same while tables come and go. */
export function buildTableSetTopology(progressTopic: string): Builder {
  const builder = new Builder({ watermarks: false });
  const topology = builder.topologyBuilder;
  topology.addSource("progress", [progressTopic], { key: bytes, value: bytes });
  topology.addStore(sharedStoreName, memberStoreDefinition, { changelog: smallSegments });
  topology.addProcessor("tables", ["progress"], unreachable, sharedStoreName);
  return builder;
}

/** `widestTable` returns `target` with the columns that the copy has got in place. */
export function buildTableTopology(
  query: PersistentQuery,
  target: DataSource,
  progressTopic: string,
  log: ProcessingLog,
  widestTable: () => DataSource = () => target,
): ReturnType<typeof buildWholeTopology> {
  const layout = rowLayoutOf(target);
  const scan: ScanNode = {
    type: "scan",
    text: `READ ${target.name}`,
    inputs: [],
    source: target,
    columns: [...target.columns, { name: "ROWOFFSET" }].map(({ name }) => layout.indexOf(name)),
    key: sortedKeyOf(target).map((name) => layout.indexOf(name)),
    restrictionOf: () => undefined,
    isTimed: false,
  };
  const table: OperatorNode = {
    type: "operator",
    text: `TABLE ${target.name}`,
    inputs: [scan],
    state: { kind: "table", keeps: "all rows" },
    create: (context) => {
      const store = new TableRows(context.store, () => context.partitionCount?.() === 1);
      return latestRowsOperator(
        {
          table: target.name,
          keepsDeletions: true,
          backlog: context.openBacklog(),
          withUnchanged: (...given) => withUnchangedValues(widestTable(), ...given),
        },
        { ...context, store },
      );
    },
  };
  const key = sortedKeyOf(target).map((name) => target.columns.findIndex((column) => column.name === name));
  const root = { type: "repartition", text: "", inputs: [table], partitions: 1, groupOf: () => undefined } as const;
  const dataflow = { root, key, storedBy: { partitionBy: [], others: key } };
  const view = {
    plan: query.plan as PlannedView,
    dataflow,
    target,
    format: undefined,
    log,
    scopes: new ErrorScopes(query.plan as PlannedView, target),
    isStrict: true,
    widestTable,
  };
  return { ...viewTopologyOf(buildTableSetTopology(progressTopic)), view };
}
