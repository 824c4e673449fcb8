/** What all sessions of a server share for their writes: the locks, the cached tables, and the producer of commits. */

import type { Kafka, Producer } from "@samsa/client";
import { Deadline, type TopicEnds, topicSizeLimits } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { conditionError } from "../../parser/sql-state.ts";
import type { RecordProducer } from "../../users/user-producer.ts";
import { awaitStable } from "../epochs/fresh-reads.ts";
import { Turns } from "../turns.ts";
import type { PendingRecord } from "./pending-writes.ts";
import { RowLocks } from "./row-locks.ts";
import { TableCache } from "./table-cache.ts";

/** After a server's crash in a commit, readers of its tables wait this long. */
const transactionTimeoutMs = 30_000;
/** Another producer's open transaction can hide a commit for longer. */
const visibleTimeoutMs = 1000;
/** Records of one commit that are in flight at a time. */
const sendsMax = 1000;

export class TableWriter {
  readonly locks: RowLocks = new RowLocks();
  readonly tables: TableCache = new TableCache();
  readonly #kafka: Kafka;
  readonly #prefix: string;
  readonly #sampling: Turns;
  readonly #commits = new Turns();
  /** The Kafka transaction that is under way. */
  #open: { readonly topics: ReadonlySet<string>; readonly end: Promise<void> } | undefined;
  #transactionalId: string | undefined;
  #producer: Producer<Uint8Array | null, Uint8Array | null> | undefined;

  /** `sampling` is that of the epochs. */
  constructor(kafka: Kafka, prefix: string, sampling: Turns) {
    this.#kafka = kafka;
    this.#prefix = prefix;
    this.#sampling = sampling;
  }

  /** Writes all records or none. A single one goes through `producer`, and several need the server's transactional id. */
  async commit(records: readonly PendingRecord[], producer: RecordProducer): Promise<void> {
    const [first, second] = records;
    if (first === undefined) return;
    if (second !== undefined) return this.#commits.run(() => this.#commitSeveral(records));
    const { source, key, value, timestamp } = first;
    const { partition, offset } = await producer.send(source.topic, { key, value, timestamp });
    await this.tables.append(source, { ...first, partition, offset });
    // The record is hidden while an earlier commit is open.
    if (this.#open?.topics.has(source.topic)) await this.#open.end;
  }

  async #commitSeveral(records: readonly PendingRecord[]): Promise<void> {
    const { random, clock } = this.#kafka.cluster.world;
    this.#transactionalId ??= `${this.#prefix}writes-${random.bytes(8).toString("hex")}`;
    this.#producer ??= this.#kafka.limitedProducer(
      { transactionalId: this.#transactionalId, transactionTimeoutMs, lingerMs: 0 },
      topicSizeLimits,
    );
    const producer = this.#producer;
    const done = Promise.withResolvers<void>();
    this.#open = { topics: new Set(records.map(({ source }) => source.topic)), end: done.promise };
    let ends: TopicEnds | undefined;
    try {
      await producer.transaction(async (transaction) => {
        ends = await sendAll(records, transaction);
        await new Promise<void>(
          (begin) =>
            void this.#sampling.run(() => {
              begin();
              return done.promise;
            }),
        );
      });
      await awaitStable(ends as TopicEnds, this.#kafka, new Deadline(clock, visibleTimeoutMs), "COMMIT").catch(
        () => {},
      );
    } catch (cause) {
      this.#producer = undefined;
      await producer.close({ timeoutMs: 0 }).catch(() => {});
      if (ends === undefined) throw new Error(`No row was written: ${messageOf(cause)}`, { cause });
      throw conditionError(
        "transaction_resolution_unknown",
        `Either all rows were written or none: ${messageOf(cause)}`,
        { cause },
      );
    } finally {
      this.#open = undefined;
      done.resolve();
    }
  }
}

async function sendAll(records: readonly PendingRecord[], producer: RecordProducer): Promise<TopicEnds> {
  const ends = new Map<string, number[]>();
  const send = async ({ source: { topic }, key, value, timestamp }: PendingRecord): Promise<void> => {
    const { partition, offset } = await producer.send(topic, { key, value, timestamp });
    const offsets = ends.get(topic) ?? [];
    while (offsets.length <= partition) offsets.push(0);
    offsets[partition] = offset + 1;
    ends.set(topic, offsets);
  };
  for (let start = 0; start < records.length; start += sendsMax)
    await Promise.all(records.slice(start, start + sendsMax).map(send));
  return ends;
}
