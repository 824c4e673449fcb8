/**
 * Finds where the steps of a view end, for a reader of its topic. It asks only after records have arrived.
 *
 * A view commits a record only with or after a progress record `pending` or `step`. So if the progress topic has neither
 * for a record, nobody will account for it, and the reader must not wait.
 */
import { permittedTopics } from "../admin/access/permission-checks.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { Deadline } from "../cluster/deadline.ts";
import { fetchOnce } from "../consumer/reading/fetch-once.ts";
import type { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";
import { coversEnds, fetchAvailableEnds } from "./topic-ends.ts";
import { decodeViewProgress, isProgressTopicOf, progressKeys, type ViewProgress } from "./view-progress.ts";

interface LastProgress {
  readonly step: ViewProgress | undefined;
  /** Whether a later step has begun, or a transaction is open. */
  readonly isPending: boolean;
}

/** How long the result of a search for the progress topic holds if there was none. */
const searchIntervalMs = { view: 5000, other: 300_000 };
const pollMs = { min: 2, max: 500 };
const attemptTimeoutMs = 5000;
/** Enough for two steps with their markers. A longer search multiplies it. */
const recentOffsets = 6;
const bytesMax = 1024 * 1024;

export class ViewSteps {
  readonly topic: string;
  readonly topicId: string;
  readonly #kafka: Kafka;
  /** That of a dropped view can remain beside its successor's. */
  #progressTopics: readonly string[] = [];
  #kind: keyof typeof searchIntervalMs = "other";
  #nextSearchMs = Number.NEGATIVE_INFINITY;
  #ends: readonly number[] = [];

  constructor(kafka: Kafka, topic: string, topicId: string) {
    this.#kafka = kafka;
    this.topic = topic;
    this.topicId = topicId;
  }

  /** False while the topic is known to have no progress that this client may read. */
  get mayExist(): boolean {
    return this.#progressTopics.length > 0 || this.#kafka.cluster.world.clock.monotonicMs() >= this.#nextSearchMs;
  }

  /**
   * Waits for a step that includes the committed records before these offsets, and returns its ends. Returns undefined
   * if there will be none. It outlasts outages, and rejects only when the signal aborts.
   */
  async covering(offsets: readonly number[], signal: AbortSignal): Promise<readonly number[] | undefined> {
    const startAttempt = (): Deadline => new Deadline(this.#kafka.cluster.world.clock, attemptTimeoutMs, signal);
    for (let waitMs = pollMs.min; !coversEnds(this.#ends, offsets); waitMs = Math.min(pollMs.max, 2 * waitMs)) {
      if (!this.mayExist) return undefined;
      try {
        const isPending = await this.#update(startAttempt());
        if (coversEnds(this.#ends, offsets)) break;
        if (!isPending) return undefined;
      } catch (error) {
        signal.throwIfAborted();
        if (!KafkaError.is(error) || !(error.retriable || error.code === "TIMED_OUT")) this.#setProgressTopics([]);
      }
      await startAttempt().sleep(waitMs);
    }
    return this.#ends;
  }

  /** Returns whether a later attempt may find more. */
  async #update(deadline: Deadline): Promise<boolean> {
    if (this.#progressTopics.length === 0) await this.#search(deadline);
    let isPending = false;
    for (const topic of this.#progressTopics) {
      const last = await readLastProgress(this.#kafka.cluster, topic, deadline);
      if (last === undefined) {
        await this.#search(deadline);
        return true;
      }
      if (last.step !== undefined && last.step.topicId !== this.topicId) continue;
      this.#ends = last.step?.ends.map((end, partition) => Math.max(end, this.#ends[partition] ?? 0)) ?? this.#ends;
      isPending ||= last.isPending;
    }
    return isPending;
  }

  /** Brokers log no denial for these requests. */
  async #search(deadline: Deadline): Promise<void> {
    const { topics } = await this.#kafka.cluster.uncachedMetadata(null, deadline);
    const names = [...topics.keys()].filter((name) => isProgressTopicOf(name, this.topic));
    const readable = await deadline.within(permittedTopics(this.#kafka, names, "READ"), "no permissions arrived");
    this.#setProgressTopics([...readable]);
  }

  #setProgressTopics(names: readonly string[]): void {
    if (names.length > 0) this.#kind = "view";
    this.#progressTopics = names;
    this.#nextSearchMs = this.#kafka.cluster.world.clock.monotonicMs() + searchIntervalMs[this.#kind];
  }
}

/** Returns undefined if the topic is missing or unavailable. */
export async function readLastProgress(
  cluster: Cluster,
  topic: string,
  deadline: Deadline,
): Promise<LastProgress | undefined> {
  const [end] = (await fetchAvailableEnds(cluster, [topic], { isReadCommitted: false, deadline })).get(topic) ?? [];
  if (end === undefined) return undefined;
  for (let count = recentOffsets; ; count *= recentOffsets) {
    let offset = Math.max(0, end - count);
    let step: ViewProgress | undefined;
    let lastKey = "";
    while (offset < end) {
      const { records } = await fetchOnce(
        cluster,
        { topic, partition: 0, offset },
        { deadline, bytesMax, isReadCommitted: true },
      );
      for (let taken = records.take(); taken.length > 0; taken = records.take())
        for (const { key, value } of taken) {
          step = decodeViewProgress(value) ?? step;
          lastKey = String(key);
        }
      if (records.nextOffset <= offset) break;
      offset = records.nextOffset;
    }
    if (step !== undefined || count >= end)
      return { step, isPending: offset < end || lastKey === progressKeys.pending };
  }
}
