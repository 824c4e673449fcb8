/**
 * A copy replaces the placeholder of an unchanged large value with the value of its stored row, and reports if that has
 * none. It cannot notice if one of these conditions fails, so the task reports them:
 *
 * 1. The placeholder arrives as a column of the row, and nothing is computed from it.
 * 2. All earlier changes of the row have arrived, with the same topic and key, which no other row has.
 * 3. The deletion after a superseded record arrives too.
 *
 * Built-in transforms are tried with made-up records. A custom transform can break each condition.
 */
// biome-ignore lint/style/noRestrictedImports: a pure function
import { isDeepStrictEqual } from "node:util";
import { type Kafka, KafkaError } from "@samsa/client";
import { sleep } from "@samsa/env";
import { isPlainObject, placeholderPredicate } from "@samsa/values";
import { hasSupersededHeader } from "../connector/superseded-header.ts";
import { isTopicCompacted } from "../connector/topic-records.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord, Transform } from "../transforms/index.ts";
import type { TaskContext } from "./task-context.ts";

type Configuration = Pick<TaskContext["configuration"], "own" | "transform" | "hasCustomTransform">;

const compactionCheckIntervalMs = 60_000;
const compactionCheckTimeoutMs = 5000;
const unknownTopicRetryMs = 1000;
const pendingCheckIntervalMs = 5000;
const nestedDepthMax = 8;
/** Null alone is no change for a column that is null or has its default. Most transforms accept a small number. */
const madeUpValues = [null, 97];
/** The second is 2001-07-20T13:01:01.001Z, so each field of their dates differs. */
const madeUpTimesMs = [0, 995_634_061_001];

export class UnchangedValueChecker {
  readonly #configuration: Configuration;
  readonly #report: (problem: string) => void;
  /** Undefined if the connector neither writes nor replaces placeholders. */
  readonly #isPlaceholder: ((value: unknown) => boolean) | undefined;
  readonly #reportedRisks = new Set<string>();
  readonly #topicsWithTombstones = new Set<string>();
  readonly #nextCompactionCheckMs = new Map<string, number>();
  readonly #topicsWithNewPlaceholders = new Set<string>();
  /** By topic, for keys that are no struct: the columns that have equalled the key in each record. */
  readonly #columnsEqualToKey = new Map<string, readonly string[]>();
  /** By topic after the transforms: the first two topics that its records came from. */
  readonly #originalTopics = new Map<string, readonly string[]>();
  /** After a failure no topic is checked until then, because each check could wait for its timeout. */
  #compactionRetryMs = Number.NEGATIVE_INFINITY;

  constructor(configuration: Configuration, report: (problem: string) => void) {
    this.#configuration = configuration;
    this.#report = report;
    const placeholder = configuration.own["unavailable.value.placeholder"];
    this.#isPlaceholder = typeof placeholder === "string" ? placeholderPredicate(placeholder) : undefined;
  }

  /** `changed`: the result of the transforms. */
  checkTransforms(given: ConnectRecord, changed: ConnectRecord | undefined): void {
    if (given.value.value === null) this.#topicsWithTombstones.add(given.topic);
    if (changed !== given && this.#isPlaceholder !== undefined) this.#noteColumnsEqualToKey(given);
    if (changed === undefined) return;
    if (this.#isPlaceholder !== undefined) this.#noteOriginalTopic(given.topic, changed.topic);
    const risk = this.#riskOf(given, changed);
    if (risk !== undefined) this.#reportOnce(given.topic, risk);
  }

  /** `topic`: one that a sink reads, or that a source has created. */
  async checkCompaction(kafka: Kafka, topic: string): Promise<void> {
    if (!this.#topicsWithNewPlaceholders.has(topic) || this.#reportedRisks.has(risks.compacted)) return;
    const { clock } = kafka.cluster.world;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.#compactionRetryMs || nowMs < (this.#nextCompactionCheckMs.get(topic) ?? nowMs)) return;
    try {
      if (await isTopicCompacted(kafka, topic, { timeoutMs: compactionCheckTimeoutMs }))
        this.#reportOnce(topic, risks.compacted);
      this.#topicsWithNewPlaceholders.delete(topic);
      this.#nextCompactionCheckMs.set(topic, nowMs + compactionCheckIntervalMs);
    } catch (error) {
      // A broker may not know a new topic yet.
      if (KafkaError.is(error) && error.code === "UNKNOWN_TOPIC_OR_PARTITION")
        this.#nextCompactionCheckMs.set(topic, nowMs + unknownTopicRetryMs);
      else this.#compactionRetryMs = clock.monotonicMs() + compactionCheckIntervalMs;
    }
  }

  /** Repeats the checks that have failed or were not due, because there may be no later batch. */
  async checkCompactionAtIntervals(kafka: Kafka, signal: AbortSignal): Promise<void> {
    while (this.#isPlaceholder !== undefined && !signal.aborted) {
      await sleep(kafka.cluster.world.clock, pendingCheckIntervalMs, { signal, background: true });
      for (const topic of this.#topicsWithNewPlaceholders)
        if (!signal.aborted) await this.checkCompaction(kafka, topic);
    }
  }

  /** A status keeps few problems, so only the first topic is named. */
  #reportOnce(topic: string, risk: string): void {
    if (!this.#reportedRisks.has(risk)) this.#report(warningOf(topic, risk));
    this.#reportedRisks.add(risk);
  }

  #riskOf(given: ConnectRecord, changed: ConnectRecord): string | undefined {
    const [isSuperseded, isPartial] = [hasSupersededHeader(given), this.#hasPlaceholder(rowOf(given))];
    if (!isSuperseded && !isPartial) return undefined;
    const staysPartial = this.#hasPlaceholder(rowOf(changed));
    const isOfSource = given.offset === undefined;
    if (staysPartial) this.#topicsWithNewPlaceholders.add(isOfSource ? changed.topic : given.topic);
    if (this.#configuration.hasCustomTransform) return risks.custom;
    if (isSuperseded) return this.#passesDeletion(given, changed) ? undefined : risks.kept;
    if (!staysPartial)
      return this.#hasPlaceholder({ key: changed.key.value, row: rowOf(changed) }, nestedDepthMax)
        ? risks.nested
        : undefined;
    if (!isOfSource && given.headers.some(({ key }) => key === "__debezium.oldkey")) return risks.rekeyed;
    if (this.#reportedRisks.has(risks.moved) || this.#reportedRisks.has(risks.merged)) return undefined;
    if (changed !== given && !this.#dependsOnlyOnKey(given, changed)) return risks.moved;
    return this.#keepsRowsApart(given, changed) ? undefined : risks.merged;
  }

  /** Whether the record gets the same topic and key with other values outside its key. */
  #dependsOnlyOnKey(given: ConnectRecord, changed: ConnectRecord): boolean {
    const event = eventOf(given);
    const offset = given.offset === undefined ? undefined : given.offset + 1;
    const atOtherTimes = madeUpTimesMs.map((timestampMs) => ({
      ...(event ? withValue(given, { ...event, op: "c", ts_ms: timestampMs }) : given),
      ...{ timestampMs, offset },
    }));
    const withOtherColumns = madeUpValues.map((value) => withRow(given, this.#rowWithOtherColumns(given, value)));
    return [atOtherTimes, withOtherColumns].every((records) => {
      const results = records.flatMap((each) => tryTransform(this.#configuration.transform, each) ?? []);
      return results.length === 0 ? isSameRow(given, changed) : results.every((each) => isSameRow(each, changed));
    });
  }

  /** Whether a record of another topic, or with a similar key, still has another topic or key after the transforms. */
  #keepsRowsApart(given: ConnectRecord, changed: ConnectRecord): boolean {
    const topics = this.#originalTopics.get(changed.topic)?.filter((topic) => topic !== given.topic) ?? [];
    const others = topics.map((topic) => ({ ...given, topic }));
    // A number can be the first or the last of those that are rounded alike.
    if (changed.key.value !== given.key.value)
      for (const step of [-1, 1]) others.push(...this.#recordsWithSimilarKeys(given, step));
    return others.every((each) => {
      const result = tryTransform(this.#configuration.transform, each);
      return result === undefined ? isDeepStrictEqual(given.key.value, changed.key.value) : !isSameRow(result, changed);
    });
  }

  /** Returns one for each column of the key. */
  #recordsWithSimilarKeys(record: ConnectRecord, step: number): ConnectRecord[] {
    const [row, key] = [rowOf(record) as Record<string, unknown>, record.key.value];
    const withKey = (value: unknown, names: readonly string[]): ConnectRecord => {
      const columns = names.filter((name) => name in row).map((name) => [name, similarValue(row[name], step)]);
      return { ...withRow(record, { ...row, ...Object.fromEntries(columns) }), key: { ...record.key, value } };
    };
    if (!isPlainObject(key)) return [withKey(similarValue(key, step), this.#columnsEqualToKey.get(record.topic) ?? [])];
    return Object.keys(key).map((name) => withKey({ ...key, [name]: similarValue(key[name], step) }, [name]));
  }

  #noteOriginalTopic(original: string, routed: string): void {
    const topics = this.#originalTopics.get(routed) ?? [];
    if (topics.length < 2 && topics[0] !== original) this.#originalTopics.set(routed, [...topics, original]);
  }

  #noteColumnsEqualToKey(record: ConnectRecord): void {
    const key = record.key.value;
    const row = key === null || isPlainObject(key) ? undefined : rowOf(record);
    if (!isPlainObject(row)) return;
    const names = this.#columnsEqualToKey.get(record.topic) ?? Object.keys(row);
    this.#columnsEqualToKey.set(
      record.topic,
      names.filter((name) => equalsKey(row[name], key)),
    );
  }

  /** The row with `other` in each column outside its key. */
  #rowWithOtherColumns(record: ConnectRecord, other: unknown): Record<string, unknown> {
    const [row, key] = [rowOf(record), record.key.value];
    const keyNames = isPlainObject(key) ? Object.keys(key) : (this.#columnsEqualToKey.get(record.topic) ?? []);
    const columns = isPlainObject(row) ? Object.entries(row) : [];
    return Object.fromEntries(columns.map(([name, value]) => [name, keyNames.includes(name) ? value : other]));
  }

  #passesDeletion(given: ConnectRecord, changed: ConnectRecord): boolean {
    const { transform } = this.#configuration;
    const event = eventOf(given);
    // It has another time, and can be part of a key change.
    const later = { ...given, timestampMs: 0, headers: [{ key: "__debezium.newkey", ...given.key }] };
    const before = this.#rowWithOtherColumns(given, null);
    const deletions = event ? [withValue(later, { ...event, op: "d", before, after: null })] : [];
    if (!event || this.#topicsWithTombstones.has(given.topic)) deletions.push({ ...later, value: { value: null } });
    const results = deletions.map((each) => tryTransform(transform, each));
    // The transform unwrap remembers whether the last record was a deletion.
    tryTransform(transform, given);
    return results.some((each) => each !== undefined && rowOf(each) === null && isSameRow(each, changed));
  }

  #hasPlaceholder(row: unknown, depth = 1): boolean {
    const isPlaceholder = this.#isPlaceholder;
    if (isPlaceholder === undefined || depth === 0 || !isPlainObject(row)) return false;
    return Object.values(row).some((value) => isPlaceholder(value) || this.#hasPlaceholder(value, depth - 1));
  }
}

const risks = {
  custom: "a custom transform gets them. Copies are wrong if it reads these values, or drops some changes of a row",
  kept: "their rows were gone when the source queried them. The transforms may not pass the deletions on, so copies can keep these rows without the values",
  nested: "after the transforms their placeholder is not a column. Copies store it instead of the value",
  moved:
    "a transform may take the key or the topic from a time or a column outside the key. If that changes, copies can get outdated values",
  merged: "the transforms may give two rows the same key and topic. Copies can then take the values of the other row",
  rekeyed: "it has changed the primary key. Copies lack these values, or have those of an earlier row with the new key",
  compacted:
    "compaction removes the earlier records with these values. A copy that is behind can keep outdated values, and a new one lacks them",
} as const;

const warningOf = (topic: string, risk: string): string =>
  `Some records, such as in ${topic}, omit large values that an update has left unchanged, and ${risk}. With REPLICA IDENTITY FULL, PostgreSQL always sends them.`;

const eventOf = ({ value }: ConnectRecord): Record<string, unknown> | undefined =>
  isChangeEvent(value) ? (value.value as Record<string, unknown>) : undefined;

/** Null for a deletion. */
function rowOf(record: ConnectRecord): unknown {
  const event = eventOf(record);
  return event === undefined ? record.value.value : event.after;
}

/** A converter may have written the key as text. */
const equalsKey = (value: unknown, key: unknown): boolean =>
  typeof value === "object" || typeof key === "object" ? isDeepStrictEqual(value, key) : String(value) === String(key);

const withValue = (record: ConnectRecord, value: unknown): ConnectRecord => ({
  ...record,
  value: { ...record.value, value },
});

function withRow(record: ConnectRecord, after: unknown): ConnectRecord {
  const event = eventOf(record);
  return withValue(record, event ? { ...event, after } : after);
}

/** Returns another value that rounding or parsing would make equal. */
function similarValue(value: unknown, step: number): unknown {
  if (typeof value === "number") return value + step;
  if (typeof value === "bigint") return value ^ 1n;
  if (typeof value === "boolean") return !value;
  // A date has only one text, so parsing keeps two dates apart.
  if (typeof value === "string" && /^\d{4}-\d\d-\d\dZ?$/.test(value))
    return value.replace(/\d\d(?=Z?$)/, (day) => String(Number(day) - 1 || 2).padStart(2, "0"));
  if (typeof value === "string") return `0${value}`;
  if (Buffer.isBuffer(value)) return Buffer.concat([value.subarray(0, -1), Buffer.of((value.at(-1) ?? 0) ^ 1)]);
  // A Protobuf wrapper.
  if (isPlainObject(value) && Object.keys(value).join() === "value") return { value: similarValue(value.value, step) };
  return value === null ? 1 : null;
}

const isSameRow = (one: ConnectRecord, other: ConnectRecord): boolean =>
  one.topic === other.topic && isDeepStrictEqual(one.key.value, other.key.value);

function tryTransform(transform: Transform, record: ConnectRecord): ConnectRecord | undefined {
  try {
    return transform(record);
  } catch {
    return undefined;
  }
}
