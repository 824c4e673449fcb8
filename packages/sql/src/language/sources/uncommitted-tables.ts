/**
 * Names the topic of a table whose CREATE TABLE is in an open transaction. Such a table has no topic yet, or a table
 * that it replaces still has that topic. So until COMMIT it gets a name that no topic can have, such as `orders#1`, and
 * nothing can mistake the old table's rows or locks for its own.
 */

import type { DataSource } from "./source.ts";

const separator = "#";

/** `number` tells the tables of one transaction apart. */
export const uncommittedTopicOf = (topic: string, number: number): string => `${topic}${separator}${number}`;

/** Such a table has only the rows of its transaction, and no other session can use it. */
export const isUncommitted = ({ topic }: Pick<DataSource, "topic">): boolean => topic.includes(separator);

/** The topic that the table will have. Any other name stays as it is. */
export const topicAfterCommit = (topic: string): string => topic.split(separator, 1)[0] as string;
