/** Marks a record without a key and a value that stands for a truncate record among plain rows. */
export const truncateHeader = "__samsa.truncate";
