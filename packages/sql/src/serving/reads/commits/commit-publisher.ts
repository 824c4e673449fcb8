/**
 * Makes a commit to stored tables visible to the other servers before the client gets its acknowledgement.
 *
 * Other servers read an idle table without asking the brokers, and would miss the commit. A *write notice* in the
 * status topic tells them to ask for the table's end offsets first (`write-notices.ts`). For a commit to `orders`:
 *
 * 1. The writer reads the status topic to its end, and fetches the last stable offsets of `orders`.
 * 2. The writer appends a notice, unless a fitting notice exists. If the commit lies behind another producer's open
 *    transaction, the notice is marked *hidden*, and readers then use the high watermark.
 * 3. The writer waits until no other server can rely on what it knew before the notice.
 *
 * Invariant: unless the status topic fails, a SELECT on any server that begins after `publish` includes the commit.
 */

import { coversEnds, Deadline, type TopicEnds } from "@samsa/client/internals";
import { type Clock, type Logger, messageOf, sleep } from "@samsa/env";
import type { StatusTopic } from "../../../engine/status/status-topic.ts";
import type { StatusCheck } from "./status-check.ts";
import type { WriteNotices } from "./write-notices.ts";

interface CommitPublisherOptions {
  readonly status: StatusTopic;
  readonly check: StatusCheck;
  readonly notices: WriteNotices;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly closing: AbortSignal;
}

/** Longer than the failover of a broker. */
const timeoutMs = 15_000;
const retryMs = { whileWaiting: 50, inBackground: 1000 };

export class CommitPublisher {
  readonly #options: CommitPublisherOptions;
  /** The commits that share the next read of the status topic, by their joined topic names. */
  readonly #batches = new Map<string, { readonly commits: TopicEnds[]; readonly done: Promise<void> }>();
  /** The topics whose notices have failed, and are retried in the background. */
  readonly #failed = new Set<string>();

  constructor(options: CommitPublisherOptions) {
    this.#options = options;
  }

  /** Never rejects, because the commit cannot be undone. While the status topic fails, only the first commit waits. */
  publish(commit: TopicEnds): Promise<void> {
    const topics = [...commit.keys()];
    if (this.#failed.size > 0) return Promise.resolve(this.#retryLater(topics));
    const key = topics.join();
    const batch = this.#batches.getOrInsertComputed(key, () => ({
      commits: [],
      done: this.#publishBatch(key, topics),
    }));
    batch.commits.push(commit);
    return batch.done;
  }

  async #publishBatch(key: string, topics: readonly string[]): Promise<void> {
    const { clock, logger, status, closing } = this.#options;
    // The records of one response are acknowledged in the same turn of the event loop.
    await new Promise<void>((resolve) => clock.defer(resolve));
    const commits = this.#batches.get(key)?.commits ?? [];
    this.#batches.delete(key);
    try {
      await this.#publish(topics, commits);
    } catch (error) {
      if (this.#failed.size === 0 && !closing.aborted)
        logger.warn(
          `Other servers can read a stored table without its latest commits while the topic ${status.name} is not written: ${messageOf(error)}`,
        );
      this.#retryLater(topics);
    }
  }

  async #publish(topics: readonly string[], commits: readonly TopicEnds[]): Promise<void> {
    const { clock, status, check, notices, closing } = this.#options;
    const deadline = new Deadline(clock, timeoutMs, closing);
    await deadline.within(status.load(), `${status.name} was not read`);
    let stable = await check.run(topics, closing);
    while (!stable.isConfirmed) {
      await deadline.sleep(retryMs.whileWaiting);
      deadline.throwIfEnded(`reading ${status.name}`);
      stable = await check.run(topics, closing);
    }
    const { ends } = stable;
    const isHidden = (topic: string): boolean => commits.some((each) => !coversEnds(ends.get(topic), each.get(topic)));
    await Promise.all(topics.map((topic) => notices.publish(topic, isHidden(topic), deadline)));
  }

  #retryLater(topics: readonly string[]): void {
    const isRetrying = this.#failed.size > 0;
    for (const topic of topics) this.#failed.add(topic);
    if (!isRetrying) void this.#retry();
  }

  async #retry(): Promise<void> {
    const { clock, closing } = this.#options;
    while (this.#failed.size > 0 && !closing.aborted) {
      await sleep(clock, retryMs.inBackground, { signal: closing, background: true });
      const topics = [...this.#failed];
      try {
        await this.#publish(topics, []);
        for (const topic of topics) this.#failed.delete(topic);
      } catch {
        // The first failure was logged.
      }
    }
  }
}
