/**
 * Repartition topics have no retention limit, so committed records are deleted from time to time. What another group or
 * a backup still needs is deleted later. The expired records of changelogs are deleted at the same times.
 */
import type { Kafka } from "@samsa/client";
import { ProcessedRecords } from "@samsa/client/internals";
import type { Logger, Timer } from "@samsa/env";

export interface ProcessedOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

const intervalMs = 30_000;

export interface RepartitionTopicPurgerOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  /** The committed offsets of the application's own repartition topics on this instance. */
  readonly committed: () => readonly ProcessedOffset[];
  /** The offsets of its changelogs before which all records have expired. */
  readonly expired: () => Promise<readonly ProcessedOffset[]>;
}

export class RepartitionTopicPurger {
  readonly #options: RepartitionTopicPurgerOptions;
  /** The offset up to which records were deleted, by partition. */
  readonly #purged = new Map<string, number>();
  readonly #processed: ProcessedRecords;
  #timer: Timer | undefined;
  #isOver = false;

  constructor(options: RepartitionTopicPurgerOptions) {
    this.#options = options;
    this.#processed = new ProcessedRecords(options.kafka);
    this.#wait();
  }

  stop(): void {
    this.#isOver = true;
    this.#timer?.cancel();
  }

  #wait(): void {
    const { kafka, logger } = this.#options;
    this.#timer = kafka.cluster.world.clock.setTimer(
      intervalMs,
      () =>
        void this.purge()
          .catch((error: unknown) =>
            logger.debug("Deleting records of internal topics failed and will be retried", { error }),
          )
          .finally(() => {
            if (!this.#isOver) this.#wait();
          }),
    );
  }

  async purge(): Promise<void> {
    await this.#delete(this.#options.committed());
    await this.#delete(await this.#options.expired());
  }

  async #delete(offsets: readonly ProcessedOffset[]): Promise<void> {
    const nameOf = ({ topic, partition }: ProcessedOffset): string => `${topic}-${partition}`;
    const done = offsets.filter((each) => each.offset > (this.#purged.get(nameOf(each)) ?? 0));
    for (const outcome of await this.#processed.delete(done))
      if (outcome.error === undefined) this.#purged.set(nameOf(outcome), outcome.lowWatermark);
  }
}
