/**
 * Writes the steps of views whole. A step spans all partitions, and a task may have only some. So a batch of its consumer
 * is only the occasion: the task locks the view in the target, and reads all partitions from the target's offsets.
 *
 * Invariant: a batch is finished only when the target has committed a step that includes it.
 */

import { type Consumer, KafkaError } from "@samsa/client";
import { Deadline, readStep, ViewSteps } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { RecordRefused } from "../connector/index.ts";
import type { StepSink } from "../connector/rows/step-sink.ts";
import type { DefinitionReader } from "../connector/rows/table-definition.ts";
import { filterOfDeletedTopics } from "../connector/topics/deleted-topics.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import type { ConsumedBytes } from "./interceptors.ts";
import type { TaskContext } from "./task-context.ts";

interface SinkStepsOptions {
  readonly consumer: Consumer<Buffer | null, Buffer | null>;
  readonly sink: StepSink;
  readonly group: string;
  readonly definitions: DefinitionReader;
  readonly bytesMax: number;
  readonly signal: AbortSignal;
  /** Rejects if the task is stopped. */
  readonly write: (records: readonly ConsumedBytes[]) => Promise<void>;
}

interface FollowedView {
  readonly steps: ViewSteps;
  /** The target has the records before these offsets. */
  written: ReadonlyMap<number, number>;
  /** The records before these offsets are written batch by batch. */
  splitBefore: readonly number[] | "all";
}

/** After this time the task turns to its other topics. */
const waitMsMax = 200;

export class SinkSteps {
  readonly #context: TaskContext;
  readonly #options: SinkStepsOptions;
  readonly #views = new Map<string, FollowedView>();

  constructor(context: TaskContext, options: SinkStepsOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Returns false if the batch belongs to no step, so that the caller must write it. */
  async take(batch: readonly ConsumedBytes[]): Promise<boolean> {
    const [first, last] = [batch[0], batch.at(-1)];
    const view = first && this.#viewOf(first);
    if (first === undefined || last === undefined || view === undefined) return false;
    const { partition } = first;
    const writtenBefore = (): number => Math.max(first.offset, view.written.get(partition) ?? 0);
    while (writtenBefore() <= last.offset) {
      const { signal } = this.#options;
      const { clock } = this.#context.kafka.cluster.world;
      const next = batch.find(({ offset }) => offset >= writtenBefore()) ?? last;
      const finding = view.steps.covering(Object.assign([], { [partition]: next.offset + 1 }), signal);
      const ends = await new Deadline(clock, waitMsMax).within(finding, "no step").catch(() => "pending" as const);
      if (ends === undefined) return view.steps.mayExist && this.#isOfDroppedView(first);
      if (ends === "pending") return this.#postpone(next, finding);
      try {
        if (!(await this.#write(view, next, ends))) return this.#postpone(next, sleep(clock, waitMsMax, { signal }));
      } catch (error) {
        // Only single batches find the record that violates a deferred constraint, or report deleted records.
        if (!RecordRefused.is(error) && !(KafkaError.is(error) && error.code === "OFFSET_OUT_OF_RANGE")) throw error;
        this.#context.logger.warn(`A step of ${first.topic} is written in parts: ${error.message}`);
        view.splitBefore = ends;
        return false;
      }
    }
    if (writtenBefore() > last.offset + 1) this.#seek(first, writtenBefore());
    return true;
  }

  /** The stored offsets may now stand for other records, which only the write of a batch checks. */
  onReplaced(topic: string): void {
    const view = this.#views.get(topic);
    if (view !== undefined) view.splitBefore = "all";
  }

  /** Another task may have written the successor's rows, which a late batch must not overwrite. */
  async #isOfDroppedView({ topic, topicId = "" }: ConsumedBytes): Promise<boolean> {
    return (await filterOfDeletedTopics(this.#context.kafka, this.#options.group, [{ topic, topicId }])).length > 0;
  }

  #viewOf(record: ConsumedBytes): FollowedView | undefined {
    const { consumer, sink, definitions } = this.#options;
    const { kafka, configuration } = this.#context;
    const { topic, topicId = "", partition, offset } = record;
    if (sink.writeStep === undefined || definitions.of(topic) !== undefined || !consumer.hasTransactions(record))
      return undefined;
    if (configuration.framework["consumer.override.isolation.level"].toLowerCase() !== "read_committed")
      return undefined;
    let view = this.#views.get(topic);
    if (view?.steps.topicId !== topicId) {
      view = { steps: new ViewSteps(kafka, topic, topicId), written: new Map(), splitBefore: [] };
      this.#views.set(topic, view);
    }
    const isSplit = view.splitBefore === "all" || offset < (view.splitBefore[partition] ?? 0);
    return view.steps.mayExist && !isSplit ? view : undefined;
  }

  /** Returns false if another task has the view. */
  async #write(view: FollowedView, next: ConsumedBytes, ends: readonly number[]): Promise<boolean> {
    const { kafka, configuration, progress } = this.#context;
    const { sink, write, signal, bytesMax } = this.#options;
    const recordsMax = configuration.framework["consumer.override.max.poll.records"];
    const { steps } = view;
    const written = new Map<number, number>();
    const isWritten = await sink.writeStep?.(steps, async (stored) => {
      const starts = await this.#startsOf(
        ends,
        new Map([...view.written, [next.partition, next.offset], ...stored]),
        next.topic,
      );
      const moved = new Map<number, number>();
      for await (const records of readStep(starts, ends, {
        cluster: kafka.cluster,
        steps,
        signal,
        recordsMax,
        bytesMax,
      })) {
        await write(records);
        for (const { partition, offset } of records.slice(-1)) moved.set(partition, offset + 1);
      }
      for (const partition of starts.keys())
        written.set(partition, Math.max(ends[partition] ?? 0, moved.get(partition) ?? stored.get(partition) ?? 0));
      return moved;
    });
    if (!isWritten) return false;
    view.written = written;
    progress.worked();
    return true;
  }

  /** A partition without a known offset begins where its consumer would. */
  async #startsOf(ends: readonly number[], known: Map<number, number>, topic: string): Promise<number[]> {
    const { kafka, configuration } = this.#context;
    const unknown = ends.flatMap((_, partition) => (known.has(partition) ? [] : { topic, partition }));
    for (const { partition, offset } of await fetchGroupOffsets(kafka, this.#options.group, unknown))
      known.set(partition, offset);
    const isFromEnd = configuration.framework["consumer.override.auto.offset.reset"].toLowerCase() === "latest";
    return ends.map((end, partition) => known.get(partition) ?? (isFromEnd ? end : 0));
  }

  /** The consumer delivers the record again afterwards. */
  #postpone(record: ConsumedBytes, until: Promise<unknown>): true {
    const { consumer } = this.#options;
    const resume = (): void => consumer.resume([record]);
    consumer.pause([record]);
    this.#seek(record, record.offset);
    until.then(resume, () => {});
    return true;
  }

  #seek({ topic, topicId, partition }: ConsumedBytes, offset: number): void {
    this.#options.consumer.seekInTopic({ topic, partition, offset }, topicId);
  }
}
