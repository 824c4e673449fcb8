/** Who may read and change tables. */

/** The requesting user's permissions for topics. A table has the permissions of its topic. */
export interface CatalogPermissions {
  /** Returns those that the user may read. */
  readable(topics: readonly string[]): Promise<ReadonlySet<string>>;
  /**
   * Rejects if the user has no permission, also if the topic is undefined because there is no such table. With
   * `mayBeDeleted`, WRITE is enough for a topic that does not exist.
   */
  require(
    right: "READ" | "WRITE" | "DELETE",
    topic: string | undefined,
    options?: { readonly mayBeDeleted: boolean },
  ): Promise<void>;
}
