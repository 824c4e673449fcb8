/**
 * The `s3` sink of 0.4 named a folder by the topic before the transforms, and 0.5 by the topic after them. The store
 * shows which of them has last written a topic, because only 0.5 and later mark its id.
 */

/** The parts of a key follow `topics.dir`. */
export interface MarkedFolders {
  /** Whether any key begins with these parts. */
  has(parts: readonly string[]): Promise<boolean>;
  /** Writes an empty object. */
  mark(parts: readonly string[]): Promise<void>;
}

/** Call it before the topic's id is marked: another task that finds the id must also find this decision. */
export async function keepsOriginalFolder(topic: string, { has, mark }: MarkedFolders): Promise<boolean> {
  const decision = ["_topic-ids", topic, "folder=original"];
  if (await has(["_topic-ids", topic, "id="])) return has(decision);
  if (!(await has([topic, "partition="]))) return false;
  await mark(decision);
  return true;
}
