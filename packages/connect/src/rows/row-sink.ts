/** Declares a sink that keeps a copy of rows. It checks their keys, truncate records, placeholders and order, and the target's marks. */

import type { TopicPartition } from "@samsa/client";
import { type Clock, sleep } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import { isDebeziumEnvelope, isPlainObject, TypesHeaderReader, typesHeaderName } from "@samsa/values";
import { reportUpgradedTransforms } from "../compat/upgraded-keys.ts";
import {
  type OpenSink,
  type SinkConnector,
  type SinkDefinition,
  type SinkPartition,
  sink,
} from "../connector/connector.ts";
import type { SinkContext } from "../connector/context.ts";
import type { ComparableSink } from "../connector/rows/comparable.ts";
import type { DefinableSink, TableDefinition } from "../connector/rows/table-definition.ts";
import type { MarkingSink } from "../connector/rows/target-mark.ts";
import type { SettingDefinitions } from "../connector/settings.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { listedTypesLossOf } from "../connector/values/types.ts";
import { noteKeys } from "../storage/notes.ts";
import type { ConsumedBytes, SinkBatch, SinkInterceptor, SinkTaskParts } from "../tasks/interceptors.ts";
import { lostValuesProblem, sinkCommitIntervalMs } from "../tasks/sink-task.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import type { ConnectRecord } from "../transforms/transform.ts";
import { AddedPartitionChecker } from "./added-partitions.ts";
import { reportLateStart } from "./late-start.ts";
import { SinkRows } from "./row-writer.ts";
import { type RowTarget, SinkKeyFormatChecker } from "./sink-keys.ts";
import { TargetLossDetector } from "./target-losses.ts";
import { createTransformCheck, isTruncateEvent } from "./truncate-records.ts";

/** After a longer gap between batches the consumer's session may have ended, although the worker's has not. */
const batchGapMsMax = 30_000;

export function rowSink<const Definitions extends SettingDefinitions>(
  target: RowTarget,
  definition: Omit<SinkDefinition<Definitions>, "open" | "write"> &
    Partial<ComparableSink<Definitions>> & {
      open(context: SinkContext<Definitions>, rows: SinkRows): OpenSink | Promise<OpenSink>;
    },
): SinkConnector<Definitions> {
  const intercept = (context: TaskContext, parts: SinkTaskParts) => new RowInterceptor(context, parts, target);
  const open = (context: SinkContext<Definitions>) =>
    definition.open(context, new SinkRows(context, target.formatSetting));
  return Object.assign(sink({ ...definition, open }), { intercept });
}

class RowInterceptor implements SinkInterceptor {
  readonly #context: TaskContext;
  readonly #parts: SinkTaskParts;
  readonly #clock: Clock;
  readonly #keys: SinkKeyFormatChecker;
  readonly #losses: TargetLossDetector | undefined;
  readonly #addedPartitions: AddedPartitionChecker;
  readonly #checkTransforms: ReturnType<typeof createTransformCheck>;
  readonly #types = new TypesHeaderReader();
  readonly #closing = new AbortController();
  readonly #target: RowTarget;
  /** What the target has got, by topic. */
  readonly #defined = new Map<string, TableDefinition>();
  /** The columns of each partition's last row. */
  readonly #layouts = new Map<string, string>();
  #batchMs: number;
  #previousBatchMs = 0;

  constructor(context: TaskContext, parts: SinkTaskParts, target: RowTarget) {
    const { targetMarks }: MarkingSink = parts.sink;
    this.#context = context;
    this.#parts = parts;
    this.#target = target;
    this.#clock = context.kafka.cluster.world.clock;
    this.#batchMs = this.#clock.monotonicMs();
    this.#keys = new SinkKeyFormatChecker(context.configuration, parts.storage.keys, context.problems.raise, target);
    this.#losses = targetMarks && new TargetLossDetector(context, targetMarks, parts.storage.own);
    this.#addedPartitions = new AddedPartitionChecker(context, parts.group, parts.storage.keys);
    this.#checkTransforms = createTransformCheck(context);
    reportUpgradedTransforms(context);
    void this.#keys.checkAtIntervals(this.#clock, this.#closing.signal);
    void this.#losses?.checkAtIntervals();
  }

  async onAssigned(partitions: readonly SinkPartition[]): Promise<void> {
    await this.#losses?.onAssigned(
      partitions,
      await fetchGroupOffsets(this.#context.kafka, this.#parts.group, partitions),
    );
    this.#addedPartitions.onAssigned(partitions);
    const { group, storage } = this.#parts;
    const isOfDatabase = (topic: string): boolean =>
      storage.keys.offsetOf(noteKeys.keyFormat(topic, topic)) !== undefined;
    await reportLateStart(this.#context, { group, isOfDatabase }, partitions);
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    this.#losses?.onRevoked(partitions);
  }

  transformed(
    given: ConnectRecord,
    changed: ConnectRecord | undefined,
    consumed: ConsumedBytes,
    isPreview: boolean,
  ): ConnectRecord | undefined {
    this.#checkTransforms(given, changed);
    if (changed === undefined || ((changed.key.value ?? null) === null && this.#skipsKeyless(given))) return undefined;
    const header = consumed.headerList.findLast(({ key }) => key === typesHeaderName)?.value;
    const loss = header ? this.#placeholderLoss(header, given.topic) : listedTypesLossOf(changed.value);
    if (loss !== undefined) this.#context.problems.raise(lostValuesProblem(given.topic, loss));
    return this.#keys.add(given, changed, consumed.key, isPreview);
  }

  /** A table that gets a key is read again, so its earlier rows are not needed. */
  #skipsKeyless({ topic, value }: ConnectRecord): boolean {
    const definition = this.#parts.storage.definitions.of(topic);
    if (definition === undefined || isTruncateEvent(value)) return false;
    if (this.#context.configuration.framework.transforms.length > 0) return false;
    const { key, formerKeys } = definition;
    if (key.length > 0) return formerKeys.some((former) => former.length === 0);
    return this.#target.needsKeys === true;
  }

  #reportMissingKey({ table, key }: TableDefinition): void {
    const { problems, configuration } = this.#context;
    const detail = `The table ${table} is left out, because it has no key. Add a primary key, or set message.key.columns in the source.`;
    if (key.length > 0) problems.end("key-missing", table);
    else if (configuration.framework.transforms.length === 0)
      problems.raise(createProblem("key-missing", table, detail));
  }

  async define(topic: string): Promise<void> {
    const { definitions } = this.#parts.storage;
    const sink: DefinableSink = this.#parts.sink;
    const known = definitions.of(topic);
    if (known !== undefined && this.#target.needsKeys) this.#reportMissingKey(known);
    if (known === undefined || known === this.#defined.get(topic) || !this.#followsDefinitions) return;
    // Another task may have applied a newer one.
    if (known.formerColumns.length + known.formerKeys.length > 0) await definitions.caughtUp();
    const definition = definitions.of(topic) ?? known;
    await sink.define?.(definition);
    this.#defined.set(topic, definition);
  }

  /** Whether each table has a target of its own, with the source's columns. */
  get #followsDefinitions(): boolean {
    const { framework, own } = this.#context.configuration;
    const isSeparate = /^$|\$\{(?:table|topic|flatTopic)\}/.test(String(own[this.#target.formatSetting]));
    return (
      "define" in this.#parts.sink && isSeparate && framework.transforms.length === 0 && own["tables.merge"] !== true
    );
  }

  /** Records can arrive before the worker has read the definition that was committed with them. */
  async #defineFor({ topic, partition }: TopicPartition, converted: SinkBatch["converted"]): Promise<void> {
    const last = converted.findLast(({ record }) => isDebeziumEnvelope(record.value.value));
    const layout = last && layoutOf(last);
    const name = `${topic}-${partition}`;
    if (layout !== undefined && layout !== this.#layouts.get(name)) {
      await this.#parts.storage.definitions.caughtUp();
      this.#layouts.set(name, layout);
    }
    await this.define(topic);
  }

  async beforeBatch({ consumed, converted }: SinkBatch): Promise<void> {
    this.#previousBatchMs = this.#batchMs;
    this.#batchMs = this.#clock.monotonicMs();
    const last = consumed.at(-1);
    if (last === undefined) return;
    await this.#losses?.beforeBatch(last);
    if (this.#followsDefinitions) await this.#defineFor(last, converted);
    const hasKeys = converted.some((each) => each.consumed.key !== null);
    await this.#addedPartitions.beforeBatch(last, hasKeys);
  }

  written(): void {
    this.#keys.written();
  }

  async afterBatch({ consumed, converted: [first], isAssigned }: SinkBatch, isComplete: boolean): Promise<void> {
    try {
      if (isComplete && first) await this.#losses?.afterBatch(first.record, isAssigned());
    } finally {
      await this.#reportLateWrite(consumed, isComplete);
    }
  }

  close(): void {
    this.#closing.abort();
    this.#losses?.close();
  }

  #placeholderLoss(header: Uint8Array, topic: string): string | undefined {
    const written = this.#types.read(header, topic)?.placeholder;
    if (written === undefined || written === this.#context.configuration.own["unavailable.value.placeholder"])
      return undefined;
    return `large values that an update leaves unchanged, because their source writes "${written}" for these. Give the sink the same unavailable.value.placeholder`;
  }

  /** A worker that freezes during a write cannot take it back. Only sinks with their own offsets refuse such a write. */
  async #reportLateWrite(batch: readonly ConsumedBytes[], isComplete: boolean): Promise<void> {
    const { kafka, confirmed, isHeld, problems } = this.#context;
    const [first, last] = [batch[0], batch.at(-1)];
    if (this.#parts.sink.offsets !== undefined || !first || !last) return;
    if (!isHeld()) await confirmed();
    // The next owner needs this time to commit what it has written.
    if (!isHeld()) await sleep(this.#clock, 2 * sinkCommitIntervalMs);
    else if (this.#clock.monotonicMs() - this.#previousBatchMs <= batchGapMsMax) return;
    const { topic, partition } = last;
    // A part of a batch can undo the rest of it, for example with a truncate record.
    const reached = isComplete ? last.offset + 1 : first.offset;
    const committed = await fetchGroupOffsets(kafka, this.#parts.group, [last]);
    if (!committed.some(({ offset }) => offset > reached)) return;
    const detail = `A worker was still writing the offsets ${first.offset} to ${last.offset} of ${topic}-${partition} when another one took over, so rows may be missing or have earlier values in the target. Stop the connector, set this partition's offset to ${first.offset}, and resume it.`;
    problems.raise(createProblem("records-reordered", topic, detail));
  }
}

/** Differs for envelopes with other columns, types or keys. */
function layoutOf({ consumed, record: { key, value } }: SinkBatch["converted"][number]): string {
  const types = consumed.headerList.findLast((header) => header.key === typesHeaderName)?.value;
  const fieldsOf = (object: unknown) => (isPlainObject(object) ? object : {});
  const { source, before, after } = fieldsOf(value.value);
  const names = [key.value, after ?? before].map((each) => Object.keys(fieldsOf(each)));
  return JSON.stringify([fieldsOf(source).columns, names, String(types)]);
}
