/** A pattern can match more than its author thinks, such as the changelog of an application or the jobs of a queue. */
import type { Admin } from "@samsa/client";
import type { TopicInfo } from "@samsa/client/internals";
import { splitCommaList } from "@samsa/env";
import { StartError } from "../calling/start-error.ts";

/** Throws `StartError` if only a pattern has selected a topic that has records, or whose offsets are unknown. */
export async function refuseUnnamedLoss(
  admin: Admin,
  selected: readonly TopicInfo[],
  requested: readonly string[],
): Promise<void> {
  const named = new Set(splitCommaList(requested.join()));
  const partitions = selected
    .filter(({ name }) => !named.has(name))
    .flatMap(({ name: topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
  if (partitions.length === 0) return;
  const starts = await admin.records.offsets(partitions, "earliest");
  const ends = await admin.records.offsets(partitions, "latest");
  const filled = ends.filter(({ offset }, index) => offset === undefined || offset !== starts[index]?.offset);
  if (filled.length === 0) return;
  const lost = [...new Set(filled.map(({ topic }) => topic))].join(", ");
  const names = selected.map(({ name }) => name).join(" ");
  throw new StartError(
    `Nothing was deleted, because the pattern matches topics with records: ${lost}. To delete them, name them: samsa topics delete ${names}`,
  );
}
