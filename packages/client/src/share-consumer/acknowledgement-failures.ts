/**
 * Notifies the application of records that may be delivered again although it has accepted or rejected them, because
 * the acknowledgement failed.
 */
import type { Logger } from "@samsa/env";
import { KafkaError } from "../kafka-error.ts";
import type { TopicPartitionOffset } from "../offsets/topic-partition.ts";
import { acknowledgeTypeCodes } from "./acknowledgements.ts";
import type { PartitionAcknowledgements } from "./share-session.ts";

type OnRefused = (records: readonly TopicPartitionOffset[], error: KafkaError) => unknown;

export class AcknowledgementFailures {
  readonly #logger: Logger;
  readonly #onRefused: OnRefused | undefined;
  #first: KafkaError | undefined;

  constructor(logger: Logger, onRefused: OnRefused | undefined) {
    this.#logger = logger;
    this.#onRefused = onRefused;
  }

  /** A failed release is ignored, because the records are delivered again anyway. */
  add({ partition: { topic, partition }, ranges }: PartitionAcknowledgements, error: unknown): void {
    const records = ranges
      .filter(({ type }) => type === acknowledgeTypeCodes.accept || type === acknowledgeTypeCodes.reject)
      .flatMap(({ first, last }) => Array.from({ length: last - first + 1 }, (_, index) => first + index))
      .map((offset) => ({ topic, partition, offset }));
    if (records.length === 0) return;
    const refusal = KafkaError.is(error) ? error : new KafkaError("UNKNOWN_SERVER_ERROR", String(error));
    this.#first ??= refusal;
    if (this.#onRefused !== undefined) void this.#call(this.#onRefused, records, refusal);
    else
      this.#logger.warn("Records may be delivered again, because their acknowledgement failed", {
        partition: `${topic}-${partition}`,
        offset: records[0]?.offset,
        records: records.length,
        error: refusal.message,
      });
  }

  /** Throws the first failure since the last call. */
  throwFirst(): void {
    const first = this.#first;
    this.#first = undefined;
    if (first !== undefined) throw first;
  }

  /** Never rejects. */
  async #call(onRefused: OnRefused, records: readonly TopicPartitionOffset[], refusal: KafkaError): Promise<void> {
    try {
      await onRefused(records, refusal);
    } catch (error) {
      this.#logger.error("onRefused threw an error", { error });
    }
  }
}
