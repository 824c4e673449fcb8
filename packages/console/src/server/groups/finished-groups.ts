/** Many consumers never commit past a transaction marker, so a group that has read every record keeps a small lag. */
import type { TopicPartition } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import { httpStatusForError } from "../failure.ts";
import { countConsumableRecords } from "../records/count-consumable-records.ts";

export interface GroupPosition extends TopicPartition {
  readonly offset?: number | null | undefined;
  readonly lag?: number | null | undefined;
}

/** A larger lag in a partition is taken to have records. */
const markersMax = 10;
const bytesMax = 4096;
/** The partitions that one call reads. The others get their turn in later calls. */
const readsMax = 200;
const keptMax = 20_000;
const timeoutMs = 2000;

/** Whether a range of offsets has no record, which never changes. */
const resultsOfLogins = new WeakMap<ConsoleContext, Map<string, boolean>>();

/** Returns the ids of the groups whose lag is known to have no record. */
export async function findFinishedGroups(
  context: ConsoleContext,
  groups: ReadonlyMap<string, readonly GroupPosition[]>,
): Promise<ReadonlySet<string>> {
  const results = resultsOfLogins.getOrInsertComputed(context, () => new Map<string, boolean>());
  if (results.size > keptMax) results.clear();
  const keyOf = ({ topic, partition, offset, lag }: GroupPosition): string => `${topic} ${partition} ${offset} ${lag}`;
  const candidates = [...groups]
    .map(([groupId, positions]) => ({ groupId, behind: positions.filter(({ lag }) => (lag ?? 0) > 0) }))
    .filter(({ behind }) => behind.length > 0 && behind.every(({ lag }) => (lag ?? 0) <= markersMax));
  const unknown = candidates.flatMap(({ behind }) => behind).filter((position) => !results.has(keyOf(position)));
  const reads = unknown.slice(0, readsMax).map(async (position) => {
    const { topic, partition, offset, lag } = position;
    const from = offset ?? 0;
    const count = countConsumableRecords(context, topic, partition, from, from + (lag ?? 0), bytesMax);
    // Without READ on the topic, the lag counts as records.
    const { records } = await count.catch((error: unknown) => {
      if (httpStatusForError(error) === 403) return { records: lag };
      throw error;
    });
    results.set(keyOf(position), records === 0);
  });
  await new Deadline(context.clock, timeoutMs).within(Promise.allSettled(reads), "no lag was read").catch(() => {});
  const finished = candidates.filter(({ behind }) => behind.every((position) => results.get(keyOf(position))));
  return new Set(finished.map(({ groupId }) => groupId));
}
