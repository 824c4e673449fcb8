/**
 * Keys that a database treats as equal, such as 1 and 1.0, can be in different partitions. If a row's key changes from one
 * to the other, the deletion can arrive last and remove the new row.
 */
import type { Kafka } from "@samsa/client";
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import { createDecoder, createValuePrinter, UnconvertibleValue } from "@samsa/values";
import type { RowChange, TypedColumnValue } from "./row-change.ts";

function isUnnormalizedNumber({ value = null, type }: Pick<TypedColumnValue, "value" | "type">): boolean {
  if (type?.kind === "list" && Array.isArray(value))
    return value.some((item) => isUnnormalizedNumber({ value: item, type: type.items }));
  if (type?.kind === "json" && typeof value === "string")
    return /\.\d*0(?!\d)/.test(value.replaceAll(/"(?:[^"\\]|\\.)*"/g, ""));
  if (type?.kind === "float32" || type?.kind === "float64") return Object.is(createDecoder(type)(value), -0);
  // The other decimals have a fixed scale.
  if (type?.kind !== "numeric") return false;
  const decoded = createDecoder(type)(value) ?? null;
  return !(decoded instanceof UnconvertibleValue) && /\.\d*0$/.test(createValuePrinter(type)(decoded));
}

/** Of the keys with equal numbers, this is true for all but one. The key of a SQL result does not change. */
export const hasUnnormalizedNumberKey = ({ key, record }: RowChange): boolean =>
  record.key.columns === undefined && [...(key?.values() ?? [])].some(isUnnormalizedNumber);

/** `changes` are those with unnormalized keys. The consumer has the metadata of their topics. */
export function reportUnorderedEqualKeys(kafka: Kafka, changes: readonly RowChange[], report: RaiseProblem): void {
  for (const topic of new Set(changes.map(({ record }) => record.originalTopic)))
    if ((kafka.cluster.metadata.topics.get(topic)?.partitions.length ?? 0) > 1)
      report(
        createProblem(
          "risky-setting",
          topic,
          `The topic ${topic} has several partitions, and keys that the database treats as equal to others, as it does 1.0 and 1. If a row's key changes to an equal one, the copy can lose that row. Use a topic with one partition.`,
        ),
      );
}
