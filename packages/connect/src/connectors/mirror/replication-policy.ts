/** The names of copied topics and of MirrorMaker 2's own topics. */

export interface ReplicationPolicyOptions {
  /** Whether topics keep their names. Otherwise they begin with the alias of their source. */
  readonly keepsNames: boolean;
  /** Whether a name such as `A.heartbeats` means the heartbeats of the cluster A, and is not an ordinary topic. */
  readonly hasRemoteHeartbeats: boolean;
  readonly separator: string;
  /** The separator in the names of MirrorMaker 2's own topics. */
  readonly internalSeparator: string;
  readonly source: string;
  readonly target: string;
}

export const heartbeatsTopic = "heartbeats";
/** An ordinary name can have the alias too, as `shop.shop.orders` does. */
const returnsMax = 3;

export class ReplicationPolicy {
  readonly #options: ReplicationPolicyOptions;

  constructor(options: ReplicationPolicyOptions) {
    this.#options = options;
  }

  get keepsNames(): boolean {
    return this.#options.keepsNames;
  }

  /** What the topic is called in the target cluster. */
  remoteTopic(topic: string): string {
    const { source, separator } = this.#options;
    return this.#keepsName(topic) ? topic : source + separator + topic;
  }

  /** `cluster`: the alias of the other cluster. */
  offsetSyncsTopic(cluster: string): string {
    const { internalSeparator: separator } = this.#options;
    return `mm2-offset-syncs${separator}${cluster}${separator}internal`;
  }

  get checkpointsTopic(): string {
    const { source, internalSeparator: separator } = this.#options;
    return `${source}${separator}checkpoints${separator}internal`;
  }

  /** Kafka's and MirrorMaker 2's own topics, but no others that end with `internal` (KIP-1074). */
  isInternal(topic: string): boolean {
    const isOwn = (separator: string): boolean =>
      topic.endsWith(`${separator}checkpoints${separator}internal`) ||
      (topic.startsWith("mm2") && topic.endsWith(`${separator}internal`));
    return /^(?:__|\.)/.test(topic) || isOwn(".") || isOwn(this.#options.internalSeparator);
  }

  isHeartbeats(topic: string): boolean {
    const { hasRemoteHeartbeats, separator } = this.#options;
    return topic === heartbeatsTopic || (hasRemoteHeartbeats && topic.endsWith(separator + heartbeatsTopic));
  }

  /** Whether the topic has come from the target cluster, perhaps through others. Its copy would go round in circles. */
  isFromTarget(topic: string): boolean {
    if (this.#keepsName(topic)) return false;
    const { separator, target } = this.#options;
    for (let rest = topic; ;) {
      const end = rest.indexOf(separator);
      if (end <= 0) return false;
      if (rest.slice(0, end) === target) return true;
      rest = rest.slice(end + separator.length);
    }
  }

  /** Whether the topic is a copy of a copy of a copy of one of the source's topics, in a cycle that the aliases hide. */
  keepsReturning(topic: string, sourceTopics: ReadonlySet<string>): boolean {
    if (this.#keepsName(topic)) return false;
    const prefix = this.#options.source + this.#options.separator;
    const originals = topic.split(prefix).map((_, index, parts) => parts.slice(index + 1).join(prefix));
    return originals.filter((name) => sourceTopics.has(name)).length >= returnsMax;
  }

  /** Heartbeats always name their source, since each cluster has its own. */
  #keepsName(topic: string): boolean {
    return this.#options.keepsNames && !this.isHeartbeats(topic);
  }
}
