/** The headers of truncate records and tombstones. */

/** Marks a record without a key and a value that stands for a truncate record among plain rows. */
export const truncateHeaderName = "__samsa.truncate";

/** Marks the truncate record of a table whose topic also has the rows of other tables. */
export const mergedTablesHeaderName = "__samsa.merged";

/** In addition, if one of those tables has the same schema and name, in another database. */
export const shardedTableHeaderName = "__samsa.sharded";

/** The schema and table of a tombstone. The worker adds it for sinks of rows. */
export const tableHeaderName = "__samsa.table";
