/**
 * Lets a query in ksqlDB's language read the stored rows of its earlier versions. A replaced query keeps its stores and
 * repartition topics, whose rows lack the columns that its sources have got since. Those columns are read as NULL.
 */
import type { ValueType } from "@samsa/streams";
import type { Row } from "../../common/values/sql-value.ts";
import type { JoinNode, PlanNode, ReadNode } from "../../language/planning/plan-nodes.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { rowValueType } from "../../storage/formats/row-bytes.ts";
import type { TopologyContext } from "../records/graph-context.ts";

/** The type of the node's rows. It recognizes an earlier layout by its width, because columns are only added. */
export function storedRowType(node: ReadNode | JoinNode, { earlierSources = [] }: TopologyContext): ValueType<Row> {
  const names = columnPathsOf(node, []);
  const indexesByWidth = new Map<number, readonly number[]>();
  for (const sources of earlierSources) {
    const earlier = columnPathsOf(node, sources);
    const indexes = names.map((name) => earlier.indexOf(name));
    if (earlier.length !== names.length) indexesByWidth.set(earlier.length, indexes);
  }
  if (indexesByWidth.size === 0) return rowValueType;
  // A foreign-key join compares the hash of a row's bytes with the one in its subscription, so they must not change.
  const originals = new WeakMap<Row, Row>();
  return {
    encode: (row) => rowValueType.encode(originals.get(row) ?? row),
    decode(bytes) {
      const stored = rowValueType.decode(bytes);
      const row = indexesByWidth.get(stored.length)?.map((index) => stored[index] ?? null);
      if (row !== undefined) originals.set(row, stored);
      return row ?? stored;
    },
  };
}

/** A unique text for each column of the node's rows, if it reads these definitions of its sources. */
function columnPathsOf(node: PlanNode, sources: readonly DataSource[], path = ""): string[] {
  if (node.type === "join")
    return [
      ...columnPathsOf(node.left.node, sources, `${path}left `),
      ...columnPathsOf(node.right.node, sources, `${path}right `),
      ...(node.hasKeyColumn ? [`${path}key`] : []),
    ];
  if (node.type !== "read") throw new Error(`the query plan joins the node ${node.type}, which is not supported`);
  const source = sources.find(({ name }) => name === node.source.name) ?? node.source;
  return relationOfSource(source, source.name).columns.map(({ name }) => `${path}.${name}`);
}
