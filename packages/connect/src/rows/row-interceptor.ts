/** Calls the checks of a row sink at the steps of its task. */
import type { TopicPartition } from "@samsa/client";
import { reportUpgradedTransforms } from "../compat/upgraded-keys.ts";
import type { SinkPartition } from "../connector/connector.ts";
import type { MarkingSink } from "../connector/rows/target-mark.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { noteKeys } from "../storage/notes.ts";
import type { ConsumedBytes, SinkBatch, SinkInterceptor, SinkTaskParts } from "../tasks/interceptors.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import type { ConnectRecord } from "../transforms/transform.ts";
import { AddedPartitionChecker } from "./added-partitions.ts";
import { FollowedDefinitions } from "./followed-definitions.ts";
import { reportLateStart } from "./late-start.ts";
import { LateWrites } from "./late-writes.ts";
import { createLostValueCheck } from "./lost-values.ts";
import { type RowTarget, SinkKeyFormatChecker } from "./sink-keys.ts";
import { TargetLossDetector } from "./target-losses.ts";
import { createTransformCheck } from "./truncate-records.ts";

export class RowInterceptor implements SinkInterceptor {
  readonly #context: TaskContext;
  readonly #parts: SinkTaskParts;
  readonly #keys: SinkKeyFormatChecker;
  readonly #definitions: FollowedDefinitions;
  readonly #losses: TargetLossDetector | undefined;
  readonly #lateWrites: LateWrites | undefined;
  readonly #addedPartitions: AddedPartitionChecker;
  readonly #checkTransforms: ReturnType<typeof createTransformCheck>;
  readonly #checkValues: ReturnType<typeof createLostValueCheck>;
  readonly #closing = new AbortController();

  constructor(context: TaskContext, parts: SinkTaskParts, target: RowTarget) {
    const { targetMarks, offsets }: MarkingSink = parts.sink;
    this.#context = context;
    this.#parts = parts;
    this.#keys = new SinkKeyFormatChecker(context.configuration, parts.storage.keys, context.problems.raise, target);
    this.#definitions = new FollowedDefinitions(context, parts, target);
    this.#losses = targetMarks && new TargetLossDetector(context, targetMarks, parts.storage.own);
    this.#lateWrites = offsets === undefined ? new LateWrites(context, parts.group, parts.storage.own) : undefined;
    this.#addedPartitions = new AddedPartitionChecker(context, parts.group, parts.storage.keys);
    this.#checkTransforms = createTransformCheck(context);
    this.#checkValues = createLostValueCheck(context);
    reportUpgradedTransforms(context);
    void this.#keys.checkAtIntervals(context.kafka.cluster.world.clock, this.#closing.signal);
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
    if (changed === undefined || ((changed.key.value ?? null) === null && this.#definitions.skipsKeyless(given)))
      return undefined;
    this.#checkValues(given.topic, changed, consumed);
    return this.#keys.add(given, changed, consumed.key, isPreview);
  }

  define(topic: string): Promise<void> {
    return this.#definitions.define(topic);
  }

  async repairLateWrite(partition: TopicPartition, rewind: (offset: number) => Promise<void>): Promise<void> {
    await this.#lateWrites?.repair(partition, rewind);
  }

  async beforeBatch({ consumed, converted }: SinkBatch): Promise<void> {
    this.#lateWrites?.beforeBatch();
    const last = consumed.at(-1);
    if (last === undefined) return;
    await this.#losses?.beforeBatch(last);
    await this.#definitions.beforeBatch(last, converted);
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
      await this.#lateWrites?.afterBatch(consumed, isComplete, isAssigned);
    }
  }

  close(): void {
    this.#closing.abort();
    this.#losses?.close();
  }
}
