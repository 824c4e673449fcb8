/**
 * What a cluster writes to the store so that its topics can be recovered, and only after it is lost: a manifest for
 * each topic, and a lease that shows that this broker is running.
 */
import { type Clock, type Logger, ObjectStoreError, type Timer } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { leaseDurationMs, leaseRenewalMs, removeBrokerLease, renewBrokerLease } from "./broker-leases.ts";
import type { ObjectStoreLocation } from "./stored-topic-state.ts";
import {
  formatTopicManifest,
  readTopicManifest,
  type TopicManifest,
  topicManifestKey,
  writeTopicManifest,
} from "./topic-manifest.ts";

export interface RecoveryMetadataWriterOptions extends ObjectStoreLocation {
  readonly clusterId: string;
  readonly brokerId: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

type NamedTopic = Pick<TopicManifest, "topic" | "topicId">;

/** A node that stops does not wait longer for the store. */
const closeMsMax = 2000;

export class RecoveryMetadataWriter {
  readonly #options: RecoveryMetadataWriterOptions;
  /** The topic manifests that are in the store, by topic id. */
  readonly #written = new Map<string, string>();
  readonly #spared = new Set<string>();
  #timer: Timer | undefined;
  #renewedMs = 0;
  #isClosed = false;

  constructor(options: RecoveryMetadataWriterOptions) {
    this.#options = options;
  }

  /** The broker is running: renews its lease until `close`. */
  async begin(): Promise<void> {
    const { store, prefix, clock } = this.#options;
    if (this.#isClosed) return;
    this.#timer = clock.setTimer(leaseRenewalMs, () => void this.begin(), { background: true });
    // Another cluster may have recovered the topics while this one could not reach the store.
    if (clock.monotonicMs() - this.#renewedMs >= leaseDurationMs) this.#written.clear();
    try {
      await renewBrokerLease(store, prefix, this.#options, clock.nowMs());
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
    const removed = removeBrokerLease(store, prefix, this.#options).catch(() => {});
    await new Promise<void>((resolve) => {
      const late = clock.setTimer(closeMsMax, resolve, { background: true });
      void removed.then(() => {
        late.cancel();
        resolve();
      });
    });
  }

  /**
   * Writes the topic's manifest if it has changed or is damaged. Rejects with `ObjectStoreError`, or with an `Error` if another
   * cluster has recovered the topic.
   */
  async keep(topic: Omit<TopicManifest, "clusterId" | "isBeingRecovered">): Promise<void> {
    const { store, prefix, clusterId } = this.#options;
    const manifest = { ...topic, clusterId, isBeingRecovered: false };
    const text = formatTopicManifest(manifest);
    const known = this.#written.get(topic.topicId);
    if (known === text) return;
    if (known === undefined) {
      const stored = await readTopicManifest(store, prefix, topic).catch(unlessDamaged);
      const other = stored?.clusterId;
      if (other !== undefined && other !== clusterId)
        throw new Error(`cluster ${other} has recovered ${topic.topic} from ${store.location} and now owns it`);
    }
    await writeTopicManifest(store, prefix, manifest);
    this.#written.set(topic.topicId, text);
  }

  /**
   * Whether the segments of a topic that this cluster does not have are those of a deleted one. Rejects like
   * `readTopicManifest`.
   */
  async mayRemove(topic: NamedTopic): Promise<boolean> {
    const { store, prefix, clusterId, logger } = this.#options;
    const manifest = await readTopicManifest(store, prefix, topic);
    if (manifest === undefined || (manifest.clusterId === clusterId && !manifest.isBeingRecovered)) return true;
    if (manifest.clusterId !== clusterId && !this.#spared.has(topic.topicId)) {
      this.#spared.add(topic.topicId);
      logger.warn(
        `The segments of ${topic.topic} stay in ${store.location}: cluster ${manifest.clusterId} owns the topic`,
      );
    }
    return false;
  }

  /** Any broker may delete the topic's manifest now, so `keep` has to write it again. */
  expectRemoval({ topicId }: NamedTopic): void {
    this.#written.delete(topicId);
  }

  /** The topic's segments are gone. Rejects with `ObjectStoreError`. */
  async forget(topic: NamedTopic): Promise<void> {
    const { store, prefix } = this.#options;
    this.#written.delete(topic.topicId);
    await store.delete([topicManifestKey(prefix, topic)]);
  }
}

function unlessDamaged(error: unknown): undefined {
  if (!(error instanceof ProtocolError)) throw error;
}
