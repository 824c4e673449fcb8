/** The headers of truncate records. */

/** Marks a record without a key and a value that stands for a truncate record among plain rows. */
export const truncateHeader = "__samsa.truncate";

/** Marks the truncate record of a table whose topic also has the rows of other tables. */
export const mergedTablesHeader = "__samsa.merged";
