/**
 * Which replicas of this node are throttled, from the topic configurations `leader.replication.throttled.replicas` and
 * the follower's: lists of `partition:broker` or `*`.
 */
import type { MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";

type Role = "leader" | "follower";

const none: ReadonlySet<string> = new Set();

export class ThrottledReplicas {
  readonly #nodeId: number;
  #configurations: MetadataImage["configurations"] | undefined;
  /** By role and topic. Cleared when the configurations change. */
  readonly #lists = {
    leader: new Map<string, ReadonlySet<string>>(),
    follower: new Map<string, ReadonlySet<string>>(),
  };

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  isThrottled({ configurations }: MetadataImage, role: Role, topic: string, partition: number): boolean {
    if (configurations !== this.#configurations) {
      this.#configurations = configurations;
      this.#lists.leader.clear();
      this.#lists.follower.clear();
    }
    const lists = this.#lists[role];
    let list = lists.get(topic);
    if (list === undefined) {
      const key = `${role}.replication.throttled.replicas`;
      const text = configurations.properties(configResourceType.topic, topic).get(key)?.trim() ?? "";
      list = text === "" ? none : new Set(text.split(",").map((entry) => entry.trim()));
      lists.set(topic, list);
    }
    return list !== none && (list.has("*") || list.has(`${partition}:${this.#nodeId}`));
  }
}
