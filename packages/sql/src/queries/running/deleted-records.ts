/** The report of a query whose next records were deleted, or whose topic was created again. */
import type { DeletedRecords } from "@samsa/client";
import type { ProcessingError } from "../../graph/graph-context.ts";

export const deletedRecordsError = ({ topic, partition, offset, nextOffset }: DeletedRecords): ProcessingError => ({
  doing: `fetching ${topic}`,
  reason: `${topic}-${partition} no longer has offset ${offset}, so the query continues at ${nextOffset}. Its result may lack rows or keep outdated ones.`,
});
