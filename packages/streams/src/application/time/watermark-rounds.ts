/**
 * Passes watermarks between tasks, through their committed offsets. Records with watermarks would cost one from each
 * task to each partition.
 *
 * A round reads the group's offsets and then the ends of the partitions. Whatever a task wrote before its commit is
 * before these ends, so its watermark applies there. An idle partition is advanced only by its own task: time stands
 * still while that has no instance.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import {
  Deadline,
  fetchCommittedOffsets,
  listOffsetsForTimestamp,
  listOffsetsTimestamps,
} from "@samsa/client/internals";
import { type Logger, messageOf, sleep } from "@samsa/env";
import type { TimePlan } from "../../graph/time-plan.ts";
import type { WatermarkSettings } from "../../graph/watermark-settings.ts";
import { advanceOfTopic, type SourceTime, timeOfIdleSources } from "../../runtime/idle-time.ts";
import { tryDecodeOffsetMetadata } from "../offset-metadata-text.ts";
import type { ActiveTask } from "../tasks/active-task.ts";
import { inputWatermarkOf, outputWatermarkOf, pauseOf, unconfirmedTimeOf } from "./committed-times.ts";
import type { PendingWatermark } from "./pending-watermarks.ts";
import { type StoppedWriterWait, WriterBarriers } from "./writer-barriers.ts";

/** The pause between rounds. A round can cause a commit for each partition, so many partitions make it longer. */
const pauseMs = { busy: 200, quiet: 1000, perPartition: 10 };
const roundTimeoutMs = 30_000;
/** A longer round suggests an outage, in which producers could not write either. */
export const outageMsMin = 5000;

export interface WatermarkRoundsOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly applicationId: string;
  readonly plan: TimePlan;
  readonly settings: WatermarkSettings;
  readonly stoppedWriterWaits: Set<StoppedWriterWait>;
  readonly tasks: () => readonly ActiveTask[];
  readonly failed: (error: unknown) => void;
}

interface PartitionProgress extends SourceTime {
  readonly topic: string;
  readonly partition: number;
  readonly end: number;
  readonly committed: number;
  readonly entries: ReadonlyMap<string, number>;
  /** Since when the partition has had this end, by the monotonic clock. */
  readonly quietSinceMs: number;
}

export class WatermarkRounds {
  readonly #options: WatermarkRoundsOptions;
  readonly #stopping = new AbortController();
  readonly #barriers: WriterBarriers;
  /** The result of the last round, by topic and partition. */
  #last = new Map<string, PartitionProgress>();

  constructor(options: WatermarkRoundsOptions) {
    this.#options = options;
    this.#barriers = new WriterBarriers({ ...options, idleMs: options.settings.idleMs, signal: this.#stopping.signal });
    this.#run().catch(options.failed);
  }

  stop(): void {
    this.#stopping.abort();
  }

  async #run(): Promise<void> {
    const { kafka, logger, tasks } = this.#options;
    const { signal } = this.#stopping;
    let waitMs = pauseMs.busy;
    for (;;) {
      await sleep(kafka.cluster.world.clock, Math.max(waitMs, this.#last.size * pauseMs.perPartition), { signal });
      if (signal.aborted) return;
      try {
        // The repartition topics exist once there are tasks.
        if (tasks().length > 0) waitMs = (await this.#runRound()) ? pauseMs.busy : pauseMs.quiet;
      } catch (error) {
        if (signal.aborted) return;
        if (!KafkaError.is(error)) throw error;
        logger.warn(`The watermark cannot advance: ${messageOf(error)}`);
        this.#last.clear();
        waitMs = outageMsMin;
      }
    }
  }

  /** Returns true if a partition has had records lately. */
  async #runRound(): Promise<boolean> {
    const { kafka, plan, settings, tasks } = this.#options;
    const nowMs = kafka.cluster.world.clock.nowMs();
    const all = await this.#fetchProgress();
    this.#last = new Map(all.map((each) => [nameOf(each), each]));
    const owners = new Map(
      tasks().flatMap((task) => task.task.topics.map((topic) => [nameOf({ topic, partition: task.partition }), task])),
    );
    for (const domain of plan.domains) {
      const partitions = all.filter(({ topic }) => domain.includes(topic));
      const sources = partitions.filter(({ topic }) => !plan.repartitionTopics.has(topic));
      const idleTimeMs = timeOfIdleSources(sources, settings, nowMs);
      for (const [topic, ofTopic] of Map.groupBy(sources, (each) => each.topic)) {
        const { idleMs, barrier } = advanceOfTopic(ofTopic, idleTimeMs, settings, nowMs);
        for (const each of ofTopic.filter(({ isIdle }) => isIdle))
          owners.get(nameOf(each))?.addWatermark(topic, { offset: each.end, watermarkMs: idleMs });
        const own = [...(barrier?.targets ?? [])].filter(([each]) => owners.has(nameOf(each)));
        if (barrier !== undefined && own.length > 0)
          this.#passWriters(topic, barrier.writers, new Map(own.map(([each, timeMs]) => [each.partition, timeMs])));
      }
      const behind = partitions.filter(({ end, committed }) => end - committed > settings.maxLeadRecords);
      const backlogTimeMs = Math.min(...behind.map(({ watermarkMs }) => watermarkMs));
      for (const each of sources) owners.get(nameOf(each))?.setBacklogTime(backlogTimeMs);
    }
    for (const [topic, partitions] of Map.groupBy(all, (each) => each.topic)) {
      if (!plan.repartitionTopics.has(topic)) continue;
      const times = this.#timesOfWriters(topic, all);
      for (const each of partitions) owners.get(nameOf(each))?.addWatermark(topic, { offset: each.end, ...times });
    }
    return all.some(({ isIdle }) => !isIdle);
  }

  /** `targets` has the next watermark of each partition. */
  #passWriters(topic: string, writers: string, targets: ReadonlyMap<number, number>): void {
    this.#barriers.pass(topic, writers, (partition, offset) => {
      const owner = this.#options
        .tasks()
        .find((each) => each.partition === partition && each.task.topics.includes(topic));
      owner?.addWatermark(topic, { offset, watermarkMs: targets.get(partition) ?? -1 });
    });
  }

  /** Each offset of a task has its watermark, but some may be from an earlier commit. */
  #timesOfWriters(topic: string, all: readonly PartitionProgress[]): Omit<PendingWatermark, "offset"> {
    const { plan } = this.#options;
    const tasks = plan.writersOf(topic).flatMap((writer) => {
      const offsets = all.filter((each) => writer.inputs.includes(each.topic));
      const before = plan.inputsBefore(topic, writer);
      return Array.from(Map.groupBy(offsets, ({ partition }) => partition).values(), (task) => {
        const watermarkMs = Math.max(...task.map(({ entries }) => outputWatermarkOf(entries, topic)));
        const pausesMs = task.map((each) => (before.includes(each.topic) ? pauseOf(each.entries) : 0));
        return { watermarkMs, expiryMs: watermarkMs - Math.max(...pausesMs) };
      });
    });
    const watermarkMs = Math.min(...tasks.map((each) => each.watermarkMs));
    return { watermarkMs, pauseMs: watermarkMs - Math.min(...tasks.map((each) => each.expiryMs)) };
  }

  async #fetchProgress(): Promise<PartitionProgress[]> {
    const { kafka, applicationId, plan, settings } = this.#options;
    const { cluster } = kafka;
    const { clock } = cluster.world;
    const startMs = clock.monotonicMs();
    const deadline = new Deadline(clock, roundTimeoutMs, this.#stopping.signal);
    const partitions: { topic: string; partition: number }[] = [];
    for (const topic of plan.domains.flat())
      for (const { partition } of (await cluster.topic(topic, deadline)).partitions)
        partitions.push({ topic, partition });
    const group = { groupId: applicationId, memberId: null, generation: -1 } as const;
    const offsets = await fetchCommittedOffsets(cluster, group, partitions, deadline, false);
    // A transaction may be committed in the group before its marker has reached the partition.
    const how = { isReadCommitted: false, deadline };
    const ends = await listOffsetsForTimestamp(cluster, partitions, listOffsetsTimestamps.latest, how);
    const endMs = clock.monotonicMs();
    if (endMs - startMs > outageMsMin) this.#last.clear();
    const byName = new Map(offsets.map((offset) => [nameOf(offset), offset]));
    return ends.map(({ topic, partition, offset: end }) => {
      const name = nameOf({ topic, partition });
      const { offset: committed = -1, metadata = "" } = byName.get(name) ?? {};
      const entries = tryDecodeOffsetMetadata(metadata)?.processorTimesMs ?? new Map<string, number>();
      const last = this.#last.get(name);
      const quietSinceMs = last?.end === end ? last.quietSinceMs : endMs;
      const isIdle = committed >= end && startMs - quietSinceMs >= settings.idleMs;
      return {
        topic,
        partition,
        end,
        committed,
        entries,
        watermarkMs: inputWatermarkOf(entries),
        unconfirmed: unconfirmedTimeOf(entries),
        quietSinceMs,
        isIdle,
      };
    });
  }
}

function nameOf({ topic, partition }: Pick<PartitionProgress, "topic" | "partition">): string {
  return `${topic}-${partition}`;
}
