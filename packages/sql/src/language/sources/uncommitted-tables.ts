/**
 * A table whose CREATE waits for COMMIT has no topic yet, or its name is still that of the table which it replaces.
 * Its transaction knows it by a name that no topic can have, so nothing can take the old rows or locks for its own.
 */

import type { DataSource } from "./source.ts";

const separator = "#";

/** `number` tells the tables of one transaction apart. */
export const uncommittedTopicOf = (topic: string, number: number): string => `${topic}${separator}${number}`;

/** It has only the rows of its transaction, and no other session can use it. */
export const isUncommitted = ({ topic }: Pick<DataSource, "topic">): boolean => topic.includes(separator);

/** The topic that it will have. Any other name stays as it is. */
export const topicAfterCommit = (topic: string): string => topic.split(separator, 1)[0] as string;
