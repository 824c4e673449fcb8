/** What happens to a record that cannot be processed: the task stops, or the record is left out, with a dead letter. */
import { messageWithCauses } from "../connect-error.ts";
import { ConverterUnavailableError } from "../converters/index.ts";
import type { RoutedRecord } from "./send-records.ts";
import { type TaskContext, TaskStopped } from "./task-context.ts";

/** Connect's names for where a record has failed. */
export type FailureStage =
  | "TASK_POLL"
  | "TRANSFORMATION"
  | "KEY_CONVERTER"
  | "VALUE_CONVERTER"
  | "HEADER_CONVERTER"
  | "TASK_PUT"
  | "KAFKA_PRODUCE";

export interface BadRecord {
  readonly topic: string;
  readonly partition: number | undefined;
  readonly offset: number | undefined;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
  readonly timestampMs: number | undefined;
  /** Notifies the sender, if there is one that waits. */
  readonly onRefused?: ((reason: string) => void) | undefined;
}

const prefix = "__connect.errors.";

/** For a letter that its topic refuses, too: it says only what it is about. Throws the refusal if it does so already. */
export function deadLetterWithoutPayload({ topic, record }: RoutedRecord, refusal: Error): RoutedRecord {
  if (record.key === null && record.value === null) throw refusal;
  const headers = Array.isArray(record.headers) ? record.headers.filter(({ key }) => key.startsWith(prefix)) : [];
  return { topic, record: { ...record, key: null, value: null, headers } };
}

export class BadRecordReporter {
  readonly #context: TaskContext;

  constructor(context: TaskContext) {
    this.#context = context;
  }

  /**
   * Returns the dead letter, if the connector wants one. Throws TaskStopped if bad records are not tolerated, and the
   * error itself if it is an outage.
   */
  refuse(record: BadRecord, stage: FailureStage, error: unknown): RoutedRecord | undefined {
    if (error instanceof ConverterUnavailableError) throw error;
    const { configuration, logger, counts } = this.#context;
    const { framework, hide } = configuration;
    const { topic, partition, offset } = record;
    const reason = hide(messageWithCauses(error));
    const isTolerated = framework["errors.tolerance"].toLowerCase() === "all";
    const deadLetterTopic = framework["errors.deadletterqueue.topic.name"];
    if (record.onRefused !== undefined && !(isTolerated && deadLetterTopic !== "")) {
      counts.skipped++;
      record.onRefused(reason);
      return undefined;
    }
    const location = offset === undefined ? `for ${topic}` : `at offset ${offset} of ${topic}-${partition}`;
    if (!isTolerated)
      throw new TaskStopped(
        `The record ${location} cannot be processed (${stage}): ${reason.replace(/\.?$/, ".")} To skip such records, set errors.tolerance=all.`,
        { cause: error },
      );
    counts.skipped++;
    if (framework["errors.log.enable"]) {
      const where = framework["errors.log.include.messages"] ? { topic, partition, offset } : {};
      logger.warn(`A record is skipped: ${reason}`, { stage, ...where });
    }
    // A sink that reads its own dead letters would refuse them again, until the disk is full.
    if (deadLetterTopic === "" || (offset !== undefined && topic === deadLetterTopic)) return undefined;
    const context = framework["errors.deadletterqueue.context.headers.enable"]
      ? this.#headers(record, stage, error, reason)
      : [];
    const { key, value, headers } = record;
    // The letter gets the current time, because its retention counts from its timestamp.
    return { topic: deadLetterTopic, record: { key, value, headers: [...headers, ...context] } };
  }

  #headers({ topic, partition, offset, timestampMs }: BadRecord, stage: FailureStage, error: unknown, reason: string) {
    const { configuration, connectorName, task } = this.#context;
    const { name = "Error", stack = "" } = (error ?? {}) as Partial<Error>;
    const values: Readonly<Record<string, string | number | undefined>> = {
      topic,
      partition,
      offset,
      "connector.name": connectorName,
      "task.id": task,
      stage,
      "class.name": configuration.plugin.name,
      "exception.class.name": name,
      "exception.message": reason,
      "exception.stacktrace": configuration.hide(stack),
      timestamp: timestampMs,
    };
    return Object.entries(values).flatMap(([key, value]) =>
      value === undefined ? [] : [{ key: prefix + key, value: Buffer.from(String(value)) }],
    );
  }
}
