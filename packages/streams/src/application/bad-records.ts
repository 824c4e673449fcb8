/** Decides what happens to a record that cannot be read, or for which a step throws. */
import { KafkaError } from "@samsa/client";
import { reasonOf, stackOf } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";
import type { HeaderToWrite } from "@samsa/protocol/records";
import { requireSynchronous } from "../checks/synchronous.ts";
import type { OutgoingRecord, TopicRecord } from "../records/topic-record.ts";
import { LateRedriveError } from "../runtime/late-records.ts";
import { StepError, withReadableRecord } from "../runtime/step-error.ts";

/**
 * `stop` ends the application; the record is processed again after a restart. `skip` continues with the next record.
 * `deadLetterTopic` receives the record unchanged, with headers for the error and the record's origin. A timer that
 * fails has no record: unless the choice is `stop`, it runs again at its next time.
 */
export type BadRecordChoice = "stop" | "skip" | { readonly deadLetterTopic: string };

/** What follows if a record cannot be read or processed: a choice, or a function that returns one for each error. */
export type OnBadRecord = BadRecordChoice | ((error: StepError) => BadRecordChoice);

export interface BadRecordContext {
  readonly logger: Logger;
  readonly applicationId: string;
  readonly nowMs: number;
  /** Undefined for global tables: every instance reads the same record, and none of them writes it anywhere. */
  readonly send: ((record: OutgoingRecord) => unknown) | undefined;
}

/** Throws the error if the application must end: on `stop`, and whenever the disk has failed and not the record. */
export function handleBadRecord(error: StepError, onBadRecord: OnBadRecord, context: BadRecordContext): void {
  const { logger, send } = context;
  if (isStorageError(error)) throw error;
  // A late record never stops an application.
  const isLate = error.cause instanceof LateRedriveError;
  if (onBadRecord === "stop" && !isLate && error.record !== undefined)
    throw withReadableRecord(
      new StepError(error.step, error.record, error.cause, " (onBadRecord can skip the record)", error.label),
    );
  const choice = typeof onBadRecord === "function" ? requireSynchronous(onBadRecord(error)) : onBadRecord;
  if (choice === "stop" && !isLate) throw withReadableRecord(error);
  if (error.record === undefined) {
    logger.warn(`A result without an input record is skipped, and a timer will run again: ${error.message}`);
    return;
  }
  if (typeof choice === "string" || send === undefined) {
    logger.warn(`A record is skipped: ${error.message}`);
    return;
  }
  logger.warn(`A record is sent to the dead letter topic ${choice.deadLetterTopic}: ${error.message}`);
  send(deadLetter(error, error.record, choice.deadLetterTopic, context));
}

export function isStorageError({ cause }: StepError): boolean {
  return KafkaError.is(cause) && cause.code === "KAFKA_STORAGE_ERROR";
}

/** The first six headers are those of Kafka Streams. The letter has the current time, from which a retention would count. */
function deadLetter(
  { cause, message }: StepError,
  record: TopicRecord,
  topic: string,
  { applicationId, nowMs }: BadRecordContext,
): OutgoingRecord {
  const { key, value, timestamp, headers } = record;
  const header = (name: string, text: string): HeaderToWrite => ({ key: `__streams.errors.${name}`, value: text });
  const error = Error.isError(cause) ? cause : undefined;
  const effect = cause instanceof LateRedriveError ? "late" : record.effect;
  // A redrive must not restore a time that was the reason of the failure.
  const hasBadTime = KafkaError.is(cause) && cause.code === "INVALID_TIMESTAMP";
  return {
    topic,
    partition: undefined,
    key,
    value,
    timestamp: nowMs,
    isCopy: true,
    headers: [
      ...headers,
      header("exception", error?.name ?? "Error"),
      header("message", (error && reasonOf(error)) || reasonOf(message)),
      header("stacktrace", error === undefined ? "" : stackOf(error)),
      header("topic", record.topic),
      header("partition", String(record.partition)),
      header("offset", String(record.offset)),
      header("group", applicationId),
      header("timestamp", String(hasBadTime ? nowMs : timestamp)),
      ...(effect === undefined ? [] : [header("effect", effect)]),
    ],
  };
}
