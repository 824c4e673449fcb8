/** Waits until a group has committed the offsets of all records that its topics had at the start. */
import type { Deadline } from "../../cluster/deadline.ts";
import { fetchOnce } from "../../consumer/reading/fetch-once.ts";
import { KafkaError } from "../../kafka-error.ts";
import { formatTopicPartition, type TopicPartition, type TopicPartitionOffset } from "../../offsets/topic-partition.ts";
import { RecordsAdmin } from "../records.ts";
import { type AdminRequestSender, successful } from "../requests/requests.ts";
import { describeGroupWithTopics, unlessNone } from "./describe-group.ts";
import { GroupOffsets } from "./group-offsets.ts";
import type { ShareGroupsAdmin } from "./share-groups.ts";

/** A partition in which a group has not caught up. */
export interface PartitionBehind extends TopicPartition {
  /** The number of offsets that the group still has to commit. */
  readonly records: number;
}

/** Resolves when the due jobs in a queue's scheduler have had an attempt, and at once if the name has no scheduler. */
export type AwaitScheduledJobs = (
  queue: string,
  deadline: Deadline,
  onProgress: (behind: PartitionBehind) => void,
) => Promise<void>;

export interface GroupWaiterOptions {
  readonly awaitScheduledJobs: AwaitScheduledJobs;
  readonly requests: AdminRequestSender;
  readonly shareGroups: ShareGroupsAdmin;
  readonly deadline: Deadline;
  readonly onProgress: ((behind: readonly PartitionBehind[]) => void) | undefined;
}

interface Target extends TopicPartition {
  readonly end: number;
  /** The group has no record left before this offset. */
  position: number;
  /** The offset of the last record that was found unprocessed, which need not be read again. */
  unprocessed: number;
}

const pollMs = { first: 10, max: 250 };
const probeBytesMax = 16_384;
const namedPartitionsMax = 20;

export class GroupWaiter {
  readonly #groupId: string;
  readonly #options: GroupWaiterOptions;
  #type = "";
  #pollMs = pollMs.first;
  /** Why the wait is not over, for the error of a timeout. */
  #reason: string | undefined;

  constructor(groupId: string, options: GroupWaiterOptions) {
    this.#groupId = groupId;
    this.#options = options;
  }

  async wait(): Promise<void> {
    try {
      let topics = await this.#findTopics();
      for (; topics.length === 0; topics = await this.#findTopics()) await this.#pause();
      if (this.#type === "share") await this.#awaitScheduledJobs();
      // A streams application reads its own output, and the brokers do not know which topics it writes. Each round
      // takes the records through one more of its topics.
      let reached = "";
      for (let rounds = this.#type === "streams" ? topics.length : 1; rounds > 0; rounds--) {
        const targets = await this.#findTargets(topics);
        const ends = targets.map(({ end }) => end).join();
        if (ends === reached) return;
        await this.#reach(targets);
        reached = ends;
      }
    } catch (error) {
      const { deadline } = this.#options;
      if (this.#reason === undefined || !KafkaError.is(error) || !error.retriable) throw error;
      throw deadline.error(
        `waiting for group ${this.#groupId}`,
        new KafkaError("TIMED_OUT", this.#reason, { cause: error }),
      );
    }
  }

  /** The share group of a queue gets a job with an id, a group or a priority only when the job may start. */
  async #awaitScheduledJobs(): Promise<void> {
    const { awaitScheduledJobs, deadline, onProgress } = this.#options;
    await awaitScheduledJobs(this.#groupId, deadline, (behind) => {
      const jobs = behind.records;
      this.#reason = `its scheduler still has ${jobs} due ${jobs === 1 ? "job" : "jobs"}`;
      onProgress?.([behind]);
    });
    this.#reason = undefined;
  }

  /** Offsets may remain of topics that the group reads no longer, so they count only if it has no members. */
  async #findTopics(): Promise<string[]> {
    const { requests, deadline } = this.#options;
    const group =
      (await unlessNone(describeGroupWithTopics(requests, this.#groupId, deadline))) ??
      (await unlessNone(this.#describeShareGroup()));
    this.#reason = group === undefined ? "the group does not exist" : "the group reads no topic";
    if (group === undefined) return [];
    this.#type = group.type;
    // A classic group shows no subscriptions until all members have joined, or their sessions have expired.
    if ("state" in group && group.state.endsWith("Rebalance"))
      this.#reason = "the group is rebalancing, which waits for members that are busy or were killed";
    const isIdle = group.members.length === 0 && group.topics.length === 0;
    const topics = isIdle ? (await this.#committed()).map(({ topic }) => topic) : group.topics;
    if (topics.length > 0) this.#reason = undefined;
    return [...new Set(topics)];
  }

  async #describeShareGroup(): Promise<{ type: string; members: readonly unknown[]; topics: string[] }> {
    const { shareGroups, deadline } = this.#options;
    const members = successful(await shareGroups.describe([this.#groupId], deadline.remaining)).flatMap(
      (group) => group.members,
    );
    return { type: "share", members, topics: members.flatMap(({ topics }) => topics) };
  }

  /** The ends are high watermarks, because a commit is acknowledged before its markers are written. */
  async #findTargets(names: readonly string[]): Promise<Target[]> {
    const { requests, deadline } = this.#options;
    const { topics, errors } = await requests.cluster.uncachedMetadata(names, deadline);
    for (const [name, code] of errors) {
      const error = KafkaError.ofCode(code, `describing topic ${name}`, null, "DESCRIBE");
      if (!error.retriable) throw error;
    }
    const partitions = names.flatMap((topic) =>
      (topics.get(topic)?.partitions ?? []).map((_, partition) => ({ topic, partition })),
    );
    const ends = await this.#offsets(partitions, "latest");
    return ends.map(({ topic, partition, offset }) => ({
      topic,
      partition,
      end: offset,
      position: 0,
      unprocessed: -1,
    }));
  }

  async #reach(targets: readonly Target[]): Promise<void> {
    this.#pollMs = pollMs.first;
    for (let left = targets; ; await this.#pause()) {
      const committed = new Map((await this.#committed()).map((each) => [formatTopicPartition(each), each.offset]));
      for (const target of left)
        target.position = Math.max(target.position, committed.get(formatTopicPartition(target)) ?? 0);
      await Promise.all(left.map((target) => this.#skipToRecord(target)));
      left = left.filter(({ position, end }) => position < end);
      if (left.length === 0) return;
      const behind = left.map(({ topic, partition, position, end }) => ({ topic, partition, records: end - position }));
      const named = behind
        .slice(0, namedPartitionsMax)
        .map((each) => `${formatTopicPartition(each)} by ${each.records}`);
      const others = behind.length > named.length ? `, and in ${behind.length - named.length} more partitions` : "";
      this.#reason = `it is behind in ${named.join(", ")}${others}`;
      this.#options.onProgress?.(behind);
    }
  }

  /** Many readers never commit past transaction markers, or aborted or deleted records. */
  async #skipToRecord(target: Target): Promise<void> {
    const { requests, deadline } = this.#options;
    const { topic, partition } = target;
    const options = { deadline, isReadCommitted: true, bytesMax: probeBytesMax };
    while (target.position < target.end && target.position > target.unprocessed) {
      const offset = target.position;
      try {
        const { records } = await fetchOnce(requests.cluster, { topic, partition, offset }, options);
        const [next] = records.take();
        target.position = next?.offset ?? records.nextOffset;
        target.unprocessed = next?.offset ?? -1;
      } catch (error) {
        const code = KafkaError.is(error) ? error.code : undefined;
        // For a user who may not read the topic, only the offsets count.
        if (code === "TOPIC_AUTHORIZATION_FAILED") target.unprocessed = target.end;
        else if (code !== "OFFSET_OUT_OF_RANGE") throw error;
        const [start] = await this.#offsets([{ topic, partition }], "earliest");
        target.position = Math.max(offset, start?.offset ?? 0);
      }
      if (target.position === offset) return;
    }
  }

  async #offsets(partitions: readonly TopicPartition[], at: "earliest" | "latest"): Promise<TopicPartitionOffset[]> {
    const { requests, deadline } = this.#options;
    return successful(await new RecordsAdmin(requests).offsets(partitions, at, deadline.remaining));
  }

  async #committed(): Promise<TopicPartitionOffset[]> {
    const { requests, shareGroups, deadline } = this.#options;
    if (this.#type !== "share") return new GroupOffsets(requests).fetch(this.#groupId, deadline);
    const found = await shareGroups.offsets(this.#groupId, deadline.remaining);
    // The stored start offset can stay before the last finished records.
    return found.map(({ topic, partition, startOffset, lag }) => ({
      topic,
      partition,
      offset: lag === 0 ? Number.POSITIVE_INFINITY : (startOffset ?? 0),
    }));
  }

  async #pause(): Promise<void> {
    const { deadline } = this.#options;
    await deadline.sleep(this.#pollMs);
    if (deadline.isOver) throw deadline.error("the wait", undefined);
    this.#pollMs = Math.min(pollMs.max, 1.5 * this.#pollMs);
  }
}
