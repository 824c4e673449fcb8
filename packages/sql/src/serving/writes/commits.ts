/**
 * Produces the records of a SQL transaction to Kafka, all or none.
 *
 * A server takes a table's *fence* before it reads the table for a write. An exclusive fence is lost when another
 * server takes it, and a commit then throws LeaseLost. Several servers can also share a fence, and then each commit
 * searches the log for a concurrent write of its rows.
 *
 * A commit of several records is a Kafka transaction. It appends its records first and checks its fences afterwards, so
 * a server that takes a fence later finds the open transaction.
 */

import assert from "node:assert";
import { type Kafka, KafkaError, type Producer } from "@samsa/client";
import {
  Deadline,
  fetchHighWatermarks,
  SharedFence,
  type TopicEnds,
  type TopicFence,
  topicSizeLimits,
} from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { conditionError } from "../../common/parser/sql-state.ts";
import type { CommitPart, CommitParts } from "../../engine/epochs/commit-log.ts";
import type { ServiceEpochs } from "../../engine/epochs/service-epochs.ts";
import { requirePermissions } from "../../engine/users/require-permissions.ts";
import type { AuthenticatedUser } from "../../engine/users/user.ts";
import { explainRefusal, type RecordProducer } from "../../engine/users/user-producer.ts";
import { type AcknowledgedCommits, endsOfRecord } from "../reads/commits/acknowledged-commits.ts";
import { awaitStable } from "../reads/views/fresh-reads.ts";
import { explainFenceRefusal } from "./fence-refusals.ts";
import { LeaseLost } from "./retry-write.ts";
import { hasConcurrentWrite, type ReadOffsets } from "./shared-writes.ts";
import type { TableCache } from "./table-cache.ts";
import type { TableFence } from "./table-fences.ts";
import type { TableRecord } from "./table-records.ts";

/** The Kafka clients for a write. They have the user's credentials, if there is a user. */
export interface WriteCredentials {
  readonly kafka: Kafka;
  readonly producer: RecordProducer;
  readonly user?: AuthenticatedUser | undefined;
}

/** A commit whose records are streamed, because they are too many for memory. */
export interface LargeCommit {
  readonly topics: readonly string[];
  readonly sizeBytes: number;
  batches(): AsyncIterable<readonly TableRecord[]>;
}

type SeveralRecords = readonly TableRecord[] | LargeCommit;

/** `epochs` and `acknowledged` must learn of each commit, so that reads see it. */
export interface CommitsOptions {
  readonly kafka: Kafka;
  readonly epochs: Pick<ServiceEpochs, "sampling" | "recordCommit">;
  readonly acknowledged: Pick<AcknowledgedCommits, "record">;
}

/** What a commit needs of its *lease*, which holds the transaction's locks and fences. */
export interface CommitScope {
  /** The fences of the tables, by topic. A stream has no fence. */
  readonly fences: ReadonlyMap<string, TableFence>;
  /** The topics of the rows that are locked without a record. Their fences are exclusive. */
  readonly locked: ReadonlySet<string>;
  readonly read: ReadOffsets;
  readonly credentials: WriteCredentials;
}

type BytesProducer = Producer<Uint8Array | null, Uint8Array | null>;

/** After a server's crash in a commit, readers of its tables wait this long, or until another server writes them. */
const transactionTimeoutMs = 30_000;
/** A large commit gets further time for this rate, up to the default of `transaction.max.timeout.ms`. */
const largeCommit = { bytesPerMs: 500, timeoutMsMax: 900_000 };
/** The same as a producer's delivery timeout. */
const deliveryTimeoutMs = 120_000;
/**
 * How long COMMIT waits until its records are visible. Another producer's open transaction can hide them for longer.
 */
const visibleTimeoutMs = 1000;
/** The time that the former holder of a table's fence has to end its commit. */
const handoverMs = 2000;
/** Records of one commit that are in flight at a time. */
const sendsMax = 1000;
const idleProducersMax = 4;
/** The errors that mean that the coordinator has forgotten the transactional id. */
const expiredCodes: ReadonlySet<string> = new Set(["INVALID_PRODUCER_ID_MAPPING", "UNKNOWN_PRODUCER_ID"]);

export function unknownOutcomeError(cause: unknown): Error {
  const message = `Either all rows were written or none: ${messageOf(cause)}`;
  return conditionError("transaction_resolution_unknown", message, { cause });
}

export class Commits {
  readonly #options: CommitsOptions;
  readonly #idPrefix: string;
  readonly #ownIdPrefix: string;
  readonly #tables: TableCache;
  /** By topic, the end of the Kafka transaction that is under way. */
  readonly #open = new Map<string, Promise<void>>();
  /** The fences before which no commit of another server is open. */
  readonly #settled = new WeakSet<TopicFence>();
  readonly #idle: BytesProducer[] = [];
  #producerCount = 0;

  constructor(options: CommitsOptions, idPrefix: string, serverId: string, tables: TableCache) {
    this.#options = options;
    this.#idPrefix = idPrefix;
    this.#ownIdPrefix = `${idPrefix}${serverId}-`;
    this.#tables = tables;
  }

  /** A single record is sent with the writer's credentials, unless its table is shared. Others need a transaction. */
  async write(records: readonly TableRecord[], scope: CommitScope): Promise<void> {
    const [first, second] = records;
    if (first === undefined) return;
    const { topic } = first.source;
    const fence = scope.fences.get(topic);
    const hasOtherLocks = scope.locked.size > (scope.locked.has(topic) ? 1 : 0);
    if (second !== undefined || fence instanceof SharedFence || hasOtherLocks) return this.writeSeveral(records, scope);
    const { partition, offset } = await this.#writeOne(first, fence, scope.credentials);
    await this.#tables.append(first.source, { ...first, partition, offset });
    // The record is hidden while an earlier commit is open.
    await this.#open.get(topic);
    await this.#options.acknowledged.record(endsOfRecord(topic, { partition, offset }));
  }

  /** Aborts the commits to the topic that other servers leave open, because these hide all later records. */
  async abortAbandoned(topic: string): Promise<void> {
    const { cluster } = this.#options.kafka;
    const { transactions } = this.#options.kafka.admin();
    const deadline = new Deadline(cluster.world.clock, handoverMs);
    const written = await fetchHighWatermarks(cluster, [topic], deadline);
    const isStable = await awaitStable(written, this.#options.kafka, deadline, "The handover").then(
      () => true,
      () => false,
    );
    if (isStable) return;
    for (const { transactionalId, topics } of await this.#openCommitsOfOthers())
      if (topics.includes(topic)) await transactions.fence(transactionalId);
  }

  /**
   * Ends the commits that other servers have open, before this server relies on its row locks in the topic. A former
   * holder's commit can depend on locks in this table while all its records are in other topics. Such a commit
   * checks the fence after it has appended these records, so it is open by now, or will fail.
   */
  async awaitFormerHolders(topic: string, fence: TopicFence): Promise<void> {
    if (this.#settled.has(fence)) return;
    const open = await this.#openCommitsOfOthers().catch((error: unknown) =>
      Promise.reject(explainFenceRefusal(error, topic, this.#idPrefix)),
    );
    await Promise.all([...new Set(open.flatMap(({ topics }) => topics))].map((each) => this.abortAbandoned(each)));
    this.#settled.add(fence);
  }

  async #openCommitsOfOthers(): Promise<{ readonly transactionalId: string; readonly topics: string[] }[]> {
    const { transactions } = this.#options.kafka.admin();
    const ids = (await transactions.list({ states: ["Ongoing"], onMissing() {} }))
      .map(({ transactionalId }) => transactionalId)
      .filter((id) => id.startsWith(this.#idPrefix) && !id.startsWith(this.#ownIdPrefix));
    return (await transactions.describe(ids)).flatMap((found) =>
      found.error === undefined
        ? { transactionalId: found.transactionalId, topics: found.partitions.map(({ topic }) => topic) }
        : [],
    );
  }

  async #writeOne(
    record: TableRecord,
    fence: TopicFence | undefined,
    { kafka, producer, user }: WriteCredentials,
  ): ReturnType<RecordProducer["send"]> {
    const { topic } = record.source;
    if (fence === undefined)
      try {
        return await producer.send(topic, recordToSend(record));
      } catch (error) {
        throw KafkaError.is(error) && error.code === "TIMED_OUT" ? unknownOutcomeError(error) : error;
      }
    const outcome = await fence.append(kafka, recordToSend(record), this.#deadline(deliveryTimeoutMs));
    if (outcome.status === "stored") return outcome;
    if (outcome.status === "fenced") throw new LeaseLost();
    if (outcome.status === "unknown") throw unknownOutcomeError(outcome.error);
    throw user === undefined ? outcome.error : explainRefusal(outcome.error, user, topic);
  }

  /** Only commits with a common topic wait for each other, so an offline topic delays no other. */
  async writeSeveral(records: SeveralRecords, scope: CommitScope): Promise<void> {
    const { fences, credentials } = scope;
    const topics = "batches" in records ? records.topics : [...new Set(records.map(({ source }) => source.topic))];
    // The transaction has the server's credentials.
    if (credentials.user !== undefined) await requirePermissions(credentials.user, { writes: topics });
    const othersOf = (): Promise<void>[] => topics.flatMap((topic) => this.#open.get(topic) ?? []);
    for (let others = othersOf(); others.length > 0; others = othersOf()) await others[0];
    if (topics.some((topic) => fences.get(topic)?.isLost)) throw new LeaseLost();
    const done = Promise.withResolvers<void>();
    for (const topic of topics) this.#open.set(topic, done.promise);
    let ends: TopicEnds;
    try {
      ends = await this.#transact(records, scope, done.promise, "batches" in records ? undefined : this.#idle.pop());
      await awaitStable(ends, this.#options.kafka, this.#deadline(visibleTimeoutMs), "COMMIT").catch(() => {});
    } finally {
      for (const topic of topics) {
        assert(this.#open.get(topic) === done.promise, "a topic has one open commit at a time");
        this.#open.delete(topic);
      }
      done.resolve();
    }
    await this.#options.acknowledged.record(ends);
  }

  async #transact(
    records: SeveralRecords,
    scope: CommitScope,
    done: Promise<void>,
    idle?: BytesProducer,
  ): Promise<TopicEnds> {
    const producer = idle ?? this.#createProducer(timeoutOf(records));
    let isCommitting = false;
    try {
      const ends = await producer.transaction(async (transaction) => {
        const parts = await sendAll(records, transaction);
        const sent = endsOf(parts);
        const topics = new Set([...sent.keys(), ...scope.locked]);
        await Promise.all([
          // A new holder fences all partitions, so checking the first partition of a locked topic is enough.
          ...Array.from(topics, (topic) => this.#verify(topic, sent.get(topic) ?? [1], records, scope)),
          this.#options.epochs.recordCommit(parts, "batches" in records ? Number.POSITIVE_INFINITY : records.length),
        ]);
        await new Promise<void>(
          (begin) =>
            void this.#options.epochs.sampling.run(() => {
              begin();
              return done;
            }),
        );
        isCommitting = true;
        return sent;
      });
      this.#keep(producer, records);
      return ends;
    } catch (cause) {
      if (cause instanceof LeaseLost) {
        this.#keep(producer, records);
        throw cause;
      }
      await producer.close({ timeoutMs: 0 }).catch(() => {});
      if (isCommitting) throw unknownOutcomeError(cause);
      const code = KafkaError.is(cause) ? cause.code : "";
      if (idle !== undefined && expiredCodes.has(code)) return this.#transact(records, scope, done);
      // The next holder of a fence has aborted the transaction.
      if (code === "PRODUCER_FENCED") throw new LeaseLost();
      throw new Error(`No row was written: ${messageOf(cause)}`, { cause });
    }
  }

  /** Throws LeaseLost if the transaction must be aborted. `ends` is zero for a partition without its records. */
  async #verify(topic: string, ends: readonly number[], records: SeveralRecords, scope: CommitScope): Promise<void> {
    const fence = scope.fences.get(topic);
    if (fence === undefined) return;
    const deadline = this.#deadline(transactionTimeoutMs);
    const checking =
      fence instanceof SharedFence
        ? this.#verifyShared(topic, fence, records, { read: scope.read, ends }, deadline)
        : verifyExclusive(fence, ends, deadline);
    const isValid = await checking.catch((error: unknown) =>
      Promise.reject(explainFenceRefusal(error, topic, this.#idPrefix)),
    );
    if (!isValid) throw new LeaseLost();
  }

  async #verifyShared(
    topic: string,
    fence: SharedFence,
    records: SeveralRecords,
    offsets: Parameters<typeof hasConcurrentWrite>[1],
    deadline: Deadline,
  ): Promise<boolean> {
    assert(!("batches" in records), "a load has its tables alone");
    const own = records.filter(({ source }) => source.topic === topic);
    const [isValid, hasConflict] = await Promise.all([
      fence.verify(deadline),
      hasConcurrentWrite(own, offsets, { kafka: this.#options.kafka, deadline }),
    ]);
    return isValid && !hasConflict;
  }

  #createProducer(timeoutMs: number): BytesProducer {
    const transactionalId = `${this.#ownIdPrefix}${this.#producerCount++}`;
    return this.#options.kafka.limitedProducer(
      { transactionalId, transactionTimeoutMs: timeoutMs, lingerMs: 0 },
      topicSizeLimits,
    );
  }

  #keep(producer: BytesProducer, records: SeveralRecords): void {
    if (timeoutOf(records) === transactionTimeoutMs && this.#idle.length < idleProducersMax) this.#idle.push(producer);
    else producer.close().catch(() => {});
  }

  #deadline(timeoutMs: number): Deadline {
    return new Deadline(this.#options.kafka.cluster.world.clock, timeoutMs);
  }
}

async function verifyExclusive(fence: TopicFence, ends: readonly number[], deadline: Deadline): Promise<boolean> {
  const partitions = ends.flatMap((end, partition) => (end > 0 ? partition : []));
  await fence.renew(deadline);
  return fence.verify(partitions, deadline);
}

function recordToSend({ key, value, timestamp, headers, keptPartition }: TableRecord) {
  return { key, value, timestamp, ...headers, ...(keptPartition !== undefined && { partition: keptPartition }) };
}

function timeoutOf(records: SeveralRecords): number {
  if (!("batches" in records)) return transactionTimeoutMs;
  return Math.min(
    transactionTimeoutMs + Math.ceil(records.sizeBytes / largeCommit.bytesPerMs),
    largeCommit.timeoutMsMax,
  );
}

async function sendAll(records: SeveralRecords, producer: RecordProducer): Promise<CommitParts> {
  const parts = new Map<string, CommitPart>();
  const send = async (record: TableRecord): Promise<void> => {
    const { topic } = record.source;
    const { partition, offset } = await producer.send(topic, recordToSend(record));
    const name = `${topic}-${partition}`;
    const [, , first = offset, end = 0] = parts.get(name) ?? [];
    parts.set(name, [topic, partition, Math.min(first, offset), Math.max(end, offset + 1)]);
  };
  for await (const batch of "batches" in records ? records.batches() : [records])
    for (let start = 0; start < batch.length; start += sendsMax)
      await Promise.all(batch.slice(start, start + sendsMax).map(send));
  return [...parts.values()];
}

function endsOf(parts: CommitParts): TopicEnds {
  const ends = new Map<string, number[]>();
  for (const [topic, partition, , end] of parts) {
    const offsets = ends.get(topic) ?? [];
    while (offsets.length <= partition) offsets.push(0);
    offsets[partition] = end;
    ends.set(topic, offsets);
  }
  return ends;
}
