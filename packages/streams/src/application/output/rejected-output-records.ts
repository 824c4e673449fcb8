/**
 * Finds results of a transaction that their topics reject, for example because they are too large.
 *
 * A failed commit only indicates that there is one. So the records since the last commit are processed again, with each
 * result in a batch of its own, which identifies the rejected one. Then they are processed once more, and the rejected
 * result is treated as a bad record.
 */

import { KafkaError, type KafkaErrorCode } from "@samsa/client";
import type { OutgoingRecord, TopicRecord } from "../../records/topic-record.ts";
import type { Sending } from "./held-record.ts";

/** Errors with which a topic rejects a single record. All others concern the topic, the brokers or the application. */
const refusals: ReadonlySet<KafkaErrorCode> = new Set([
  "MESSAGE_TOO_LARGE",
  "RECORD_LIST_TOO_LARGE",
  "INVALID_RECORD",
  "INVALID_TIMESTAMP",
  "BAD_OPTION",
  "BAD_VALUE",
]);

export function isRecordRefusal(error: unknown): boolean {
  return KafkaError.is(error) && refusals.has(error.code);
}

/**
 * After this many commits without a rejection the result will not come again, because steps may be nondeterministic.
 */
const commitsMax = 1000;

export class RejectedOutputRecords {
  /** The errors, keyed by the topic and key of the result and the record that it comes from. */
  readonly #errors = new Map<string, unknown>();
  /** The rejected results that were met again since the last commit. */
  readonly #met = new Set<string>();
  readonly #seen = new Set<unknown>();
  #hasFound = false;
  #isSeeking = false;
  #commits = 0;

  /** Whether each result must be watched. */
  get isSeeking(): boolean {
    return this.#isSeeking;
  }

  /** Called when a commit has failed. Returns false if no result is the cause, or if it cannot be found. */
  seek(error: unknown): boolean {
    if (!isRecordRefusal(error)) return false;
    if (this.#isSeeking && !this.#hasFound) return false;
    this.#isSeeking = true;
    this.#hasFound = false;
    this.#commits = 0;
    this.#met.clear();
    return true;
  }

  watch(sent: Sending, result: OutgoingRecord, source: TopicRecord | undefined): void {
    sent.catch((error: unknown) => {
      // In a transaction all other records fail with the same error.
      if (this.#seen.has(error)) return;
      this.#seen.add(error);
      this.#errors.set(resultIdOf(result, source), error);
      this.#hasFound = true;
    });
  }

  /** Returns the error with which this result was rejected before. */
  errorOf(result: OutgoingRecord, source: TopicRecord | undefined): unknown {
    if (this.#errors.size === 0) return undefined;
    const resultId = resultIdOf(result, source);
    const error = this.#errors.get(resultId);
    if (error !== undefined) this.#met.add(resultId);
    return error;
  }

  /** Rejected results that were met before this commit will not come again, so they are dropped. */
  committed(): void {
    for (const resultId of this.#met) this.#errors.delete(resultId);
    const isOver = this.#met.size > 0 && this.#errors.size === 0;
    this.#met.clear();
    if (!isOver && ++this.#commits < commitsMax) return;
    this.#isSeeking = false;
    this.#errors.clear();
    this.#seen.clear();
  }
}

function resultIdOf({ topic, key }: OutgoingRecord, source: TopicRecord | undefined): string {
  const from = source === undefined ? "a timer" : `${source.topic}-${source.partition}@${source.offset}`;
  return `${from} ${topic} ${key?.toString("latin1")}`;
}
