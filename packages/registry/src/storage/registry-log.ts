/**
 * The log behind the registry's state: replays the records of all registries, and writes those of this one.
 *
 * Invariant: the records in `write` were created from a state that contained all earlier records, because no other
 * registry can write between `takeOver` and the next failure.
 */
import { type ReplayedRecord, ReplayedTopic } from "@samsa/client/internals";
import { type Clock, type Logger, messageOf } from "@samsa/env";
import type { SchemasTopicRecord } from "../records/stored-record.ts";
import { RegistryError } from "../registry-error.ts";
import { RegistryState } from "../state/registry-state.ts";
import type { SchemasTopic } from "./schemas-topic.ts";

export interface RegistryLogOptions {
  readonly topic: SchemasTopic;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Brokers forget a producer after a day, so the writer must fence itself again before that. */
const writerMsMax = 12 * 60 * 60 * 1000;

export class RegistryLog {
  readonly #options: RegistryLogOptions;
  #state = new RegistryState();
  readonly #replayed: ReplayedTopic;
  /** When this registry became the writer, in monotonic time; undefined if it must take over first. */
  #writerSinceMs: number | undefined;

  constructor(options: RegistryLogOptions) {
    this.#options = options;
    const clear = (): void => {
      this.#state = new RegistryState();
      this.resign();
    };
    this.#replayed = new ReplayedTopic({
      source: options.topic,
      clock: options.clock,
      logger: options.logger,
      replay: (record) => this.#replay(record),
      onFailure: { clear },
      errorFor: (reason) =>
        reason === "closed"
          ? new RegistryError(503, "The registry is stopping.")
          : new RegistryError(
              50003,
              "Too many requests are waiting for this registry to catch up with the schemas topic.",
            ),
    });
  }

  /** Replaced when all schemas must be read again, because the topic has lost records. */
  get state(): RegistryState {
    return this.#state;
  }

  /** The offset after the last record that is replayed. */
  get nextOffset(): number {
    return this.#replayed.nextOffset;
  }

  /** Resolves when all existing records are replayed. */
  open(): Promise<void> {
    return this.#replayed.open();
  }

  /** Resolves when all records before the offset are replayed. */
  caughtUp(nextOffset: number): Promise<void> {
    return this.#replayed.reached(nextOffset);
  }

  /** The next `write` takes over first, because another registry may have written. */
  resign(): void {
    this.#writerSinceMs = undefined;
  }

  /**
   * Resolves when only this registry can write, and has replayed all records of others. Must be called before the
   * records for `write` are created.
   */
  async becomeWriter(): Promise<void> {
    const { topic, clock } = this.#options;
    if (this.#writerSinceMs !== undefined && clock.monotonicMs() - this.#writerSinceMs < writerMsMax) return;
    this.#writerSinceMs = undefined;
    await topic.takeOver();
    const sinceMs = clock.monotonicMs();
    const fence = this.#state.idsRecord;
    await this.#append([fence]);
    // The replaced record may have contained higher ids, of schemas that were registered and deleted in the meantime.
    const rest = [...this.#state.missingDeletions];
    if (this.#state.idsRecord.value !== fence.value) rest.push(this.#state.idsRecord);
    if (rest.length > 0) await this.#append(rest);
    this.#writerSinceMs = sinceMs;
  }

  /** Resolves when the records are stored and replayed. After an error they may have been stored nevertheless. */
  async write(records: readonly SchemasTopicRecord[]): Promise<void> {
    const sinceMs = this.#writerSinceMs;
    this.#writerSinceMs = undefined;
    await this.#append(records);
    this.#writerSinceMs = sinceMs;
  }

  async close(): Promise<void> {
    this.#replayed.close();
  }

  async #append(records: readonly SchemasTopicRecord[]): Promise<void> {
    await this.caughtUp(await this.#options.topic.append(records));
  }

  #replay({ key, value, offset }: ReplayedRecord): void {
    if (key === null) return;
    try {
      this.#state.replay({ key, value });
    } catch (error) {
      const reason = messageOf(error);
      this.#options.logger.warn(`The record at offset ${offset} of the schemas topic is ignored: ${reason}`);
    }
  }
}
