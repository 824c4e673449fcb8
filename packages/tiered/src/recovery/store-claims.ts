/**
 * What a cluster writes to the store so that its topics can be recovered, and only after it is lost: a note for each topic,
 * and a sign that this broker is running.
 */
import { type Clock, type Logger, ObjectStoreError, type Timer } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { removeSign, renewSign, signIntervalMs, signValidMs } from "./broker-signs.ts";
import type { StorePlace } from "./stored-topic-state.ts";
import { formatTopicNote, readTopicNote, type TopicNote, topicNoteKey, writeTopicNote } from "./topic-note.ts";

export interface StoreClaimsOptions extends StorePlace {
  readonly clusterId: string;
  readonly brokerId: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

type NamedTopic = Pick<TopicNote, "topic" | "topicId">;

/** A node that stops does not wait longer for the store. */
const goodbyeMsMax = 2000;

export class StoreClaims {
  readonly #options: StoreClaimsOptions;
  /** The notes that are in the store, by topic id. */
  readonly #written = new Map<string, string>();
  readonly #spared = new Set<string>();
  #timer: Timer | undefined;
  #renewedMs = 0;
  #isClosed = false;

  constructor(options: StoreClaimsOptions) {
    this.#options = options;
  }

  /** The broker is running: renews its sign until `close`. */
  async begin(): Promise<void> {
    const { store, prefix, clock } = this.#options;
    if (this.#isClosed) return;
    this.#timer = clock.setTimer(signIntervalMs, () => void this.begin(), { background: true });
    // Another cluster may have recovered the topics while this one could not reach the store.
    if (clock.monotonicMs() - this.#renewedMs >= signValidMs) this.#written.clear();
    try {
      await renewSign(store, prefix, this.#options, clock.nowMs());
      this.#renewedMs = clock.monotonicMs();
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    const { store, prefix, clock } = this.#options;
    const removed = removeSign(store, prefix, this.#options).catch(() => {});
    await new Promise<void>((resolve) => {
      const late = clock.setTimer(goodbyeMsMax, resolve, { background: true });
      void removed.then(() => {
        late.cancel();
        resolve();
      });
    });
  }

  /**
   * Writes the topic's note if it has changed or is damaged. Rejects with `ObjectStoreError`, or with an `Error` if another
   * cluster has recovered the topic.
   */
  async keep(topic: Omit<TopicNote, "clusterId" | "isBeingRecovered">): Promise<void> {
    const { store, prefix, clusterId } = this.#options;
    const note = { ...topic, clusterId, isBeingRecovered: false };
    const text = formatTopicNote(note);
    const known = this.#written.get(topic.topicId);
    if (known === text) return;
    if (known === undefined) {
      const stored = await readTopicNote(store, prefix, topic).catch(unlessDamaged);
      const other = stored?.clusterId;
      if (other !== undefined && other !== clusterId)
        throw new Error(`cluster ${other} has recovered ${topic.topic} from ${store.location} and now has it`);
    }
    await writeTopicNote(store, prefix, note);
    this.#written.set(topic.topicId, text);
  }

  /**
   * Whether the segments of a topic that this cluster does not have are those of a deleted one. Rejects like
   * `readTopicNote`.
   */
  async mayRemove(topic: NamedTopic): Promise<boolean> {
    const { store, prefix, clusterId, logger } = this.#options;
    const note = await readTopicNote(store, prefix, topic);
    if (note === undefined || (note.clusterId === clusterId && !note.isBeingRecovered)) return true;
    if (note.clusterId !== clusterId && !this.#spared.has(topic.topicId)) {
      this.#spared.add(topic.topicId);
      logger.warn(`The segments of ${topic.topic} stay in ${store.location}: cluster ${note.clusterId} has the topic`);
    }
    return false;
  }

  /** Any broker may delete the topic's note now, so `keep` has to write it again. */
  expectRemoval({ topicId }: NamedTopic): void {
    this.#written.delete(topicId);
  }

  /** The topic's segments are gone. Rejects with `ObjectStoreError`. */
  async forget(topic: NamedTopic): Promise<void> {
    const { store, prefix } = this.#options;
    this.#written.delete(topic.topicId);
    await store.delete([topicNoteKey(prefix, topic)]);
  }
}

function unlessDamaged(error: unknown): undefined {
  if (!(error instanceof ProtocolError)) throw error;
}
