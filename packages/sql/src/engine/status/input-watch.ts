/**
 * Detects that a view's input has lost data silently: compaction has removed deletions before the view read them, or a
 * topic was replaced. The view then gets a *doubt*: it continues, but a stored reason says that it may be wrong.
 *
 * A *checkpoint* here is an entry of the view in the status topic, written about every five minutes. It has the ids of
 * the view's topics, which change when a topic is replaced, and a time up to which the view has read everything.
 */

import { KafkaError, type TopicInfo } from "@samsa/client";
import { Deadline, fetchAvailableEnds } from "@samsa/client/internals";
import { messageOf, sleep } from "@samsa/env";
import { type DataSource, kindInWords } from "../../language/sources/source.ts";
import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import { refreshStatementOf } from "./remedies.ts";
import type { ViewStatus } from "./view-status.ts";

export interface WatchOptions {
  readonly running: TrackedQuery;
  readonly sources: readonly DataSource[];
  readonly status: ViewStatus;
  readonly epochs: ServiceEpochs;
}

const checkpointIntervalMs = 5 * 60_000;
const timeoutMs = 10_000;
/** Kafka's default, for a topic whose settings the server may not read. */
const defaultDeleteRetentionMs = 24 * 60 * 60 * 1000;

export class InputWatch {
  readonly #options: WatchOptions;
  /** `delete.retention.ms` by topic, since the last checkpoint. */
  readonly #retentions = new Map<string, Promise<number>>();
  #checking: Promise<void> = Promise.resolve();

  constructor(options: WatchOptions) {
    this.#options = options;
    void this.#keepCheckpoints();
  }

  /** Loads the view's status and takes a checkpoint. The view must not read before this call has ended. */
  async start(): Promise<void> {
    const { status, running, epochs } = this.#options;
    try {
      const deadline = new Deadline(epochs.clock, timeoutMs, running.closing);
      await deadline.within(status.topic.load(), "the status of the views was not read");
      if (status.get("start") === undefined) await this.#storeStart(deadline);
      await this.#checkpoint();
    } catch (error) {
      // A view in stages needs no ACL for this topic.
      if (running.view !== undefined || (KafkaError.is(error) && error.code === "TIMED_OUT")) throw error;
      this.#warn(error);
    }
  }

  /** Resolves when the doubts about all fetched records are stored. */
  async stored(): Promise<void> {
    await this.#checking;
    await this.#options.status.topic.stored();
  }

  /** Looks for replaced topics in metadata that any server has just fetched. Never rejects. */
  async compareIds(topics: readonly TopicInfo[]): Promise<void> {
    const { status, running } = this.#options;
    // A view that reads the copies of stored tables has the doubts of those tables.
    if (running.view?.copies.length) return;
    const known = status.get("checkpoint")?.topicIds;
    if (topics.some(({ name, id }) => (known?.[name] ?? id) !== id))
      await this.#checkpoint().catch((error: unknown) => this.#warn(error));
  }

  /** Raises a doubt about the view's own state. The sources have all their records, so a rebuild ends the doubt. */
  doubt(subject: string, cause: string): void {
    const { status } = this.#options;
    if (status.get(`doubt:${subject}`) === undefined) status.set(`rebuild:${subject}`, true);
    this.#raise(subject, cause);
  }

  #raise(subject: string, cause: string): void {
    const { status, running } = this.#options;
    status.raise(`doubt:${subject}`, `${cause} To compute it again, run ${refreshStatementOf(running.target)}`);
  }

  /** Raises a doubt because a source lacks records. A plain REFRESH is refused after that. */
  lostRecords(topic: string, cause: string): void {
    const { status, running } = this.#options;
    if (status.get(`rebuild:${topic}`)) status.set(`rebuild:${topic}`, undefined);
    const refresh = refreshStatementOf(running.target, { allowsHistoryLoss: true });
    status.raise(`doubt:${topic}`, `${cause} To compute it from only what the topic has now, run ${refresh}`);
  }

  recreated(topic: string): void {
    const { status, sources } = this.#options;
    const checkpoint = status.get("checkpoint");
    const { [topic]: formerId, ...topicIds } = checkpoint?.topicIds ?? {};
    const cause = `The topic ${topic} was deleted, and then created again or restored.`;
    if (sources.some((source) => source.topic === topic)) this.lostRecords(topic, cause);
    else this.doubt(topic, cause);
    // Otherwise the next checkpoint would repeat an acknowledged doubt.
    if (formerId !== undefined) status.set("checkpoint", { ...checkpoint, topicIds });
  }

  /**
   * Called when compaction has removed unread records. They were written after the view was last complete, and a
   * deletion stays for `delete.retention.ms`. So only a view that is further behind can have missed a deletion.
   */
  readonly compacted = ({ topic }: { readonly topic: string }): void => {
    const { sources, status, running } = this.#options;
    if (!sources.some((each) => each.topic === topic && each.kind === "TABLE" && !each.view?.isAppendOnly)) return;
    const completeMs = Math.max(status.get("checkpoint")?.completeMs ?? this.#nowMs, running.view?.completeMs ?? 0);
    const behindMs = this.#nowMs - completeMs;
    const retention = this.#retentions.getOrInsertComputed(topic, () => this.#fetchDeleteRetentionMs(topic));
    this.#checking = this.#checking.then(async () => {
      if (behindMs <= (await retention)) return;
      const cause = `The ${kindInWords(running.target)} was behind for longer than delete.retention.ms of ${topic}, which was compacted meanwhile. So it can keep deleted rows.`;
      this.doubt(topic, cause);
    });
  };

  get #nowMs(): number {
    return Math.floor(this.#options.epochs.clock.nowMs());
  }

  get #callOptions(): { readonly timeoutMs: number; readonly signal: AbortSignal } {
    return { timeoutMs, signal: this.#options.running.closing };
  }

  async #keepCheckpoints(): Promise<void> {
    const { epochs, status, running } = this.#options;
    for (;;) {
      await sleep(epochs.clock, checkpointIntervalMs, { signal: running.closing, background: true });
      if (running.closing.aborted) return;
      this.#retentions.clear();
      if (status.get("checkpoint") === undefined || running.tasks.length === 0) continue;
      await running.completeness
        .completeMs(timeoutMs)
        .then((completeMs) => this.#checkpoint(completeMs))
        .catch((error: unknown) => this.#warn(error));
    }
  }

  async #storeStart(deadline: Deadline): Promise<void> {
    const { epochs, sources, status } = this.#options;
    const topics = sources.flatMap(({ topic, envelope }) => (envelope === undefined ? [] : [topic]));
    if (topics.length === 0) return;
    const ends = await fetchAvailableEnds(epochs.kafka.cluster, topics, { isReadCommitted: false, deadline });
    if (status.get("start") === undefined) status.set("start", { ends: Object.fromEntries(ends) });
  }

  async #checkpoint(givenMs = 0): Promise<void> {
    const { epochs, sources, status, running } = this.#options;
    // A stored table's copy writes no topic of rows. Its progress topic tells whether all topics were replaced.
    const own = running.target.stored && running.view ? running.view.tail : running.target;
    const names = [...new Set([...sources, own].map(({ topic }) => topic))];
    const described = await epochs.kafka.admin().topics.describe(names, this.#callOptions);
    const ids = described.flatMap((topic) => (topic.error === undefined ? [[topic.name, topic.id] as const] : []));
    const last = status.get("checkpoint");
    const before = new Map(last === undefined ? running.query.topicIds : Object.entries(last.topicIds ?? {}));
    const replaced = ids.flatMap(([name, id]) => ((before.get(name) ?? id) === id ? [] : [name]));
    if (await this.#wasPromotedByForce(replaced))
      // The sources can lack the last records of the former primary.
      this.#raise(
        "",
        "A standby was promoted with --force, so the view's state and its sources can be from different moments.",
      );
    // A whole backup and a planned promotion replace all topics at one moment.
    else if (last !== undefined && replaced.length < before.size) for (const topic of replaced) this.recreated(topic);
    const completeMs = Math.min(this.#nowMs, Math.max(last?.completeMs ?? this.#nowMs, givenMs));
    const next = { completeMs, topicIds: Object.fromEntries([...before, ...ids]) };
    if (JSON.stringify(next) !== JSON.stringify(last)) status.set("checkpoint", next);
  }

  async #wasPromotedByForce(topics: readonly string[]): Promise<boolean> {
    return (await this.#fetchSetting(topics, "samsa.standby.state")).some((json) => json.includes('"isForced":true'));
  }

  async #fetchDeleteRetentionMs(topic: string): Promise<number> {
    const [value] = await this.#fetchSetting([topic], "delete.retention.ms").catch(() => []);
    return Number(value ?? defaultDeleteRetentionMs);
  }

  async #fetchSetting(topics: readonly string[], key: string): Promise<string[]> {
    if (topics.length === 0) return [];
    const resources = topics.map((name) => ({ type: "topic", name }) as const);
    const { kafka } = this.#options.epochs;
    const found = await kafka.admin().configs.describe(resources, { keys: [key], ...this.#callOptions });
    return found.flatMap(({ configs = [] }) => configs.find(({ name }) => name === key)?.value ?? []);
  }

  #warn(error: unknown): void {
    const { epochs, running } = this.#options;
    if (!running.closing.aborted)
      epochs.logger.warn(`${running.query.id} could not check its input for losses: ${messageOf(error)}`);
  }
}
