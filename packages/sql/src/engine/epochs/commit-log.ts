/**
 * Keeps an epoch from containing only a part of a SQL commit. The partitions of a transaction get their commit markers
 * at different times, so a sample of end offsets can fall between two markers. A fetch does not name the other
 * partitions of a transaction, so writers record the offsets of such commits in a topic, the *commit log*.
 *
 * For example, a commit has offset 7 of `orders` and offset 3 of `items`, and a sample finds the ends 8 and 3. The
 * commit log shows that `items` is incomplete, so the epoch gets the ends 7 and 3.
 *
 * `LogTails` follows the commit log instead of `ReplayedTopic`, because only the log's last records matter.
 *
 * Invariant: a writer records a commit before it ends the transaction, and a server reads the commit log after its
 * sample. So the server knows each commit that is visible in the sample. A commit that cannot be recorded is aborted,
 * and a sample is discarded if the commit log cannot be read.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import { type Deadline, fetchAvailableEnds, missingTopicOperations, type TopicEnds } from "@samsa/client/internals";
import { fetchOffsetOf, isLoaded, type LogTail, type LogTails } from "./log-tails.ts";

/** The records of a commit in one partition. */
export type CommitPart = readonly [topic: string, partition: number, first: number, end: number];
export type CommitParts = readonly CommitPart[];

interface RecordedCommit {
  readonly parts: CommitParts;
  /** By the monotonic clock. */
  readonly arrivedMs: number;
}

/** A commit holds back its other partitions only this long, because one can be offline or deleted. */
const holdMsMax = 45_000;
/** A server that starts reads only the end of the commit log. */
const recentOffsets = 1000;
const pollMs = 2;

export function commitLogDeniedError(topic: string, operations: readonly string[]): KafkaError {
  return new KafkaError(
    "TOPIC_AUTHORIZATION_FAILED",
    `To keep readers from seeing half of a commit, the server's own user needs ${operations.join(", ")} on the topic ${topic}.`,
  );
}

export class CommitLog {
  readonly #kafka: Kafka;
  readonly #tails: LogTails;
  readonly #tail: LogTail;
  /** The oldest comes first. */
  #commits: RecordedCommit[] = [];
  /** The result of the last check of the ACLs. */
  #access: "unknown" | "granted" | KafkaError = "unknown";

  constructor(kafka: Kafka, topic: string, tails: LogTails, create: () => Promise<void>) {
    this.#kafka = kafka;
    this.#tails = tails;
    this.#tail = tails.follow(topic, {
      // A refused fetch would also restart the tails that share its reader.
      prepare: async () => {
        const missing = (await missingTopicOperations(kafka, [topic], ["READ"])).get(topic);
        this.#access = missing === undefined ? "granted" : commitLogDeniedError(topic, missing);
        if (this.#access !== "granted") throw this.#access;
        await create();
      },
      recentOffsets,
      take: ({ value }) => {
        this.#forgetExpired();
        this.#commits.push({ parts: decodeParts(String(value)), arrivedMs: kafka.cluster.world.clock.monotonicMs() });
        return true;
      },
    });
  }

  /**
   * Returns lowered ends for the topics in which `sampled` contains only a part of a commit. No end falls below `last`,
   * the ends of the newest epoch. `topics` are the available topics that SQL can write.
   */
  async holdBack(
    sampled: TopicEnds,
    last: TopicEnds | undefined,
    topics: readonly string[],
    deadline: Deadline,
  ): Promise<TopicEnds> {
    while (this.#access === "unknown") await this.#poll(deadline);
    if (this.#access !== "granted") throw this.#access;
    const written = await this.#readToEnd(topics, deadline);
    this.#forgetExpired();
    this.#commits = this.#commits.filter(({ parts }) => last === undefined || !hasBegun(parts, last));
    // A topic can have been created again since the commit.
    const existing = this.#commits.map(({ parts }) => parts).filter((parts) => isWhole(parts, written));
    return endsBeforeSplitCommits(sampled, existing);
  }

  /** Reads the commit log to its end. Returns the high watermarks of the available topics. */
  async #readToEnd(topics: readonly string[], deadline: Deadline): Promise<TopicEnds> {
    const { cluster } = this.#kafka;
    const tail = this.#tail;
    const written = await fetchAvailableEnds(cluster, [tail.topic, ...topics], { isReadCommitted: false, deadline });
    const [end] = written.get(tail.topic) ?? [];
    if (end === undefined) {
      if (cluster.metadata.errors.has(tail.topic)) this.#tails.restart(tail);
      throw new KafkaError("LEADER_NOT_AVAILABLE", tail.problem ?? `The topic ${tail.topic} is not available.`);
    }
    while (!isLoaded(tail) || (fetchOffsetOf(tail) ?? 0) < end) await this.#poll(deadline);
    return written;
  }

  async #poll(deadline: Deadline): Promise<void> {
    deadline.throwIfEnded(`reading the topic ${this.#tail.topic}`);
    await deadline.sleep(pollMs);
  }

  #forgetExpired(): void {
    const oldestMs = this.#kafka.cluster.world.clock.monotonicMs() - holdMsMax;
    while ((this.#commits[0]?.arrivedMs ?? oldestMs) < oldestMs) this.#commits.shift();
  }
}

/** Returns only the topics whose ends are lowered. Leaving out one commit can split a later commit, hence the loop. */
export function endsBeforeSplitCommits(sampled: TopicEnds, commits: readonly CommitParts[]): TopicEnds {
  const ends = new Map(sampled);
  const isSplit = (parts: CommitParts): boolean => hasBegun(parts, ends) && !isWhole(parts, ends);
  for (let split = commits.find(isSplit); split !== undefined; split = commits.find(isSplit))
    for (const [topic, partition, first] of split) {
      const offsets = ends.get(topic) ?? [];
      if ((offsets[partition] ?? 0) > first) ends.set(topic, offsets.with(partition, first));
    }
  return new Map([...ends].filter(([topic, offsets]) => offsets !== sampled.get(topic)));
}

const hasBegun = (parts: CommitParts, ends: TopicEnds): boolean =>
  parts.some(([topic, partition, first]) => (ends.get(topic)?.[partition] ?? 0) > first);

/** Ignores the topics that are missing in `ends`. */
const isWhole = (parts: CommitParts, ends: TopicEnds): boolean =>
  parts.every(([topic, partition, , end]) => !ends.has(topic) || (ends.get(topic)?.[partition] ?? 0) >= end);

/** An invalid record has no parts. */
function decodeParts(value: string): CommitParts {
  const isOffset = (each: unknown): boolean => Number.isSafeInteger(each) && (each as number) >= 0;
  const isPart = (part: unknown): part is CommitPart =>
    Array.isArray(part) && part.length === 4 && typeof part[0] === "string" && part.slice(1).every(isOffset);
  try {
    return JSON.parse(value).parts.filter(isPart);
  } catch {
    return [];
  }
}
