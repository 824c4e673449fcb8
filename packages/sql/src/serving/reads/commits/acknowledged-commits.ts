/**
 * For READ COMMITTED: tracks up to which offsets any server has acknowledged commits to stored tables. A SELECT must
 * read that far. This server knows its own commits. It asks the brokers for a table's end only while a *write notice*
 * in the status topic says that another server writes the table (`write-notices.ts`).
 *
 * Invariant: after `record` has resolved, `knownEnds` and `fetchEnds` of each server include that commit.
 */

import { KafkaError } from "@samsa/client";
import { coversEnds, Deadline, fetchHighWatermarks, type TopicEnds } from "@samsa/client/internals";
import type { Clock, Logger } from "@samsa/env";
import { leaseMs } from "../../../common/lease.ts";
import type { ServiceEpochs } from "../../../engine/epochs/service-epochs.ts";
import type { StatusTopic } from "../../../engine/status/status-topic.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { CommitPublisher } from "./commit-publisher.ts";
import { type CheckedEnds, StatusCheck } from "./status-check.ts";
import { type WriteNotice, WriteNotices } from "./write-notices.ts";

interface WrittenTable {
  ends: readonly number[];
  /** When `ends` last grew, by the monotonic clock. */
  changedMs: number;
  /** `ends` was fetched after this notice was replayed. */
  checkedNotice?: WriteNotice | undefined;
}

const retryMs = 50;
/** A reader withdraws the notice of a table whose end has not moved for this long. */
const idleMs = 1000;
const droppedTablesCheckMs = 60_000;

export class AcknowledgedCommits {
  readonly #epochs: ServiceEpochs;
  readonly #clock: Clock;
  readonly #notices: WriteNotices;
  readonly #check: StatusCheck;
  readonly #publisher: CommitPublisher;
  readonly #closing = new AbortController();
  /** By topic. */
  readonly #tables = new Map<string, WrittenTable>();
  readonly #topicsOfCatalogue = new WeakMap<object, ReadonlySet<string>>();
  #sweptMs = Number.NEGATIVE_INFINITY;

  constructor(epochs: ServiceEpochs, status: StatusTopic, logger: Logger) {
    const { world } = epochs.kafka.cluster;
    const [notices, check] = [new WriteNotices(status, world), new StatusCheck(status, epochs.kafka)];
    const { clock } = world;
    this.#epochs = epochs;
    this.#clock = clock;
    this.#notices = notices;
    this.#check = check;
    this.#publisher = new CommitPublisher({ status, check, notices, clock, logger, closing: this.#closing.signal });
  }

  /** Whether SQL's commits to this topic are tracked. The copy of a database's table follows its connector instead. */
  follows(topic: string): boolean {
    const epochs = this.#epochs;
    return (
      this.#storedTopics.has(topic) && !epochs.importedFrom.has(topic) && !epochs.log.sample?.boundaries.has(topic)
    );
  }

  wasWritten(topic: string): boolean {
    return this.#tables.has(topic) || this.#notices.of(topic) !== undefined;
  }

  /** Must be called with the ends of a stored commit, before the commit is acknowledged. Never rejects. */
  async record(written: TopicEnds): Promise<void> {
    const commit = new Map([...written].filter(([topic]) => this.follows(topic)));
    if (commit.size === 0) return;
    for (const [topic, ends] of commit) this.#raise(topic, ends);
    await this.#publisher.publish(commit);
    this.#forgetDroppedTables();
  }

  /** Returns the ends of the tables that were written, or undefined if the brokers must be asked. */
  knownEnds(tables: readonly DataSource[]): TopicEnds | undefined {
    const { lease } = this.#check;
    // A server that seldom reads takes no lease, because writers would wait for the lease if the server were killed.
    if (!lease.isValid) return undefined;
    this.#notices.requestLease();
    if (lease.needsRenewal) this.#check.runInBackground(this.#closing.signal);
    return this.#notices.hasLease && tables.every(({ topic }) => this.#isKnown(topic))
      ? this.#endsOf(tables)
      : undefined;
  }

  /**
   * Rejects if the end of a table with another writer is not available. `isConfirmed` is false if the brokers do not
   * tell whether another server has begun to write one of the tables.
   */
  async fetchEnds(tables: readonly DataSource[], deadline: Deadline): Promise<CheckedEnds> {
    const topics = tables.map(({ topic }) => topic);
    const isKnown = (topic: string): boolean => this.#isKnown(topic);
    const mayBeWritten = ({ topic, ownsTopic }: DataSource): boolean => ownsTopic === true || this.wasWritten(topic);
    if (this.#check.isTimingOut && topics.every(isKnown)) {
      this.#check.runInBackground(this.#closing.signal);
      return { ends: this.#endsOf(tables), isConfirmed: !tables.some(mayBeWritten) };
    }
    for (;;) {
      const notices = topics.map((topic) => this.#notices.of(topic));
      const { ends, isConfirmed } = await this.#check.run(topics, deadline.signal);
      const missing = topics.find((topic) => !ends.has(topic) && !isKnown(topic));
      if (missing === undefined) {
        const uncertain = tables.filter((table) => (isConfirmed ? !isKnown(table.topic) : mayBeWritten(table)));
        for (const { topic } of uncertain)
          await this.#take(topic, ends.get(topic), notices[topics.indexOf(topic)], deadline);
        return { ends: this.#endsOf(tables), isConfirmed: uncertain.every(({ topic }) => ends.has(topic)) };
      }
      await deadline.sleep(retryMs);
      const reason = `Another server writes the topic ${missing}, and its end is not available.`;
      deadline.throwIfEnded("The query", new KafkaError("TIMED_OUT", reason));
    }
  }

  /** For a topic that is shorter than its known ends: it was created again, or has lost records. */
  forget(topic: string): void {
    this.#tables.delete(topic);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await new Deadline(this.#clock, leaseMs).wait(this.#notices.giveUpLease());
  }

  /** Whether the known ends have the commits of all notices that this server has replayed. */
  #isKnown(topic: string): boolean {
    const notice = this.#notices.of(topic);
    return notice === undefined || (!hasOtherWriter(notice) && this.#tables.get(topic)?.checkedNotice === notice);
  }

  #endsOf(tables: readonly DataSource[]): TopicEnds {
    const ends = new Map<string, readonly number[]>();
    for (const { topic } of tables) {
      const table = this.#tables.get(topic);
      if (table !== undefined) ends.set(topic, table.ends);
    }
    return ends;
  }

  /** `earlier` is the table's notice from before the request for `stable`. */
  async #take(
    topic: string,
    stable: readonly number[] | undefined,
    earlier: WriteNotice | undefined,
    deadline: Deadline,
  ): Promise<void> {
    if (stable === undefined) return;
    const notice = this.#notices.of(topic);
    const table = this.#raise(topic, stable);
    if (notice === earlier) table.checkedNotice = notice;
    if (notice?.writers === "hidden")
      this.#raise(topic, (await fetchHighWatermarks(this.#epochs.kafka.cluster, [topic], deadline)).get(topic) ?? []);
    const nowMs = this.#clock.monotonicMs();
    if (!notice || !hasOtherWriter(notice) || !coversEnds(stable, table.ends) || nowMs - table.changedMs < idleMs)
      return;
    table.changedMs = nowMs;
    void this.#notices.withdraw(topic);
  }

  #raise(topic: string, ends: readonly number[]): WrittenTable {
    const table = this.#tables.getOrInsertComputed(topic, () => ({ ends: [], changedMs: this.#clock.monotonicMs() }));
    if (coversEnds(table.ends, ends)) return table;
    const known = table.ends;
    const length = Math.max(known.length, ends.length);
    table.ends = Array.from({ length }, (_, partition) => Math.max(known[partition] ?? 0, ends[partition] ?? 0));
    table.changedMs = this.#clock.monotonicMs();
    return table;
  }

  #forgetDroppedTables(): void {
    if (this.#clock.monotonicMs() - this.#sweptMs < droppedTablesCheckMs) return;
    this.#sweptMs = this.#clock.monotonicMs();
    this.#notices.forgetOthers(this.#storedTopics, droppedTablesCheckMs);
    for (const topic of this.#tables.keys()) if (!this.#storedTopics.has(topic)) this.#tables.delete(topic);
  }

  get #storedTopics(): ReadonlySet<string> {
    const { sources } = this.#epochs;
    const topics =
      this.#topicsOfCatalogue.get(sources) ??
      new Set([...sources.values()].flatMap(({ stored, topic }) => (stored ? topic : [])));
    this.#topicsOfCatalogue.set(sources, topics);
    return topics;
  }
}

export function endsOfRecord(topic: string, at: { readonly partition: number; readonly offset: number }): TopicEnds {
  return new Map([[topic, [...Array<number>(at.partition).fill(0), at.offset + 1]]]);
}

const hasOtherWriter = ({ writers }: WriteNotice): boolean => writers !== "this server" && writers !== "deleted";
