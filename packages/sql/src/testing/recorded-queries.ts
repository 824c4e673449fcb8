/**
 * Queries as data, with their input records. `tools/RecordQueries.java` builds the same graphs by hand, and records the
 * results of Kafka Streams; here they are SQL. Keys and values are integers, and both sides write the same bytes.
 */
import type { Random } from "@samsa/env";
import { openTestService, runStatements } from "./open-test-service.ts";

export interface KafkaStreamsReferenceCase {
  readonly query: WindowQuery | JoinQuery | { readonly groupTable: true };
  readonly input: readonly InputRecord[];
  /** Key, start and end of the window if any, value, timestamp. */
  readonly output: readonly (readonly (number | null)[])[];
}

type InputRecord = readonly [source: "a" | "b", key: number, value: number | null, timeMs: number];

interface WindowQuery {
  readonly window:
    | { readonly gapMs: number; readonly graceMs?: number }
    | { readonly sizeMs: number; readonly advanceMs: number; readonly graceMs?: number };
  /** Grouped by the key; otherwise by the value modulo three. */
  readonly isByKey: boolean;
  readonly isFinal: boolean;
}

interface JoinQuery {
  readonly join: "INNER" | "LEFT" | "RIGHT" | "FULL";
  readonly sources: "stream-stream" | "stream-table" | "table-table";
  readonly isForeign: boolean;
  readonly beforeMs?: number;
  readonly afterMs?: number;
  readonly graceMs?: number;
}

/** Runs the query as SQL, and returns its output. */
export async function runReferenceCase({
  query,
  input,
}: Omit<KafkaStreamsReferenceCase, "output">): Promise<KafkaStreamsReferenceCase["output"]> {
  const service = openTestService();
  runStatements(service, referenceCaseToSql(query));
  for (const [topic, key, value, timestamp] of input)
    service.write(topic, { key: longBytes(key), value: value === null ? null : longBytes(value), timestamp });
  const rows = service.records("out").map(({ key, value, timestamp }) => {
    return [
      ...keyOf(Buffer.from(key ?? []), query),
      value === null ? null : numberAt(Buffer.from(value), 0),
      timestamp,
    ];
  });
  await service.close();
  return rows;
}

export function referenceCaseToSql(query: KafkaStreamsReferenceCase["query"]): string {
  const [left, right] = "sources" in query ? query.sources.toUpperCase().split("-") : [];
  const leftKind = left ?? ("groupTable" in query ? "TABLE" : "STREAM");
  const create = (name: string, kind: string) =>
    `CREATE ${kind} ${name} (k BIGINT ${kind === "TABLE" ? "PRIMARY " : ""}KEY, v BIGINT) WITH (KAFKA_TOPIC='${name}', FORMAT='KAFKA');`;
  const kind = "join" in query ? leftKind : "TABLE";
  const result = `CREATE ${kind} result WITH (KAFKA_TOPIC='out', FORMAT='KAFKA') AS ${selectOf(query)};`;
  // Kafka Streams has no watermarks, and joins a row that is older than the grace period.
  const settings = "SET 'samsa.watermarks' = 'false';";
  return [settings, create("a", leftKind), right === undefined ? "" : create("b", right), result].join("\n");
}

const spanOf = (ms: number): string => `${ms} MILLISECONDS`;
const graceOf = (graceMs: number | undefined): string =>
  graceMs === undefined ? "" : `GRACE PERIOD ${spanOf(graceMs)}`;

function selectOf(query: KafkaStreamsReferenceCase["query"]): string {
  if ("join" in query) return joinOf(query);
  if ("groupTable" in query) return "SELECT v % 3 AS third, SUM(v) AS total FROM a GROUP BY v % 3 EMIT CHANGES";
  const { window, isByKey, isFinal } = query;
  const by = isByKey ? "k" : "v % 3";
  const kind =
    "gapMs" in window
      ? `SESSION (${spanOf(window.gapMs)}`
      : window.sizeMs === window.advanceMs
        ? `TUMBLING (SIZE ${spanOf(window.sizeMs)}`
        : `HOPPING (SIZE ${spanOf(window.sizeMs)}, ADVANCE BY ${spanOf(window.advanceMs)}`;
  const grace = window.graceMs === undefined ? "" : `, ${graceOf(window.graceMs)}`;
  const emit = isFinal ? "FINAL" : "CHANGES";
  return `SELECT ${by} AS g, SUM(v) AS total FROM a WINDOW ${kind}${grace}) GROUP BY ${by} EMIT ${emit}`;
}

function joinOf({ join, isForeign, beforeMs, afterMs, graceMs }: JoinQuery): string {
  const key = join === "FULL" ? "ROWKEY" : join === "RIGHT" ? "b.k" : "a.k";
  const within =
    beforeMs === undefined || afterMs === undefined
      ? ""
      : `WITHIN (${spanOf(beforeMs)}, ${spanOf(afterMs)}) ${graceOf(graceMs)}`;
  const both = "IFNULL(a.v, -1) * 1000 + IFNULL(b.v, -1) AS v";
  return `SELECT ${key}, ${both} FROM a ${join} JOIN b ${within} ON ${isForeign ? "a.v" : "a.k"} = b.k EMIT CHANGES`;
}

function longBytes(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes;
}

function numberAt(bytes: Buffer, at: number): number {
  return Number(bytes.readBigInt64BE(at));
}

/** The serialized key of a session has its end before its start; that of other windows only the start. */
function keyOf(bytes: Buffer, query: KafkaStreamsReferenceCase["query"]): number[] {
  const key = numberAt(bytes, 0);
  if (!("window" in query)) return [key];
  if ("gapMs" in query.window) return [key, numberAt(bytes, 16), numberAt(bytes, 8)];
  const startMs = numberAt(bytes, 8);
  return [key, startMs, startMs + query.window.sizeMs];
}

const firstMs = 1_000_000;
const dayMs = 86_400_000;
const recordCount = 40;

/** A random query with its input, without the output. */
export function randomReferenceCase(random: Random): Omit<KafkaStreamsReferenceCase, "output"> {
  const query = randomQuery(random);
  const isForeign = "join" in query && query.isForeign;
  const isTable = (source: "a" | "b") =>
    "groupTable" in query || ("join" in query && query.sources.split("-")[source === "a" ? 0 : 1] === "table");
  // Kafka Streams 4.3.1 loses final results of sessions when time jumps, and in the last millisecond before they close.
  const isFragile = "window" in query && "gapMs" in query.window && query.isFinal;
  let nowMs = firstMs;
  const input = Array.from({ length: recordCount }, (): InputRecord => {
    const source = "join" in query && random.integer(2) === 0 ? "b" : "a";
    // Time sometimes advances by more than the default grace period, and some records are late.
    nowMs += !isFragile && random.integer(40) === 0 ? dayMs - 30 + random.integer(60) : random.integer(8);
    const lateMs = random.integer(4) === 0 ? random.integer(50) : 0;
    const value = isTable(source) && random.integer(5) === 0 ? null : random.integer(isForeign ? 4 : 100);
    const timeMs = nowMs - lateMs;
    return [source, random.integer(4), value, isFragile ? timeMs - (timeMs % 2) : timeMs];
  });
  return { query, input };
}

function randomQuery(random: Random): KafkaStreamsReferenceCase["query"] {
  const grace = random.integer(2) === 0 ? {} : { graceMs: 2 * random.integer(10) };
  const kind = random.integer(10);
  if (kind === 0) return { groupTable: true };
  if (kind < 5) {
    const sizeMs = 1 + random.integer(20);
    const advanceMs = random.integer(2) === 0 ? sizeMs : 1 + random.integer(sizeMs);
    // With even timestamps and odd gaps, no record arrives in the last millisecond of a session.
    const gapMs = 2 * random.integer(10) + 1;
    const window = random.integer(3) === 0 ? { gapMs, ...grace } : { sizeMs, advanceMs, ...grace };
    return { window, isByKey: random.integer(2) === 0, isFinal: random.integer(2) === 0 };
  }
  const joins = ["INNER", "LEFT", "RIGHT", "FULL"] as const;
  const any = joins[random.integer(4)] ?? "FULL";
  const simple = joins[random.integer(2)] ?? "LEFT";
  if (kind < 8) {
    const spans = { beforeMs: random.integer(15), afterMs: random.integer(15) };
    return { join: any, sources: "stream-stream", isForeign: false, ...spans, ...grace };
  }
  if (kind === 8) return { join: simple, sources: "stream-table", isForeign: false };
  const isForeign = random.integer(2) === 0;
  return { join: isForeign ? simple : any, sources: "table-table", isForeign };
}
