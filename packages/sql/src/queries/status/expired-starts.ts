/** A new view lacks the records that its sources have already deleted. */
import type { Kafka } from "@samsa/client";
import type { DataSource } from "../../sources/source.ts";

interface SourceRange {
  readonly topic: string;
  readonly start: number;
  readonly end: number;
}

/** Returns one for each partition, in their order. A missing topic has none. */
export async function fetchSourceRanges(
  kafka: Kafka,
  sources: readonly DataSource[],
  options: { readonly timeoutMs: number },
): Promise<SourceRange[]> {
  const { topics, records } = kafka.admin();
  const described = await topics.describe([...new Set(sources.map(({ topic }) => topic))], options);
  const all = described.flatMap(({ name: topic, partitions = [] }) =>
    partitions.map((_, partition) => ({ topic, partition })),
  );
  const [starts, ends] = await Promise.all([
    records.offsets(all, "earliest", options),
    records.offsets(all, "latest", { ...options, isolation: "read_uncommitted" }),
  ]);
  for (const { error } of [...starts, ...ends]) if (error !== undefined) throw error;
  return all.map(({ topic }, index) => ({ topic, start: starts[index]?.offset ?? 0, end: ends[index]?.offset ?? 0 }));
}

export function expiredTopicsOf(ranges: readonly SourceRange[]): string[] {
  return [...new Set(ranges.flatMap(({ topic, start }) => (start > 0 ? [topic] : [])))];
}

export const expiredStartNotice = (topic: string): string =>
  `The first records of ${topic} were deleted before the view began, so it does not include them.`;
