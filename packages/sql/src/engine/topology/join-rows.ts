/**
 * Builds the joins of a query in ksqlDB's language, as joins of `streams`: stream with stream, stream with table, and
 * table with table. Two rows with the same key become one row, with the columns of the left side first.
 *
 * Keys are compared as bytes, so both sides need the same key format, and equal keys in the same partition. A side that
 * is not repartitioned keeps its producer's partitions, and `partitionedLike` then names its topics.
 */
import { delayJoinUntilTableCatchesUp } from "@samsa/streams/internals";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import type { JoinNode, JoinSide } from "../../language/planning/plan-nodes.ts";
import type { KeyFormatAndColumns, RowStream, RowStreamOrTable, RowTable, SerializedKey } from "../records/flow.ts";
import { evaluateOrLog, type ProcessingLog, type TopologyContext } from "../records/graph-context.ts";
import { createKeyConverter, createKeyWriter, isSameFormat } from "../records/key-writer.ts";
import { serializedKeyType } from "../records/row-reader.ts";
import { hasIrreproducibleKeyBytes } from "../records/source-keys.ts";
import { repartitionIfWindowed } from "./read-rows.ts";
import { rekeyStream } from "./row-nodes.ts";
import { storedRowType } from "./stored-row-type.ts";

type Joiner = (left: Row | null, right: Row | null) => Row;

export function joinRows(
  node: JoinNode,
  left: RowStreamOrTable,
  right: RowStreamOrTable,
  context: TopologyContext,
): RowStreamOrTable {
  const joiner = joinerOf(node, context.log);
  if (left.kind === "table" && right.kind === "table") return joinTables(node, [left, right], joiner, context);
  if (left.kind === "table") throw new Error("the query plan joins a table with a stream, which is not supported");
  const key = sharedKey(node, left, right, context);
  const { node: read, isTable } = node.right;
  const repartitioned =
    isTable && read.type === "read" && hasIrreproducibleKeyBytes(read.source) ? read.source : undefined;
  // A repartitioned table has lost its producer's partitions, so the stream must be repartitioned too.
  const isKey = node.left.isKey && (repartitioned === undefined || left.window !== undefined);
  const leftStream = keyedAs(key, { ...node.left, isKey }, left, context.log);
  const rowOfKey = (): Row => [];
  if (right.kind === "table") {
    const rightTable = tableKeyedAs(key, right, context);
    const { table } = rightTable;
    if (repartitioned !== undefined) delayJoinUntilTableCatchesUp(context.builder, table, repartitioned.topic);
    const options = { value: storedRowType(node, context) };
    const stream =
      node.kind === "left"
        ? leftStream.stream.leftJoin(table, joiner, options)
        : leftStream.stream.join(table, joiner, options);
    return { ...leftStream, stream, rowOfKey, partitionedLike: copartition(leftStream, rightTable, context) };
  }
  const rightStream = keyedAs(key, node.right, right, context.log);
  const stream = joinStreams(node, leftStream, rightStream, joiner, context);
  return { ...leftStream, stream, rowOfKey, partitionedLike: copartition(leftStream, rightStream, context) };
}

type Partitioned = Pick<RowStreamOrTable, "partitionedLike">;

/**
 * Registers the checks that both sides have equal keys in the same partition. Topics that keep their producer's
 * partitions are compared with each other, or with the hash of a repartitioned side.
 */
function copartition(
  { partitionedLike: left }: Partitioned,
  { partitionedLike: right }: Partitioned,
  { hashedTopics, partitionSamples }: TopologyContext,
): Partitioned["partitionedLike"] {
  if (left !== undefined && right !== undefined) {
    const samplesOf = (topics: readonly string[]) => topics.flatMap((topic) => partitionSamples?.get(topic) ?? []);
    for (const sample of samplesOf(left)) for (const other of samplesOf(right)) sample.joinWith(other);
    return [...left, ...right];
  }
  for (const topic of left ?? right ?? []) hashedTopics?.set(topic, undefined);
  return undefined;
}

function joinerOf({ left, right, hasKeyColumn }: JoinNode, log: ProcessingLog): Joiner {
  const noLeft = new Array<SqlValue>(left.width).fill(null);
  const noRight = new Array<SqlValue>(right.width).fill(null);
  return (leftRow, rightRow) => {
    const row = [...(leftRow ?? noLeft), ...(rightRow ?? noRight)];
    if (!hasKeyColumn) return row;
    const ofLeft = leftRow === null ? null : evaluateOrLog(left.on, leftRow, log);
    return [...row, ofLeft ?? (rightRow === null ? null : evaluateOrLog(right.on, rightRow, log))];
  };
}

/** The key format that both sides are converted to. A side that is already partitioned by its key keeps its format. */
function sharedKey(
  { left, right }: JoinNode,
  leftFlow: RowStreamOrTable,
  rightFlow: RowStreamOrTable,
  { keyFormat }: TopologyContext,
): KeyFormatAndColumns {
  if (right.isTable) return rightFlow.key;
  if (left.isKey) return leftFlow.key;
  if (right.isKey) return rightFlow.key;
  return { format: keyFormat, columns: [{ name: "KEY", type: left.on.type }] };
}

function keyedAs(
  key: KeyFormatAndColumns,
  { on, isKey, node }: JoinSide,
  flow: RowStreamOrTable,
  log: ProcessingLog,
): RowStream {
  if (flow.kind === "table") throw new Error("the query plan repartitions a table for a join, which is not supported");
  if (isKey && isSameFormat(flow.key.format, key.format))
    // An earlier join has partitioned its result already.
    return flow.partitionedLike === undefined && node.type !== "join"
      ? { ...flow, stream: repartitionIfWindowed(flow.stream, flow.window) }
      : flow;
  if (flow.window === undefined) return rekeyStream([on], key, flow, log);
  const translate = createKeyConverter(flow.key, key, (reason) => log({ doing: `partitioning by ${on.text}`, reason }));
  // Records of a stream may have no key, although the type does not show it.
  const stream = flow.stream.rekey((_row, old) => (old && translate?.(old)) as SerializedKey, {
    key: serializedKeyType(flow.window),
  });
  return { ...flow, key, stream: repartitionIfWindowed(stream, flow.window), partitionedLike: undefined };
}

function tableKeyedAs(key: KeyFormatAndColumns, flow: RowTable, { nameOf, log }: TopologyContext): RowTable {
  const translate = createKeyConverter(flow.key, key, (reason) =>
    log({ doing: "converting a key for a join", reason }),
  );
  if (translate === undefined) return flow;
  const stream = flow.table
    .toStream()
    .rekey((_row, old) => translate(old) as SerializedKey, { key: serializedKeyType(flow.window) });
  const table = repartitionIfWindowed(stream, flow.window).toTable({ store: nameOf("rekeyed-table") });
  return { ...flow, key, table, partitionedLike: undefined };
}

function joinStreams(
  node: JoinNode,
  { stream: left }: RowStream,
  { stream: right }: RowStream,
  joiner: Joiner,
  context: TopologyContext,
): RowStream["stream"] {
  const { kind, within } = node;
  if (within === undefined) throw new Error("the query plan joins two streams without WITHIN");
  const { beforeMs, afterMs, ...grace } = within;
  const withinMs = { beforeMs, afterMs };
  const options = { value: storedRowType(node, context), store: context.nameOf("join"), ...grace, withinMs };
  switch (kind) {
    case "inner":
      return left.join(right, joiner, options);
    case "left":
      return left.leftJoin(right, joiner, options);
    case "outer":
      return left.outerJoin(right, joiner, options);
    case "right": {
      const swapped = { beforeMs: afterMs, afterMs: beforeMs };
      return right.leftJoin(left, (own, other) => joiner(other, own), { ...options, withinMs: swapped });
    }
  }
}

function joinTables(
  node: JoinNode,
  [left, right]: readonly [RowTable, RowTable],
  joiner: Joiner,
  context: TopologyContext,
): RowTable {
  const { kind, isForeign } = node;
  const options = { value: storedRowType(node, context), store: context.nameOf("joined-table") };
  const rowsOf = (table: RowTable["table"]): RowTable["rows"] => ({ view: table.view, rowOf: (_key, row) => row });
  if (isForeign) {
    copartition({ partitionedLike: undefined }, right, context);
    const writeKey = createKeyWriter(right.key);
    const on = (row: Row): SerializedKey | null => writeKey([evaluateOrLog(node.left.on, row, context.log)]);
    const table =
      kind === "left"
        ? left.table.leftJoin(right.table, joiner, { ...options, on })
        : left.table.join(right.table, joiner, { ...options, on });
    return { ...left, table, rows: rowsOf(table) };
  }
  const rightTable = tableKeyedAs(left.key, right, context);
  const other = rightTable.table;
  const table =
    kind === "right"
      ? other.leftJoin(left.table, (own, row) => joiner(row, own), options)
      : kind === "left"
        ? left.table.leftJoin(other, joiner, options)
        : kind === "outer"
          ? left.table.outerJoin(other, joiner, options)
          : left.table.join(other, joiner, options);
  return { ...left, table, rows: rowsOf(table), partitionedLike: copartition(left, rightTable, context) };
}
