/**
 * Executes the locks and commits that other servers forward to this server while it is the *lock server*, the one
 * server that keeps all locks. For each remote transaction it keeps a *lease*: the transaction's locks and the records
 * sent so far. A lease ends with its commit, or expires without requests. Each request has the user's login, and is
 * checked against that user's permissions.
 */

import type { Kafka } from "@samsa/client";
import { Deadline, reachesAnyBroker } from "@samsa/client/internals";
import { type Clock, messageOf, type Timer } from "@samsa/env";
import { defaultSpelling } from "../../common/parser/names.ts";
import { conditionError, conditionOf } from "../../common/parser/sql-state.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { entryBytes } from "../../common/values/value-bytes.ts";
import type { Catalogue } from "../../engine/catalogue/catalogue.ts";
import { Mutex } from "../../engine/topics/mutex.ts";
import { requirePermissions } from "../../engine/users/require-permissions.ts";
import { isGuarded } from "../../language/sources/constraints.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { fieldNameOf } from "../../storage/formats/row-format.ts";
import type { MemoryAccount, QueryMemory } from "../reads/query-memory.ts";
import type { WriteCredentials } from "./commits.ts";
import { checkSourceWritable } from "./insert-values.ts";
import {
  type EncodedRecord,
  type LeaseReply,
  type LeaseRequest,
  type LeaseResult,
  leaseTimeoutMs,
} from "./lease-messages.ts";
import { pendingBytesOf } from "./pending-writes.ts";
import { LeaseLost } from "./retry-write.ts";
import { advisoryTopic, topicOfRow } from "./row-locks.ts";
import { needsLease } from "./table-fences.ts";
import type { TableRecord } from "./table-records.ts";
import { LocalLease, type LockServerState } from "./write-lease.ts";

export interface LeaseContext extends WriteCredentials {
  readonly memory: QueryMemory;
  readonly state: {
    readonly catalogue: Catalogue;
    readonly lastStatement: number;
    caughtUp(number: number): Promise<void>;
  };
}

interface ServedLease {
  readonly lease: LocalLease;
  /** The topics that a `begin` request has named, which the user may write. */
  readonly topics: Set<string>;
  /** The topics that a `guard` request has named for a constraint, which the user may read and lock. */
  readonly guarded: Set<string>;
  readonly records: TableRecord[];
  readonly memory: MemoryAccount;
  readonly mutex: Mutex;
  expiry?: Timer;
}

const leasesMax = 10_000;
const heartbeatMs = 1000;
const replayTimeoutMs = 2000;

export class ServedLeases {
  readonly #serverId: string;
  readonly #state: LockServerState;
  readonly #kafka: Kafka;
  readonly #clock: Clock;
  #probe: Promise<boolean> | undefined;
  /** The leases, by the user's principal and the lease's id. */
  readonly #leases = new Map<string, ServedLease>();

  constructor(serverId: string, state: LockServerState, kafka: Kafka) {
    this.#serverId = serverId;
    this.#state = state;
    this.#kafka = kafka;
    this.#clock = kafka.cluster.world.clock;
  }

  async *serve(request: LeaseRequest, context: LeaseContext, signal: AbortSignal): AsyncGenerator<{ columns: Row }> {
    const replying = this.#reply(request, context, signal);
    for (;;) {
      const reply = await new Deadline(this.#clock, heartbeatMs).within(replying, "no reply").catch(() => undefined);
      // A lock server without brokers stays silent, so that the other server takes over.
      if (reply === undefined && !(await this.#reachesBrokers())) continue;
      yield { columns: [JSON.stringify(reply) ?? ""] };
      if (reply !== undefined) return;
    }
  }

  #reachesBrokers(): Promise<boolean> {
    this.#probe ??= reachesAnyBroker(this.#kafka.cluster, new Deadline(this.#clock, heartbeatMs)).finally(() => {
      this.#probe = undefined;
    });
    return this.#probe;
  }

  /** Never rejects. */
  async #reply(request: LeaseRequest, context: LeaseContext, signal: AbortSignal): Promise<LeaseReply> {
    if (request.server !== this.#serverId) return { status: "unavailable" };
    try {
      await new Deadline(this.#clock, replayTimeoutMs).within(context.state.caughtUp(request.after), "no statement");
    } catch {
      return { status: "unavailable" };
    }
    const id = JSON.stringify([context.user?.principal, request.lease]);
    if (request.isFirst && !this.#leases.has(id)) {
      if (this.#leases.size >= leasesMax) return { status: "unavailable" };
      const [lease, memory] = [new LocalLease(this.#state, context), context.memory.openAccount()];
      this.#leases.set(id, { lease, memory, topics: new Set(), guarded: new Set(), records: [], mutex: new Mutex() });
    }
    const served = this.#leases.get(id);
    if (served === undefined) return { status: "changed" };
    return served.mutex.run(async (): Promise<LeaseReply> => {
      if (this.#leases.get(id) !== served) return { status: "changed" };
      served.expiry?.cancel();
      let isOver = request.type === "commit" || request.type === "close";
      try {
        const result = await execute(request, served, context, signal);
        return { status: "done", result, lockCount: served.lease.lockCount, after: context.state.lastStatement };
      } catch (error) {
        if (!(error instanceof LeaseLost))
          return { status: "failed", message: messageOf(error), condition: conditionOf(error) };
        isOver = true;
        return { status: "changed" };
      } finally {
        const end = (): void => this.#end(id, served);
        if (isOver) end();
        else served.expiry = this.#clock.setTimer(leaseTimeoutMs, end, { background: true });
      }
    });
  }

  #end(id: string, { lease, memory }: ServedLease): void {
    this.#leases.delete(id);
    lease.close();
    memory.close();
  }
}

async function execute(
  request: LeaseRequest,
  served: ServedLease,
  context: LeaseContext,
  signal: AbortSignal,
): Promise<LeaseResult> {
  const { lease, topics, guarded, memory } = served;
  const { user } = context;
  switch (request.type) {
    case "begin": {
      const source = writableSource(request.source, context);
      if (user !== undefined && !topics.has(source.topic)) await requirePermissions(user, { writes: [source.topic] });
      await lease.begin(source, { ...request, signal }, request.isLock);
      topics.add(source.topic);
      return undefined;
    }
    case "guard": {
      const source = writableSource(request.source, context);
      const { topic } = source;
      // A foreign key needs only READ on its other table.
      const access = isGuarded(source) ? { reads: [topic] } : { writes: [topic] };
      if (user !== undefined && !topics.has(topic) && !guarded.has(topic)) await requirePermissions(user, access);
      await lease.guard(source, { ...request, signal });
      guarded.add(topic);
      return undefined;
    }
    case "reserve": {
      const source = writableSource(request.source, context);
      requireBegun(source.topic, served);
      const serial = source.columns.find((each) => fieldNameOf(each) === request.column && each.default === "identity");
      if (serial === undefined) throw tableChangedError(source.name);
      if (user !== undefined) await requirePermissions(user, { reads: [source.topic] });
      const numbers = { ...request, column: serial.name, above: BigInt(request.above) };
      return String(await lease.reserve(source, numbers, { ...request, signal }));
    }
    case "lock":
      for (const row of request.rows) {
        const topic = topicOfRow(row);
        if (topic !== advisoryTopic && !guarded.has(topic)) requireBegun(topic, served);
        memory.add(entryBytes + row.length);
      }
      return lease.lock(request.rows, { ...request, signal }, request.hasMore);
    case "add":
    case "commit":
      for (const encoded of request.records) addRecord(encoded, served, context);
      if (request.type === "commit") await lease.commit(served.records);
      return undefined;
    case "release":
      lease.release(request.kept);
      return undefined;
    default:
      return undefined;
  }
}

function addRecord(
  [name, key, value, timestamp, partition, headers]: EncodedRecord,
  served: ServedLease,
  context: LeaseContext,
): void {
  const source = writableSource(name, context);
  if (needsLease(source)) requireBegun(source.topic, served);
  const decode = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text, "base64"));
  const record = {
    source,
    key: decode(key),
    value: decode(value),
    timestamp,
    headers: headers && { headers: headers.map(([key, value]) => ({ key, value: decode(value) })) },
    keptPartition: partition ?? undefined,
  };
  served.memory.add(pendingBytesOf(record));
  served.records.push(record);
}

function writableSource(name: string, { state }: LeaseContext): DataSource {
  const source = state.catalogue.sources.get(name);
  if (source === undefined) throw tableChangedError(name);
  checkSourceWritable(source, { at: { start: 0, end: 0 } });
  return source;
}

function requireBegun(topic: string, { topics }: ServedLease): void {
  if (!topics.has(topic)) throw conditionError("serialization_failure", "The transaction has no lease on that table.");
}

export function tableChangedError(name: string): Error {
  return conditionError(
    "serialization_failure",
    `${defaultSpelling(name)} was dropped or changed during the transaction, so no row was written.`,
  );
}
