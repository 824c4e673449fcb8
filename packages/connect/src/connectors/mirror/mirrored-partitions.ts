/**
 * The partitions that a task copies, and their positions. Offsets are those of MirrorMaker 2, so each can continue where
 * the other has stopped.
 *
 * Invariant: a position is stored with its topic's id, and is never used in a topic with another id. It also has the CRC of
 * its last batch, because a restored data directory has other records under the same id.
 */
import type { Kafka } from "@samsa/client";
import {
  type ConsumedPartitionState,
  formatTopicPartition,
  type PartitionReader,
  type RawRecord,
  ReplacedLogDetector,
} from "@samsa/client/internals";
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import type { SourceContext, SourceOffset, SourcePartition } from "../../connector/index.ts";
import { isAssignedToTask } from "../task-split.ts";
import { nonZeroTopicId } from "./internal-topics.ts";
import type { replicationFlowSettings, topicMirrorSettings } from "./settings.ts";
import type { SourceTopic } from "./target-topics.ts";

/** Records of one partition that are yielded at once. */
const batchMax = 500;
/** After this time an offline partition is left for the next refresh. */
const brokerTimeoutMs = 5000;

interface Position {
  /** The offset of the next record to copy. */
  readonly next: number;
  /** Undefined in offsets of MirrorMaker 2, and if the broker is too old to have topic ids. */
  readonly topicId: string | undefined;
  /** That of the batch before `next`, if it is known. */
  readonly crc?: number | undefined;
  /** The id of the topic in the target, if it is known. */
  readonly copyId?: string | undefined;
}

export interface MirroredPartition {
  readonly state: ConsumedPartitionState;
  readonly sourcePartition: SourcePartition;
  position: Position;
  /** The position that was yielded last. */
  stored: Position | undefined;
  /** The position in the previous topic of this name, which a broker with stale metadata may still report. */
  previous: Position | undefined;
}

export interface PolledRecords {
  readonly records: readonly RawRecord[];
  readonly offset: SourceOffset;
}

export interface MirroredPartitionsOptions {
  readonly context: SourceContext<typeof replicationFlowSettings & typeof topicMirrorSettings>;
  readonly source: Kafka;
  /** Called when there may be records to take, or a partition to locate. */
  readonly changed: () => void;
  /** Called with a message when records of the source can no longer be copied. */
  readonly raise: RaiseProblem;
  readonly failed: (error: unknown) => void;
}

export class MirroredPartitions {
  readonly #options: MirroredPartitionsOptions;
  readonly #isolation: "read_committed" | "read_uncommitted";
  readonly #reader: PartitionReader;
  readonly #replacedLogs: ReplacedLogDetector;
  readonly #copied = new Map<string, MirroredPartition>();
  /** The last positions of removed partitions. The committed offsets may still be older. */
  readonly #removed = new Map<string, Position | undefined>();
  readonly #outOfRange = new Set<MirroredPartition>();
  /** Whether this task has looked for partitions before, also in an earlier run. */
  #hasStarted: boolean;

  constructor(options: MirroredPartitionsOptions) {
    this.#options = options;
    const { config, offsets = [], task } = options.context;
    this.#hasStarted = offsets.some(
      ({ partition: { cluster, topic, partition } }) =>
        cluster !== undefined &&
        typeof topic === "string" &&
        typeof partition === "number" &&
        isAssignedToTask(formatTopicPartition({ topic, partition }), task),
    );
    this.#hasStarted ||= options.context.offsetOf(this.startMark) !== undefined;
    const isolation = config["source.consumer.isolation.level"] ?? config["consumer.isolation.level"];
    this.#isolation = isolation.toLowerCase() as "read_committed";
    this.#replacedLogs = new ReplacedLogDetector(options.source.cluster, (message) =>
      options.context.logger.warn(message),
    );
    this.#reader = options.source.partitionReader(
      { isolation: this.#isolation },
      {
        arrived: options.changed,
        outOfRange: (state) => this.#rejected(state),
        truncated: (state, { offset, leaderEpoch }) => this.#truncated(state, offset, leaderEpoch),
        replacedLogs: this.#replacedLogs,
        isDurable: true,
        failed: options.failed,
      },
    );
  }

  /** A task without partitions stores an offset here, so that its next run knows that it is not the first. */
  get startMark(): SourcePartition {
    const { config, task } = this.#options.context;
    return { cluster: config["source.cluster.alias"], started: task.part ?? "0" };
  }

  get all(): Iterable<MirroredPartition> {
    return this.#copied.values();
  }

  /**
   * Reads this task's partitions of the topics, and no others. `startsAtEnd` applies to those without a position. Returns
   * a message for each partition that cannot be started yet.
   */
  async assign(
    topics: readonly SourceTopic[],
    startsAtEnd: (topic: string, partition: number) => boolean,
  ): Promise<string[]> {
    const { context, source } = this.#options;
    const own = topics
      .flatMap(({ name: topic, id: topicId, partitions }) =>
        Array.from({ length: partitions }, (_, partition) => ({ topic, partition, topicId })),
      )
      .filter((each) => isAssignedToTask(formatTopicPartition(each), context.task));
    const added = own.filter((each) => !this.#copied.has(formatTopicPartition(each)));
    const ids = new Map(topics.map(({ name, id }) => [name, id]));
    const byStart = Map.groupBy(added, (each) => {
      if (this.#storedOf(each) !== undefined) return undefined;
      return startsAtEnd(each.topic, each.partition) ? "latest" : "earliest";
    });
    const problems: string[] = [];
    const late = this.#hasStarted ? (byStart.get("latest") ?? []) : [];
    for (const [at, partitions] of byStart) {
      const canStartLater = at === "earliest" && context.config["refresh.topics.enabled"];
      const { records } = source.admin(canStartLater ? { brokerTimeoutMs } : {});
      if (at === undefined) for (const each of partitions) this.#resume(each, each.topicId);
      else
        for (const found of await records.offsets(partitions, at, { isolation: this.#isolation })) {
          if (found.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") continue;
          // It is stored even without records, because the next run may start at the end otherwise.
          if (found.error === undefined)
            this.#add(found, { next: found.offset, topicId: ids.get(found.topic) }, undefined);
          else if (canStartLater)
            problems.push(`${formatTopicPartition(found)} is not copied yet: ${found.error.message}`);
          else throw found.error;
        }
    }
    this.#reportLateStarts(late);
    this.#hasStarted = true;
    const names = new Set(own.map(formatTopicPartition));
    for (const [name, copied] of this.#copied) {
      // A starting task waits for the first offset of each partition.
      if (names.has(name) || !copied.state.isEmpty || copied.stored === undefined) continue;
      this.#reader.remove(copied.state);
      this.#copied.delete(name);
      this.#outOfRange.delete(copied);
      this.#removed.set(name, copied.stored);
    }
    return problems;
  }

  /** Returns undefined unless there are records, or the position has changed without any, as at a transaction marker. */
  take(copied: MirroredPartition, copyId = copied.stored?.copyId): PolledRecords | undefined {
    const { state, stored } = copied;
    const records: RawRecord[] = [];
    while (state.hasReady && records.length < batchMax) {
      const record = state.take();
      if (record !== undefined) records.push(record);
    }
    const afterLast = (records.at(-1)?.offset ?? copied.position.next - 1) + 1;
    const next = state.isEmpty ? (state.fetchOffset ?? afterLast) : afterLast;
    const { topicId } = copied.position;
    const isSameCopy = stored?.copyId === copyId;
    if (records.length === 0 && stored?.next === next && stored.topicId === topicId && isSameCopy) return undefined;
    if (!isSameCopy && stored?.copyId !== undefined && stored.topicId === topicId && stored.next > 0)
      this.#options.raise(
        createProblem(
          "target-lost",
          state.topic,
          `The copy of ${state.topic} was deleted or has another name now, so it gets only new records. Reset the offsets of its partitions to copy all again.`,
        ),
      );
    const crc = this.#replacedLogs.crcBefore(state, next);
    copied.position = { next, topicId, crc, copyId };
    copied.stored = copied.position;
    const offset = next - 1;
    // The CRC names its offset, because users and MirrorMaker 2 change only `offset`.
    const batch = crc === undefined ? {} : { batch_crc: `${crc}@${offset}` };
    const ids = { ...(topicId && { topic_id: topicId }), ...(copyId && { copy_id: copyId }) };
    return { records, offset: { offset, ...ids, ...batch } };
  }

  /** Moves the partitions whose positions are not in their logs to the start, and fetches more records. */
  async fetchMore(): Promise<void> {
    const partitions = [...this.#outOfRange];
    const requested = partitions.map(({ state: { topic, partition } }) => ({ topic, partition }));
    const starts =
      requested.length === 0 ? [] : await this.#options.source.admin().records.offsets(requested, "earliest");
    for (const [index, copied] of partitions.entries()) {
      const { state, position } = copied;
      const start = starts[index];
      this.#outOfRange.delete(copied);
      state.isPaused = false;
      // After an error the broker rejects the position again.
      if (start === undefined || start.error !== undefined || start.offset === position.next) continue;
      this.#options.raise(
        start.offset > position.next
          ? createProblem(
              "records-missed",
              state.topic,
              `The offsets ${position.next} to ${start.offset - 1} of ${state.name} were deleted in the source before they were copied.`,
            )
          : createProblem(
              "log-replaced",
              state.topic,
              `The source's ${state.name} has fewer or other records before offset ${position.next} than were copied, as after a restore of its data directory. It is copied again from its start, so the copy may have records twice.`,
            ),
      );
      this.#seek(copied, { next: start.offset, topicId: position.topicId });
    }
    this.#reader.wake();
  }

  close(): void {
    this.#reader.close();
  }

  /** These partitions may have been created while the connector was stopped, or just before. */
  #reportLateStarts(partitions: readonly Named[]): void {
    const names = partitions.map(formatTopicPartition).filter((name) => this.#copied.get(name)?.position.next);
    if (names.length === 0) return;
    this.#options.context.logger.warn(`These partitions are copied from their ends: ${names.join(", ")}`);
    this.#options.raise(
      createProblem(
        "records-missed",
        "",
        `The earlier records of ${names.slice(0, 10).join(", ")}${names.length > 10 ? " and others" : ""} are not copied, because auto.offset.reset is latest, although they may be newer than the connector.`,
      ),
    );
  }

  #sourcePartitionOf({ topic, partition }: Named): SourcePartition {
    // The order of the fields matters: MirrorMaker 2 compares the text.
    return { cluster: this.#options.context.config["source.cluster.alias"], partition, topic };
  }

  #storedOf(named: Named): Position | undefined {
    const removed = this.#removed.get(formatTopicPartition(named));
    if (removed !== undefined) return removed;
    const {
      offset,
      topic_id: id,
      copy_id: copy,
      batch_crc: batch,
    } = this.#options.context.offsetOf(this.#sourcePartitionOf(named)) ?? {};
    const topicId = typeof id === "string" ? id : undefined;
    // For MirrorMaker 2, -1 means that there is no offset.
    const isValid = typeof offset === "number" && offset >= (topicId === undefined ? 0 : -1);
    if (!isValid) return undefined;
    const [crc, ofOffset] = String(batch).split("@");
    const copyId = typeof copy === "string" ? copy : undefined;
    return { next: offset + 1, topicId, copyId, crc: Number(ofOffset) === offset ? Number(crc) : undefined };
  }

  #resume(named: Named, topicId: string | undefined): void {
    const stored = this.#storedOf(named);
    if (stored !== undefined) this.#identify(this.#add(named, stored, stored), topicId);
  }

  #add(named: Named, position: Position, stored: Position | undefined): MirroredPartition {
    const state = this.#reader.add({ topic: named.topic, partition: named.partition, offset: position.next });
    state.topicId = position.topicId;
    this.#replacedLogs.expect(state, position.next, position.crc);
    const copied = { state, sourcePartition: this.#sourcePartitionOf(named), position, stored, previous: undefined };
    this.#copied.set(formatTopicPartition(named), copied);
    this.#removed.delete(formatTopicPartition(named));
    return copied;
  }

  /** The reader calls it for a position that is not in the log, and for a topic with a new id. */
  #rejected(state: ConsumedPartitionState): void {
    const copied = this.#copied.get(formatTopicPartition(state));
    if (copied === undefined) return;
    const topicId = nonZeroTopicId(state.topicId);
    if (topicId !== undefined && topicId !== copied.position.topicId) this.#identify(copied, topicId);
    else {
      state.isPaused = true;
      this.#outOfRange.add(copied);
    }
    this.#options.changed();
  }

  /** The epochs show where an unclean election has cut the log, but a restored log can differ before that. */
  #truncated(state: ConsumedPartitionState, offset: number, leaderEpoch: number): void {
    const copied = this.#copied.get(formatTopicPartition(state));
    if (copied === undefined) return;
    this.#options.raise(
      createProblem(
        "log-replaced",
        state.topic,
        `The source's ${state.name} has lost records from offset ${offset} on, which remain in the copy. Copying continues there. If its data directory was restored, the copy may also lack earlier records; reset the partition's offset to copy all again.`,
      ),
    );
    this.#seek(copied, { next: offset, topicId: copied.position.topicId }, leaderEpoch);
    this.#options.changed();
  }

  /** A position without an id is assumed to belong to the current topic. */
  #identify(copied: MirroredPartition, topicId: string | undefined): void {
    const { position, previous, state } = copied;
    if (topicId === undefined || topicId === position.topicId) return;
    state.topicId = topicId;
    if (position.topicId === undefined) {
      copied.position = { ...position, topicId };
      return;
    }
    this.#options.raise(
      createProblem(
        "log-replaced",
        state.topic,
        `${state.name} was deleted and created again, and is copied from its start. The copy has the earlier topic's records before offset ${position.next}, and lacks any later ones.`,
      ),
    );
    copied.previous = position;
    this.#seek(copied, previous?.topicId === topicId ? previous : { next: 0, topicId });
  }

  #seek(copied: MirroredPartition, position: Position, leaderEpoch?: number): void {
    copied.position = position;
    copied.state.highWatermark = -1;
    copied.state.seek(position.next, leaderEpoch);
    this.#replacedLogs.expect(copied.state, position.next, position.crc);
  }
}

interface Named {
  readonly topic: string;
  readonly partition: number;
}
