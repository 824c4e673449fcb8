/**
 * A topology as data, with a fixed list of functions: Kafka Streams and this package both build it, so that their
 * results can be compared.
 */
import { bytes, nullable, text } from "@samsa/client";
import type { Aggregations } from "../dsl/aggregations/aggregations.ts";
import type { Cogrouped } from "../dsl/aggregations/cogrouped.ts";
import type { GroupedTable } from "../dsl/aggregations/grouped-table.ts";
import type { SessionAggregations } from "../dsl/aggregations/session-aggregations.ts";
import { Builder, type BuilderOptions } from "../dsl/builder.ts";
import type { GlobalTable } from "../dsl/global-table.ts";
import type { Stream } from "../dsl/stream.ts";
import type { SuppressOptions } from "../dsl/suppress.ts";
import type { Table } from "../dsl/table.ts";
import { coPartitionGroups } from "../graph/co-partitioning.ts";
import { listInternalTopics, resolveTopicName } from "../graph/internal-topics.ts";
import { splitIntoSubTopologies, subTopologyHasTasks } from "../graph/sub-topologies.ts";
import type { Topology } from "../graph/topology.ts";
import type { SessionWindows } from "../operators/session-aggregate.ts";
import type { SlidingWindows } from "../operators/sliding-aggregate.ts";
import type { TimeWindows } from "../operators/window-aggregate.ts";
import type { Windowed } from "../stores/window-store.ts";
import { type TestRecord, test } from "./test-driver.ts";

type Text = string | null;
type Texts = Stream<Text, Text>;
type Rows = Table<Text, Text>;
type Lookup = GlobalTable<Text, Text>;

export type TestPredicateName = "hasValue" | "hasA" | "short" | "keyA";
export type TestMapperName = "same" | "twice" | "first" | "key" | "dropA" | "both";

export interface RecordedAggregationCall {
  readonly op: "count" | "reduce" | "aggregate";
  readonly store?: string;
}

/** Two streams that are aggregated into one total. */
interface Cogroup {
  readonly from: number;
  readonly other: number;
  readonly group?: string;
  readonly name?: string;
  readonly store?: string;
}

/** The results of the functions that make windows. */
export type WindowDefinition = TimeWindows | SlidingWindows | SessionWindows;

/** `from`, `other` and `table` are indexes into the streams and tables that earlier calls returned. */
export type RecordedDslCall =
  | {
      readonly op: "stream" | "table" | "globalTable";
      readonly topic: string;
      readonly name?: string;
      readonly store?: string;
    }
  | { readonly op: "filter" | "split"; readonly from: number; readonly fn: TestPredicateName; readonly name?: string }
  | {
      readonly op: "mapValues" | "flatMapValues" | "map" | "flatMap" | "rekey";
      readonly from: number;
      readonly fn: TestMapperName;
      readonly name?: string;
    }
  | { readonly op: "peek" | "toStream" | "forEach" | "print" | "toByLength"; readonly from: number }
  | { readonly op: "merge"; readonly from: number; readonly other: number }
  | { readonly op: "join" | "leftJoin"; readonly from: number; readonly table: number; readonly name?: string }
  | {
      readonly op: "streamJoin" | "streamLeftJoin" | "streamOuterJoin";
      readonly from: number;
      readonly other: number;
      readonly withinMs: { readonly beforeMs: number; readonly afterMs: number };
      readonly graceMs?: number;
      readonly name?: string;
      readonly store?: string;
    }
  | {
      readonly op: "window";
      readonly from: number;
      readonly windows: WindowDefinition;
      readonly how: RecordedAggregationCall;
      readonly emit?: "close";
      readonly retentionMs?: number;
      readonly suppress?: SuppressOptions<Windowed<Text>>;
    }
  | ({ readonly op: "cogroup" } & Cogroup)
  | ({ readonly op: "cogroupWindow"; readonly windows: WindowDefinition } & Cogroup)
  | { readonly op: "suppress"; readonly from: number; readonly how: SuppressOptions<Text> }
  | { readonly op: "repartition"; readonly from: number; readonly name?: string; readonly partitions?: number }
  | { readonly op: "toTable"; readonly from: number; readonly name?: string; readonly store?: string }
  | { readonly op: "to"; readonly from: number; readonly topic: string }
  | {
      readonly op: "tableJoin" | "tableLeftJoin" | "tableOuterJoin";
      readonly from: number;
      readonly other: number;
      readonly name?: string;
      readonly store?: string;
    }
  | {
      readonly op: "foreignJoin" | "foreignLeftJoin";
      readonly from: number;
      readonly other: number;
      readonly fn: TestMapperName;
      readonly name?: string;
      readonly store?: string;
    }
  | {
      readonly op: "lookUp" | "leftLookUp";
      readonly from: number;
      readonly global: number;
      readonly fn: TestMapperName;
      readonly name?: string;
    }
  | { readonly op: "tableFilter"; readonly from: number; readonly fn: TestPredicateName; readonly store?: string }
  | { readonly op: "tableMapValues"; readonly from: number; readonly fn: TestMapperName; readonly store?: string }
  | {
      readonly op: "regroup";
      readonly from: number;
      readonly fn: TestMapperName;
      readonly name?: string;
      readonly how: readonly RecordedAggregationCall[];
    }
  | {
      readonly op: "group";
      readonly from: number;
      readonly fn?: TestMapperName;
      readonly name?: string;
      readonly how: readonly RecordedAggregationCall[];
    };

const tests: Record<TestPredicateName, (value: Text, key: Text) => boolean> = {
  hasValue: (value) => value !== null,
  hasA: (value) => value?.includes("a") ?? false,
  short: (value) => value === null || value.length < 4,
  keyA: (_value, key) => key === "a",
};

const maps: Record<TestMapperName, (value: Text, key: Text) => Text> = {
  same: (value) => value,
  twice: (value) => (value === null ? null : value + value),
  first: (value) => value?.slice(0, 1) ?? null,
  key: (_value, key) => key,
  dropA: (value) => (value?.includes("a") ? null : value),
  both: (value, key) => `${key}${value}`,
};

const joined = (value: Text, row: Text): Text => `${value}+${row}`;

/** The name of a window as Java prints it. */
export function formatWindowLikeJava(_value: unknown, { key, startMs, endMs }: Windowed<unknown>): string {
  const end = endMs === Number.MAX_SAFE_INTEGER ? "9223372036854775807" : endMs;
  return `[${key}@${startMs}/${end}]`;
}

const byLength = ({ value }: { readonly value: Text }): string =>
  value !== null && value.length > 3 ? "long" : "short";

const types = { key: nullable(text), value: nullable(text) };

type InputRow = readonly [topic: string, key: Text, value: Text, timestamp: number, header?: string];

/** The results of a topology, from Kafka Streams or this package. */
export interface RecordedTopologyOutputs {
  readonly description: string;
  /** The records of each topic. Keys and values are in hex, headers have their name and value. */
  readonly topics: Record<string, [key: Text, value: Text, timestamp: number | null, ...headers: string[]][]>;
  /** The internal topics with their settings. */
  readonly internalTopics?: readonly string[];
  readonly coPartitionGroups?: readonly (readonly string[])[];
}

export interface RecordedTopology extends RecordedTopologyOutputs {
  readonly graph: readonly RecordedDslCall[];
  readonly input: readonly InputRow[];
  readonly optimize?: BuilderOptions["optimize"];
}

/** With `restarts`, the application restarts after each record. */
export function runRecordedTopology(
  input: readonly InputRow[],
  build: (builder: Builder) => void,
  optimize: BuilderOptions["optimize"] = [],
  { restarts = false }: { readonly restarts?: boolean } = {},
): RecordedTopologyOutputs {
  // These are the rules of Kafka Streams.
  const builder = new Builder({ optimize, watermarks: false });
  builder.topologyBuilder.emitsUnmatchedAtOnce = true;
  build(builder);
  let driver = test(builder);
  const written = new Map<string, TestRecord<Uint8Array, Uint8Array>[]>();
  const takeWritten = (): void => {
    for (const topic of driver.topics) {
      const records = driver.read(topic, { key: bytes, value: bytes });
      written.set(topic, [...(written.get(topic) ?? []), ...records]);
    }
  };
  for (const [topic, key, value, timestamp, header] of input) {
    const headers = header === undefined ? [] : [{ key: "h", value: header }];
    driver.topic(topic, types).send({ key, value, timestamp, headers });
    if (!restarts) continue;
    takeWritten();
    driver = test(builder, { continues: driver });
  }
  takeWritten();
  const hex = (part: Uint8Array | string | null): Text => (part === null ? null : Buffer.from(part).toString("hex"));
  const topics: RecordedTopologyOutputs["topics"] = {};
  for (const [topic, records] of [...written].sort()) {
    // The buffered changes of `suppress` have no defined order between keys.
    if (/-(SUPPRESS-STATE-STORE-\d+|name\d+x-store)-changelog$/.test(topic))
      records.sort((one, other) => Buffer.compare(one.key as Buffer, other.key as Buffer));
    topics[topic] = records.map(({ key, value, timestamp, headers }) => [
      hex(key),
      hex(value),
      timestamp,
      ...headers.map((header) => `${header.key}=${hex(header.value)}`),
    ]);
  }
  const { topology } = builder;
  return {
    description: builder.describe(),
    topics,
    internalTopics: internalTopics(topology),
    coPartitionGroups: coPartitionGroups(topology, topology.steps, "app").map((group) =>
      group.map((topic) => resolveTopicName(topology, "app", topic)),
    ),
  };
}

function internalTopics(topology: Topology): string[] {
  const parts = splitIntoSubTopologies(topology.steps).filter(subTopologyHasTasks);
  return parts.flatMap((steps, part) => {
    const { repartition, changelogs } = listInternalTopics(topology, "app", steps);
    return [...repartition, ...changelogs]
      .map(({ name, partitions = "", settings }) => {
        const lines = Object.entries(settings).map(([setting, value]) => `${setting}=${value}`);
        return `${part} ${name} ${partitions}{${lines.join(", ")}}`;
      })
      .sort();
  });
}

export function buildRecordedTopology(builder: Builder, calls: readonly RecordedDslCall[]): void {
  const results: (Texts | Rows | Lookup | undefined)[] = [];
  for (const call of calls) results.push(...resultsOf(builder, call, results));
}

/** The fields of a recorded call that are arguments of their own, or say which method is called. */
const argumentNames = [
  "op",
  "topic",
  "from",
  "other",
  "table",
  "global",
  "fn",
  "windows",
  "how",
  "suppress",
  "group",
] as const;

function optionsOf<Call extends RecordedDslCall>(call: Call): Omit<Call, (typeof argumentNames)[number]> {
  const options = { ...call };
  for (const name of argumentNames) Reflect.deleteProperty(options, name);
  return options;
}

function resultsOf(
  builder: Builder,
  call: RecordedDslCall,
  results: readonly (Texts | Rows | Lookup | undefined)[],
): (Texts | Rows | Lookup | undefined)[] {
  if (!("from" in call)) return [builder[call.op](call.topic, { ...types, ...optionsOf(call) })];
  const stream = results[call.from] as Texts;
  const table = results[call.from] as Rows;
  switch (call.op) {
    case "filter":
      return [stream.filter(tests[call.fn], optionsOf(call))];
    case "mapValues":
      return [stream.mapValues(maps[call.fn], { ...types, ...optionsOf(call) })];
    case "flatMapValues":
      return [stream.flatMapValues((value, key) => (value === null ? [] : [value, maps[call.fn](value, key)]), types)];
    case "map":
      return [stream.map((value, key) => [maps[call.fn](value, key), key], types)];
    case "flatMap":
      return [
        stream.flatMap(
          (value, key) => [
            [key, value],
            [maps[call.fn](value, key), value],
          ],
          types,
        ),
      ];
    case "rekey":
      return [stream.rekey(maps[call.fn], { ...types, ...optionsOf(call) })];
    case "peek":
      return [stream.peek(() => {})];
    case "merge":
      return [stream.merge(results[call.other] as Texts)];
    case "join":
      return [stream.join(results[call.table] as Rows, joined, { ...types, ...optionsOf(call) })];
    case "leftJoin":
      return [stream.leftJoin<Text, Text>(results[call.table] as Rows, joined, { ...types, ...optionsOf(call) })];
    case "streamJoin":
      return [stream.join(results[call.other] as Texts, joined, { ...types, ...optionsOf(call) })];
    case "streamLeftJoin":
      return [stream.leftJoin<Text, Text>(results[call.other] as Texts, joined, { ...types, ...optionsOf(call) })];
    case "streamOuterJoin":
      return [stream.outerJoin<Text, Text>(results[call.other] as Texts, joined, { ...types, ...optionsOf(call) })];
    case "split": {
      const { one, two, rest } = stream.split({ one: tests[call.fn], two: tests.short }, optionsOf(call));
      return [one, two, rest];
    }
    case "forEach":
      stream.forEach(() => {});
      return [undefined];
    case "print":
      stream.print();
      return [undefined];
    case "toByLength":
      stream.to(byLength, types);
      return [undefined];
    case "repartition":
      return [stream.repartition({ ...types, ...optionsOf(call) })];
    case "toTable":
      return [stream.toTable({ ...types, ...optionsOf(call) })];
    case "to":
      stream.to(call.topic, types);
      return [undefined];
    case "tableFilter":
      return [table.filter(tests[call.fn], optionsOf(call))];
    case "tableMapValues":
      return [table.mapValues(maps[call.fn], { ...types, ...optionsOf(call) })];
    case "tableJoin":
      return [table.join(results[call.other] as Rows, joined, { ...types, ...optionsOf(call) })];
    case "tableLeftJoin":
      return [table.leftJoin<Text, Text>(results[call.other] as Rows, joined, { ...types, ...optionsOf(call) })];
    case "tableOuterJoin":
      return [table.outerJoin<Text, Text>(results[call.other] as Rows, joined, { ...types, ...optionsOf(call) })];
    case "lookUp":
      return [stream.join(results[call.global] as Lookup, joined, { ...types, ...optionsOf(call), on: maps[call.fn] })];
    case "leftLookUp":
      return [
        stream.leftJoin<Text, Text, Text>(results[call.global] as Lookup, joined, {
          ...types,
          ...optionsOf(call),
          on: maps[call.fn],
        }),
      ];
    case "foreignJoin":
      return [table.join(results[call.other] as Rows, joined, { ...types, ...optionsOf(call), on: maps[call.fn] })];
    case "foreignLeftJoin":
      return [
        table.leftJoin<Text, Text, Text>(results[call.other] as Rows, joined, {
          ...types,
          ...optionsOf(call),
          on: maps[call.fn],
        }),
      ];
    case "regroup": {
      const named = call.name === undefined ? types : { ...types, name: call.name };
      const grouped = table.groupBy((value, key) => [maps[call.fn](value, key), value], named);
      return call.how.map((total) => regroupedTotalOf(grouped, total));
    }
    case "suppress":
      return [table.suppress(call.how)];
    case "toStream":
      return [table.toStream()];
    case "window": {
      const grouped = stream.groupByKey(types);
      const { windows, how, suppress } = call;
      const totals =
        "gapMs" in windows
          ? sessionTotalOf(grouped.window(windows, optionsOf(call)), how)
          : totalOf(grouped.window(windows, optionsOf(call)), how);
      const suppressed = suppress === undefined ? totals : totals.suppress(suppress);
      return [suppressed.toStream().rekey<Text>(formatWindowLikeJava, types)];
    }
    case "cogroup":
      return [
        cogroupOf(stream, results[call.other] as Texts, call).aggregate(initial, { ...types, ...optionsOf(call) }),
      ];
    case "cogroupWindow": {
      const { windows } = call;
      const cogrouped = cogroupOf(stream, results[call.other] as Texts, call);
      const options = { ...types, ...optionsOf(call) };
      const totals =
        "gapMs" in windows
          ? cogrouped.window(windows).aggregate(initial, merge, options)
          : cogrouped.window(windows).aggregate(initial, options);
      return [totals.toStream().rekey<Text>(formatWindowLikeJava, types)];
    }
    case "group": {
      const named = call.name === undefined ? types : { ...types, name: call.name };
      const grouped = call.fn === undefined ? stream.groupByKey(named) : stream.groupBy(maps[call.fn], named);
      return call.how.map((total) => totalOf(grouped, total));
    }
  }
}

const initial = (): Text => "";
const add = (sum: Text, value: Text): Text => (sum !== null && sum.length > 5 ? null : `${sum}${value}`);
const subtract = (sum: Text, value: Text): Text => (sum !== null && sum.length > 9 ? null : `${sum}-${value}`);
const merge = (one: Text, other: Text): Text => `${one}&${other}`;

function totalOf<RowKey>(
  totals: Aggregations<Text, Text, RowKey>,
  { op, ...options }: RecordedAggregationCall,
): Table<RowKey, Text> {
  switch (op) {
    case "count":
      return totals.count(options).mapValues((count): Text => String(count), { value: types.value });
    case "reduce":
      return totals.reduce((one, other) => `${one}${other}`, options);
    case "aggregate":
      return totals.aggregate(initial, add, { ...types, ...options });
  }
}

/** `group` names the second group. */
function cogroupOf(one: Texts, other: Texts, { group }: Cogroup): Cogrouped<Text, Text> {
  const others = other.groupByKey(group === undefined ? types : { ...types, name: group });
  return one
    .groupByKey(types)
    .cogroup(add)
    .cogroup(others, (sum, value) => add(sum, `/${value}`));
}

function sessionTotalOf(
  totals: SessionAggregations<Text, Text>,
  { op, ...options }: RecordedAggregationCall,
): Table<Windowed<Text>, Text> {
  switch (op) {
    case "count":
      return totals.count(options).mapValues((count): Text => String(count), { value: types.value });
    case "reduce":
      return totals.reduce((one, other) => `${one}${other}`, options);
    case "aggregate":
      return totals.aggregate(initial, add, merge, { ...types, ...options });
  }
}

function regroupedTotalOf(grouped: GroupedTable<Text, Text>, { op, ...options }: RecordedAggregationCall): Rows {
  switch (op) {
    case "count":
      return grouped.count(options).mapValues((count): Text => String(count), types);
    case "reduce":
      return grouped.reduce((one, other) => `${one}${other}`, subtract, options);
    case "aggregate":
      return grouped.aggregate(initial, add, subtract, { ...types, ...options });
  }
}

type RecordsByTopic = RecordedTopologyOutputs["topics"];

/**
 * An inner foreign-key join requests a response to a new row even without a match: its instruction is 2, where Kafka
 * Streams has 3. Such a response has only its version and the hash of the row. Returns our records without these two
 * differences from theirs.
 */
export function withoutOptionalResponses(ours: RecordsByTopic, theirs: RecordsByTopic): RecordsByTopic {
  const result: RecordsByTopic = {};
  for (const [topic, records] of Object.entries(ours)) {
    const kept: typeof records = [];
    for (const record of records) {
      const [key, value, ...rest] = record;
      const expected = theirs[topic]?.[kept.length];
      const isEmptyResponse = /subscription-response/i.test(topic) && /^00.{32}$/.test(`${value}`);
      if (isEmptyResponse && JSON.stringify(record) !== JSON.stringify(expected)) continue;
      const withInstruction3 = value?.replace(/^0102/, "0103");
      const isOptional = /subscription-(?!response)/i.test(topic) && withInstruction3 === expected?.[1];
      kept.push(isOptional ? [key, withInstruction3 ?? null, ...rest] : record);
    }
    if (kept.length > 0 || topic in theirs) result[topic] = kept;
  }
  return result;
}
