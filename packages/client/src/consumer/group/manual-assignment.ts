/**
 * The partitions of a consumer that is not a member of a group: the named ones, or all partitions of its topics,
 * including new ones. A missing topic is read as soon as it exists.
 */
import type { Cluster } from "../../cluster/cluster.ts";
import { Deadline } from "../../cluster/deadline.ts";
import type { GroupIdentity } from "../../offsets/group-identity.ts";
import { isRetriablePartitionError } from "../../offsets/retriable-errors.ts";
import { formatTopicPartition, type TopicPartition } from "../../offsets/topic-partition.ts";
import { InterruptibleHeartbeatWait } from "./heartbeat-delay.ts";
import type { AssignmentListener, Membership } from "./membership.ts";
import type { SubscribedTopics } from "./subscribed-topics.ts";

const lookMs = 5000;
const missingLookMs = 1000;
const topicTimeoutMs = 30_000;

export class ManualAssignment implements Membership {
  /** A consumer without membership may still commit offsets, as long as the group has no members. */
  readonly identity: GroupIdentity | undefined;
  readonly #cluster: Cluster;
  readonly #requested: readonly TopicPartition[] | SubscribedTopics;
  readonly #pause: InterruptibleHeartbeatWait;
  #owned: readonly TopicPartition[] = [];
  #owner: AssignmentListener | undefined;
  #isOver = false;

  constructor(cluster: Cluster, requested: readonly TopicPartition[] | SubscribedTopics, groupId?: string) {
    this.#cluster = cluster;
    this.#requested = requested;
    this.#pause = new InterruptibleHeartbeatWait(cluster.world.clock);
    this.identity = groupId === undefined ? undefined : { groupId, memberId: "", instanceId: null, generation: -1 };
  }

  start(owner: AssignmentListener): void {
    this.#owner = owner;
    if ("now" in this.#requested)
      this.#watchTopics(owner, this.#requested).catch((error: unknown) => owner.failed(error));
    else if (this.#owned.length === 0) this.#assign(owner, this.#requested);
  }

  expedite(): void {
    this.#pause.end();
  }

  /** No other members wait for the partitions. */
  abandon(): void {}

  async leave(deadline: Deadline): Promise<void> {
    this.#isOver = true;
    this.#pause.end();
    if (this.identity !== undefined && this.#owner !== undefined) await deadline.wait(this.#owner.revoked(this.#owned));
  }

  #assign(owner: AssignmentListener, added: readonly TopicPartition[]): void {
    this.#owned = [...this.#owned, ...added];
    if (added.length > 0) owner.assigned(added);
  }

  async #watchTopics(owner: AssignmentListener, topics: SubscribedTopics): Promise<void> {
    while (!this.#isOver) {
      const names = await this.#namesNow(topics).catch((error: unknown) => {
        // If partitions were found before, the consumer waits until the outage is over.
        if (this.#owned.length > 0 && isRetriablePartitionError(error)) return undefined;
        throw error;
      });
      if (this.#isOver) return;
      if (names !== undefined) await this.#take(owner, names);
      const isMissing = names?.some((name) => !this.#cluster.metadata.topics.has(name)) === true;
      await this.#pause.wait(isMissing ? missingLookMs : lookMs, { background: true });
    }
  }

  /** Rejects if none of the topics exists in time. */
  async #namesNow(topics: SubscribedTopics): Promise<readonly string[]> {
    const cluster = this.#cluster;
    const deadline = new Deadline(cluster.world.clock, topicTimeoutMs);
    const names = await topics.now(cluster, deadline);
    for (const name of names) cluster.trackTopic(name);
    const { topics: known } = cluster.metadata;
    if (cluster.isOld || names.some((name) => !known.has(name))) await cluster.refresh(deadline);
    if (names.length > 0 && !names.some((name) => cluster.metadata.topics.has(name)))
      await Promise.any(names.map((name) => cluster.topic(name, deadline))).catch((error: AggregateError) => {
        throw error.errors[0];
      });
    return names;
  }

  async #take(owner: AssignmentListener, names: readonly string[]): Promise<void> {
    const requested = new Set(names);
    const gone = this.#owned.filter(({ topic }) => !requested.has(topic));
    this.#owned = this.#owned.filter(({ topic }) => requested.has(topic));
    if (gone.length > 0) await owner.revoked(gone);
    const owned = new Set(this.#owned.map(formatTopicPartition));
    const { topics } = this.#cluster.metadata;
    const now = names.flatMap((topic) =>
      (topics.get(topic)?.partitions ?? []).map(({ partition }) => ({ topic, partition })),
    );
    this.#assign(
      owner,
      now.filter((partition) => !owned.has(formatTopicPartition(partition))),
    );
  }
}
