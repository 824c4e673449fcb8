/** Transforms can drop a truncate record, or the old row of a table without a key. Sinks would then keep too many rows. */

import { createProblem, type Problem } from "@samsa/health/problems";
import { isDebeziumEnvelope, isPlainObject, placeholderPredicate } from "@samsa/values";
import type { Data } from "../connector/index.ts";
import { truncateHeaderName } from "../connector/rows/truncate-header.ts";
import type { TaskContext } from "../tasks/task-context.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord } from "../transforms/index.ts";

export const isTruncateEvent = (data: Data): boolean =>
  isPlainObject(data.value) && data.value.op === "t" && isChangeEvent(data);

const hasTruncateHeader = ({ headers }: Pick<ConnectRecord, "headers">): boolean =>
  headers.some(({ key }) => key === truncateHeaderName);

/** `changed`: the result of the transforms. */
export function transformsDroppedTruncate(given: ConnectRecord, changed: ConnectRecord | undefined): boolean {
  if (changed !== undefined && (changed.value.value !== null || hasTruncateHeader(changed))) return false;
  return isTruncateEvent(given.value) || hasTruncateHeader(given);
}

const droppedTruncateProblem = (topic: string): Problem =>
  createProblem(
    "transform-mismatch",
    topic,
    `The table of ${topic} was truncated or is read again, but a transform has dropped that record, so copies keep its earlier rows. The transform unwrap keeps such records if the source has column.propagate.source.type=.*`,
  );

/** Whether the transforms have left nothing that identifies the row of an update or a deletion. */
export function transformsDroppedBeforeImage(given: ConnectRecord, changed: ConnectRecord): boolean {
  const event = given.value.value;
  if ((given.key.value ?? changed.key.value ?? null) !== null || !isChangeEvent(given.value)) return false;
  if (!isPlainObject(event) || (event.op !== "u" && event.op !== "d")) return false;
  return !isChangeEvent(changed.value);
}

const droppedBeforeImageProblem = (topic: string): Problem =>
  createProblem(
    "transform-mismatch",
    topic,
    `The table of ${topic} has no key, and a transform has dropped the old row of an update or a deletion, so copies keep that row. Give the table a key, set message.key.columns in the source, or remove the transform unwrap.`,
  );

/** Returns the check for the result of a connector's transforms. */
export function createTransformCheck({
  configuration,
  problems,
}: TaskContext): (given: ConnectRecord, changed: ConnectRecord | undefined) => void {
  const placeholder = configuration.own["unavailable.value.placeholder"];
  let isPlaceholder = typeof placeholder === "string" ? placeholderPredicate(placeholder) : undefined;
  return (given, changed) => {
    if (changed === given) return;
    if (transformsDroppedTruncate(given, changed)) problems.raise(droppedTruncateProblem(given.topic));
    if (changed && transformsDroppedBeforeImage(given, changed)) problems.raise(droppedBeforeImageProblem(given.topic));
    const { value } = given.value;
    const row = isDebeziumEnvelope(value) ? value.after : value;
    if (isPlaceholder === undefined || !isPlainObject(row) || !Object.values(row).some(isPlaceholder)) return;
    isPlaceholder = undefined;
    const detail =
      "Updates omit large values that they leave unchanged. Copies can lose these if a transform routes, rekeys, nests or filters rows. With REPLICA IDENTITY FULL, PostgreSQL always sends them.";
    problems.raise(createProblem("risky-setting", "transforms", detail));
  };
}
