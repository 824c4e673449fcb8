/** The topic whose markers say which letters of a dead letter topic were redriven or discarded. */
export const resolvedTopicOf = (topic: string): string => `${topic}.resolved`;
