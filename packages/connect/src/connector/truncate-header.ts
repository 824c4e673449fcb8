/** The headers of truncate records and tombstones. */

/** Marks a record without a key and a value that stands for a truncate record among plain rows. */
export const truncateHeader = "__samsa.truncate";

/** Marks the truncate record of a table whose topic also has the rows of other tables. */
export const mergedTablesHeader = "__samsa.merged";

/** In addition, if one of those tables has the same schema and name, in another database. */
export const shardedHeader = "__samsa.sharded";

/** The schema and table of a tombstone. The worker adds it for sinks of rows. */
export const tableHeader = "__samsa.table";
