/** The topics that the console only shows on request: those of the brokers, and those of the servers beside them. */

/** By their default names, in Samsa and in Confluent's platform. SQL's have its statements and the state of queries. */
const ofServers = /^(?:_schemas$|connect-(?:configs|offsets|status)$|_samsa-|_confluent-)/;

export function isInternalTopic({
  name,
  isInternal,
}: {
  readonly name: string;
  readonly isInternal: boolean;
}): boolean {
  return isInternal || ofServers.test(name);
}
