/**
 * Partitions that were rejected or have no leader wait here for current metadata. The backoff grows as long as that
 * does not help.
 */
import { Backoff, type Logger } from "@samsa/env";
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { isRetriablePartitionError } from "../../offsets/retriable-errors.ts";
import type { TopicPartition } from "../../offsets/topic-partition.ts";

const pauseMs = { min: 100, max: 1000 };
/** After this time without a request the next problem counts as new. */
const quietMs = 2500;
const responseMsMax = 30_000;

export interface PartitionInBackoff {
  readonly name: string;
  /** True if the current problem was already logged. */
  isLogged: boolean;
}

export interface PartitionsInBackoffOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  /** Called when the partitions may be retried. */
  readonly freed: () => void;
}

export class PartitionsInBackoff {
  readonly #options: PartitionsInBackoffOptions;
  readonly #waiting = new Set<PartitionInBackoff>();
  readonly #backoff: Backoff;
  #isRequesting = false;
  #endedMs = Number.NEGATIVE_INFINITY;

  constructor(options: PartitionsInBackoffOptions) {
    this.#options = options;
    this.#backoff = new Backoff(options.cluster.world, pauseMs);
  }

  has(partition: PartitionInBackoff): boolean {
    return this.#waiting.has(partition);
  }

  /** Logs the problem once, until the partition is read again. A moved leader is not worth a warning. */
  add(partition: PartitionInBackoff, reason: string, { shouldLog = true } = {}): void {
    this.#waiting.add(partition);
    if (shouldLog && !partition.isLogged) {
      partition.isLogged = true;
      this.#options.logger.warn("A partition is unavailable; retrying", { partition: partition.name, reason });
    }
    this.requestLeaders();
  }

  requestLeaders(): void {
    if (this.#isRequesting) return;
    this.#isRequesting = true;
    const { cluster, freed } = this.#options;
    const { clock } = cluster.world;
    if (clock.monotonicMs() - this.#endedMs > quietMs) this.#backoff.succeeded();
    this.#backoff.failed();
    void cluster
      .refresh(new Deadline(clock, responseMsMax))
      // Without a response the client continues with the known leaders.
      .catch(() => {})
      .then(() => this.#backoff.pause())
      .then(() => {
        this.#isRequesting = false;
        this.#endedMs = clock.monotonicMs();
        this.#waiting.clear();
        freed();
      });
  }
}

/**
 * Returns the leader of the partition; -1 if there is none or it is unknown. Throws KafkaError if the metadata has a
 * permanent error.
 */
export function currentPartitionLeaderId({ metadata }: Cluster, { topic, partition }: TopicPartition): number {
  const leader = metadata.topics.get(topic)?.partitions[partition]?.leader;
  if (leader !== undefined) return leader;
  const code = metadata.errors.get(topic);
  const refusal = code === undefined ? undefined : KafkaError.ofCode(code, `topic ${topic}`, null, "READ");
  if (refusal !== undefined && !isRetriablePartitionError(refusal)) throw refusal;
  return -1;
}
