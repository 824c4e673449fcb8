/**
 * A task that reads all partitions of its sources, and whose processor decides how far.
 *
 * Its sub-topology has the stores and an anchor topic with one partition, so the group assigns it once. Each of its
 * transactions commits the anchor's offset, which fences a former owner. The sources are in a second sub-topology whose
 * tasks do nothing, so that the group is subscribed to them.
 */
import { Deadline, formatTopicPartition, type OffsetWithTopicId } from "@samsa/client/internals";
import { describeStreamsGroup } from "../../group/describe-group.ts";
import type { OutgoingRecord } from "../../records/topic-record.ts";
import { WritersHeader } from "../../records/writers-header.ts";
import type { TemporaryFile } from "../../stores/task-state.ts";
import type { StreamsProducer } from "../output/output.ts";
import type { StartOffset } from "../start-offsets.ts";
import { ActiveTask, type ActiveTaskDependencies } from "../tasks/active-task.ts";
import type { TaskOpenerOptions } from "../tasks/open-tasks.ts";
import { OutputEnds, type TopicEndsWithId } from "./output-ends.ts";
import { SeparateInputs } from "./separate-inputs.ts";
import { WholeInputs } from "./whole-inputs.ts";

export interface WholeTaskContext extends Pick<TaskOpenerOptions, "kafka" | "wake" | "requestCommit"> {
  /** Aborts when the task is revoked. */
  readonly signal: AbortSignal;
  readonly inputs: WholeInputs;
  /** Returns further inputs for these topics. The group needs no subscription to them, and has none of their offsets. */
  readonly createInputs: (topics: readonly string[]) => WholeInputs;
  readonly store: <Store>(name: string) => Store;
  /** Returns undefined if the state is in memory. */
  readonly openTemporaryFile: () => TemporaryFile | undefined;
  readonly send: (record: OutgoingRecord) => void;
  /** Returns undefined if there is memory for more records, and otherwise a promise that resolves when there is. */
  readonly outputRoom: () => Promise<void> | undefined;
  /** Returns ends that include all sent records. A lost one fails the commit. */
  readonly endsOf: (topic: string) => Promise<TopicEndsWithId>;
  /** Frees what `endsOf` remembers of a topic that is no longer written. */
  readonly forgetEnds: (topic: string) => void;
  /** Asks the brokers how many instances the application has. */
  readonly countMembers: () => Promise<number | undefined>;
  /**
   * Appends a record to the anchor topic, and returns its offset; undefined if it is lost. The group has a lag until a
   * record `isFinal`. With another topic, the record goes to its first partition.
   */
  readonly announce: (key: string, value: string, isFinal: boolean, topic?: string) => Promise<number | undefined>;
}

export interface WholeTaskProcessor {
  readonly hasWork: boolean;
  /** Does a little work. Returns false if there was none. */
  process(): boolean;
  /** Whether it will request the next commit, so that the commit interval need not cause one. */
  readonly defersCommit?: boolean;
  /** Whether `process` has left work for `finishSlice`. */
  readonly hasUnfinishedSlice?: boolean;
  /** Does asynchronous work between two commits. What it writes belongs to the next one. */
  finishSlice?(): Promise<void>;
  /** Returns whether it needs a last commit, even if it has processed nothing. */
  prepareRevocation?(): boolean;
  /** Writes everything that the records so far have changed. */
  prepareCommit(): Promise<void>;
  committed(): void;
  close(): void;
}

export type WholeTaskOpener = (context: WholeTaskContext) => Promise<WholeTaskProcessor>;

/** A small step sends its changelog in one batch. The brokers append that of a large one while it is computed. */
const bufferedBytesMax = 512 * 1024;
/** A task that has written this much between two commits does not wait for the interval. */
const checkpointBytesMax = 4 * 1024 * 1024;
const describeTimeoutMs = 5000;

export class WholeTask extends ActiveTask {
  readonly #inputs: WholeInputs;
  readonly #separateInputs: SeparateInputs;
  readonly #producer: StreamsProducer;
  readonly #collector: ActiveTaskDependencies["output"];
  readonly #requestCommit: () => void;
  readonly #lastCommits = new Map<string, OffsetWithTopicId>();
  #anchor: OffsetWithTopicId;
  #processor: WholeTaskProcessor | undefined;

  private constructor(parts: ActiveTaskDependencies, options: TaskOpenerOptions, anchor: StartOffset) {
    super(parts, []);
    this.#inputs = new WholeInputs({ ...options, lateRecords: parts.task.lateRecords });
    this.#separateInputs = new SeparateInputs({ ...options, lateRecords: parts.task.lateRecords });
    this.#producer = options.output;
    this.#collector = parts.output;
    this.#requestCommit = options.requestCommit;
    this.#anchor = { topic: anchor.topic, topicId: anchor.topicId, partition: 0, offset: anchor.offset };
  }

  static async open(
    parts: ActiveTaskDependencies,
    options: TaskOpenerOptions,
    anchor: StartOffset,
    signal: AbortSignal,
  ): Promise<WholeTask> {
    const { kafka, wake, requestCommit, output } = options;
    const task = new WholeTask(parts, options, anchor);
    const ends = new OutputEnds(kafka.cluster);
    parts.output.onSent = ends.sent;
    const header = new WritersHeader(options.applicationId);
    const withWriter = (record: OutgoingRecord): OutgoingRecord => {
      const { partitionCount, writers } = task.#inputs;
      const isMixed = options.topology.namesWriter && (partitionCount > 1 || writers !== undefined);
      return isMixed ? { ...record, headers: header.addTo(record.headers, writers) } : record;
    };
    const close = (): void => task.#closeInputs();
    signal.throwIfAborted();
    signal.addEventListener("abort", close);
    try {
      task.#processor = await options.openWholeTask?.({
        kafka,
        wake,
        requestCommit,
        signal,
        inputs: task.#inputs,
        createInputs: (topics) => task.#separateInputs.create(topics),
        store: <Store>(name: string) => parts.task.store(name) as Store,
        openTemporaryFile: () => parts.state.openTemporaryFile?.(),
        send: (record) => parts.output.send(withWriter(record), `the topic ${record.topic}`, undefined),
        outputRoom: parts.output.room,
        endsOf: (topic) => output.flush().then(() => ends.of(topic)),
        forgetEnds: (topic) => ends.forget(topic),
        countMembers: async () => {
          const deadline = new Deadline(kafka.cluster.world.clock, describeTimeoutMs, signal);
          return (await describeStreamsGroup(kafka, options.applicationId, deadline))?.members.length;
        },
        announce: (key, value, isFinal, topic) =>
          task.#announce(key, value, isFinal, kafka.cluster.world.clock.nowMs(), topic),
      });
      return task;
    } catch (error) {
      close();
      throw error;
    }
  }

  override get lag(): number {
    return this.#inputs.lag;
  }

  override get position(): number {
    return this.#inputs.position;
  }

  override get hasWork(): boolean {
    this.#inputs.throwIfFailed();
    return this.#processor?.hasWork === true;
  }

  override processNext(): boolean {
    return this.#processor?.process() === true;
  }

  /** A transaction that the brokers know of must not wait. */
  get defersCommit(): boolean {
    return this.#processor?.defersCommit === true && !this.#collector.hasSentRecords;
  }

  get hasUnfinishedSlice(): boolean {
    return this.#processor?.hasUnfinishedSlice === true;
  }

  async finishSlice(): Promise<void> {
    await this.#write(() => this.#processor?.finishSlice?.());
    if (this.#collector.uncommittedBytes > checkpointBytesMax) this.#requestCommit();
  }

  prepareRevocation(): boolean {
    return this.#processor?.prepareRevocation?.() === true;
  }

  prepareCommit(): Promise<void> {
    return this.#write(() => this.#processor?.prepareCommit());
  }

  async #write(work: () => Promise<void> | undefined): Promise<void> {
    try {
      this.#collector.bufferChanges(bufferedBytesMax);
      await work();
    } catch (error) {
      // The processor cannot continue in the middle, so the task restarts from its last commit.
      await this.#producer.abort();
      throw error;
    }
  }

  override offsetsToCommit(): OffsetWithTopicId[] {
    return [this.#anchor, ...this.#inputs.savedOffsets.filter((offset) => !this.#isCommitted(offset))];
  }

  override unchangedOffsets(): OffsetWithTopicId[] {
    return this.#inputs.savedOffsets.filter((offset) => this.#isCommitted(offset));
  }

  override async committed(offsets: readonly OffsetWithTopicId[]): Promise<void> {
    for (const offset of offsets) this.#lastCommits.set(formatTopicPartition(offset), offset);
    this.#processor?.committed();
    await super.committed([]);
  }

  override stop(): ReturnType<ActiveTask["stop"]> {
    this.#processor?.close();
    this.#closeInputs();
    return super.stop();
  }

  #closeInputs(): void {
    this.#inputs.close();
    this.#separateInputs.close();
  }

  #isCommitted(given: OffsetWithTopicId): boolean {
    const { offset, metadata, topicId } = this.#lastCommits.get(formatTopicPartition(given)) ?? {};
    return offset === given.offset && metadata === given.metadata && topicId === given.topicId;
  }

  async #announce(
    key: string,
    value: string,
    isFinal: boolean,
    nowMs: number,
    topic = this.#anchor.topic,
  ): Promise<number | undefined> {
    const record = { key: Buffer.from(key), value: Buffer.from(value), timestamp: Math.floor(nowMs), headers: [] };
    const sending = this.#producer.send({ topic, partition: 0, ...record });
    this.#collector.sendChanges();
    await this.#producer.flush();
    const sent = await sending.catch(() => undefined);
    // The transaction's marker has the next offset.
    if (sent !== undefined && isFinal && topic === this.#anchor.topic)
      this.#anchor = { ...this.#anchor, offset: sent.offset + 2 };
    return sent?.offset;
  }
}
