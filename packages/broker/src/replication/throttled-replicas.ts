/**
 * Which replicas of this node are throttled, from the topic configurations `leader.replication.throttled.replicas` and
 * the follower's: lists of `partition:broker` or `*`.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";

type Role = "leader" | "follower";

export class ThrottledReplicas {
  readonly #nodeId: number;
  #configurations: MetadataImage["configurations"] | undefined;
  /** By role and topic; undefined if no replica is throttled. Cleared when the configurations change. */
  readonly #lists = new Map<string, ReadonlySet<string> | undefined>();

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  isThrottled({ configurations }: MetadataImage, role: Role, topic: string, partition: number): boolean {
    if (configurations !== this.#configurations) {
      this.#configurations = configurations;
      this.#lists.clear();
    }
    const key = `${role}.replication.throttled.replicas`;
    const listKey = `${role} ${topic}`;
    let list = this.#lists.get(listKey);
    if (list === undefined && !this.#lists.has(listKey)) {
      const text = configurations.properties(configResourceType.topic, topic).get(key)?.trim() ?? "";
      list = text === "" ? undefined : new Set(text.split(",").map((entry) => entry.trim()));
      this.#lists.set(listKey, list);
    }
    return list !== undefined && (list.has("*") || list.has(`${partition}:${this.#nodeId}`));
  }
}
