/** Logs the brokers for which partitions with a running replica have waited for a session, once for each set of them. */
import type { Logger } from "@samsa/env";
import type { ControllerState } from "../operation/control-operation.ts";
import type { TopicAndPartitionImage } from "../partitions/partition-elections.ts";
import { isLiveBroker } from "../replicas/broker-availability.ts";

export class AwaitedBrokersLog {
  readonly #logger: Logger;
  #brokers = "";
  /** Infinite if there is nothing to log. */
  #dueMs = Number.POSITIVE_INFINITY;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Returns the time at which it must be called again, which may be infinite. */
  update({ image, nowMs, config }: ControllerState, leaderless: readonly TopicAndPartitionImage[]): number {
    const isLive = (id: number): boolean => isLiveBroker(image.cluster, id);
    const waiting = leaderless
      .map(({ partition }) => partition.replicas)
      .filter((replicas) => replicas.some(isLive) && !replicas.every(isLive));
    const brokers = [...new Set(waiting.flat())]
      .filter((id) => !isLive(id))
      .sort((a, b) => a - b)
      .join();
    if (brokers !== this.#brokers)
      this.#dueMs = brokers === "" ? Number.POSITIVE_INFINITY : nowMs + config.sessionTimeoutMs;
    this.#brokers = brokers;
    if (nowMs < this.#dueMs) return this.#dueMs;
    this.#logger.warn(
      "Partitions have no leader until brokers return that may have records which the running replicas lack. Start these brokers, or give up those records: samsa elect-leaders --election-type unclean --all-topic-partitions",
      { brokers, partitions: waiting.length },
    );
    this.#dueMs = Number.POSITIVE_INFINITY;
    return this.#dueMs;
  }
}
