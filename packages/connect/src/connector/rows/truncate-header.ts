/** The headers of truncate records and tombstones. */
import type { TopicEnd } from "../topics/topic-records.ts";

/** Marks a record without a key and a value that stands for a truncate record among plain rows. */
export const truncateHeaderName = "__samsa.truncate";

/** Marks the truncate record of a table whose topic also has the rows of other tables. */
export const mergedTablesHeaderName = "__samsa.merged";

/** In addition, if one of those tables has the same schema and name, in another database. */
export const shardedTableHeaderName = "__samsa.sharded";

/** The schema and table of a tombstone. The worker adds it for sinks of rows. */
export const tableHeaderName = "__samsa.table";

/** With it, a truncate record follows its snapshot, and deletes only the keys that this lacks. It is never written. */
export const snapshotStartHeaderName = "__samsa.snapshot.start";

/** The value of that header, as JSON. */
export interface SnapshotStart {
  readonly table: string;
  /** The ends of the table's topics before the snapshot. */
  readonly ends: readonly TopicEnd[];
}
