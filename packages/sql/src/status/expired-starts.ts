/** A new view lacks the records that its sources have already deleted. */
import type { PersistentQuery } from "../catalogue/persistent-query.ts";

export const expiredStartNotices = ({ historyStart }: PersistentQuery): string[] =>
  Object.keys(historyStart?.offsets ?? {}).map(
    (topic) => `The first records of ${topic} were deleted before the view began, so it does not include them.`,
  );
