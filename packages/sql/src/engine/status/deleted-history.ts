/** Warns that a new view or copy lacks the records that retention has already deleted from its topics. */

import type { Catalogue } from "../catalogue/catalogue.ts";
import type { PersistentQuery } from "../catalogue/persistent-query.ts";
import { tablesWithNewCopies } from "../catalogue/stored-tables.ts";

export const expiredStartNotices = ({ historyStart }: PersistentQuery): string[] =>
  Object.keys(historyStart?.offsets ?? {}).map(
    (topic) => `The first records of ${topic} were deleted before the view began, so it does not include them.`,
  );

/** Warns for each table that gets a new copy, if its topic has lost further records since the former copy began. */
export function expiredRowNotices(before: Catalogue, after: Catalogue): string[] {
  return tablesWithNewCopies(before, after).flatMap(({ name, topic, stored }) => {
    const known = before.sources.get(name)?.stored?.startOffsets ?? [];
    if (!stored.startOffsets.some((offset, partition) => offset > (known[partition] ?? 0))) return [];
    return `The first records of ${topic} were deleted, so the table lacks the rows that were not written since.`;
  });
}
