/** The only error that a task throws for errors in its steps. `cause` is the original one. */
import { messageOfThrown } from "@samsa/client/internals";
import type { TopicRecord } from "../records/topic-record.ts";

/** A step has thrown, or its record cannot be serialized or deserialized. `cause` is the original error. */
export class StepError extends Error {
  override readonly name = "StepError";
  /** The name of the step, as in `builder.describe()`. */
  readonly step: string;
  /** The input record that led to the error; undefined if a timer or the record cache did. */
  readonly record: TopicRecord | undefined;
  /** @internal */
  readonly label: string;

  constructor(step: string, record: TopicRecord | undefined, cause: unknown, hint = "", label: string = step) {
    const where =
      record === undefined ? " in a timer" : ` at offset ${record.offset} of ${record.topic}-${record.partition}`;
    super(`${label} failed${where}: ${messageOfThrown(cause)}${hint}`, { cause });
    this.step = step;
    this.record = record;
    this.label = label;
    Object.defineProperty(this, "label", { enumerable: false });
  }
}

/**
 * Prepares an error that may be uncaught. Node then prints a Buffer as rows of numbers, but calls no getter. A spread
 * and JSON still have the record.
 */
export function withReadableRecord(error: StepError): StepError {
  const { record } = error;
  if (record === undefined) return error;
  Object.defineProperty(error, "record", { get: () => record });
  return Object.assign(error, { input: { key: preview(record.key), value: preview(record.value) } });
}

const previewBytesMax = 200;

function preview(bytes: Buffer | null): string | null {
  return bytes && `${bytes.toString("utf8", 0, previewBytesMax)}${bytes.length > previewBytesMax ? "…" : ""}`;
}
