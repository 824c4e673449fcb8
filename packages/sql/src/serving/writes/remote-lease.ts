/**
 * Forwards a transaction's locks, serial numbers and commit to the *lock server*, the one server that keeps all locks.
 * The transaction's statements still run here. The lock server keeps the locks as a *lease*, which expires unless this
 * server renews it.
 *
 * Invariant: after a request without a reply, the lease sends no further request, because the first could still arrive.
 */

import { Deadline } from "@samsa/client/internals";
import type { Timer, World } from "@samsa/env";
import { conditionError, conditionNamed } from "../../common/parser/sql-state.ts";
import { Mutex } from "../../engine/topics/mutex.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { isRowLine, type QueryForwarder } from "../reads/pull/forward-query.ts";
import { unknownOutcomeError } from "./commits.ts";
import {
  type EncodedRecord,
  type LeaseOperation,
  type LeaseReply,
  type LeaseRequest,
  type LeaseResult,
  leaseRequestProperty,
  leaseTimeoutMs,
} from "./lease-messages.ts";
import { LeaseLost } from "./retry-write.ts";
import { counterOf, headerBytesOf, type TableRecord } from "./table-records.ts";
import type { LeaseWait, SerialRequest, WriteLease } from "./write-lease.ts";

/** The lock server, as its entry in the status topic names it. */
export interface LockServer {
  readonly id: string;
  readonly endpoint: string;
}

interface RemoteLeaseOptions {
  readonly lockServer: LockServer;
  readonly world: World;
  readonly forwardQuery: QueryForwarder;
  readonly lastStatement: () => number;
  readonly caughtUp: (number: number) => Promise<void>;
  readonly onUnreachable: (error: unknown) => void;
}

/** The lock server sends a line each second. */
const lineTimeoutMs = 3000;
/** With its escapes, a request stays far below the size that a server accepts. */
const chunkCharactersMax = 256 * 1024;

export class RemoteLease implements WriteLease {
  lockCount = 0;
  readonly #options: RemoteLeaseOptions;
  readonly #id: string;
  readonly #mutex = new Mutex();
  #state: "new" | "open" | "ended" = "new";
  #renewal: Timer | undefined;
  #lockServerStatement = 0;
  #expiresMs = Number.POSITIVE_INFINITY;

  constructor(options: RemoteLeaseOptions) {
    this.#options = options;
    this.#id = options.world.random.bytes(16).toString("hex");
  }

  /** Also true if this server has been too slow to renew the lease. */
  get hasEnded(): boolean {
    return this.#state === "ended" || this.#options.world.clock.monotonicMs() > this.#expiresMs;
  }

  async begin({ name }: DataSource, { timeoutMs, signal }: LeaseWait, isLock?: boolean): Promise<void> {
    await this.#request({ type: "begin", source: name, isLock, timeoutMs: finite(timeoutMs) }, signal);
  }

  async guard({ name }: DataSource, { timeoutMs, signal }: LeaseWait): Promise<void> {
    await this.#request({ type: "guard", source: name, timeoutMs: finite(timeoutMs) }, signal);
  }

  async reserve(source: DataSource, request: SerialRequest, { timeoutMs, signal }: LeaseWait): Promise<bigint> {
    // The column is sent as its field in the records, because the lock server can know the column by another name.
    const column = counterOf(source, request.column).field;
    const fields = { source: source.name, column, above: String(request.above), timeoutMs: finite(timeoutMs) };
    return BigInt(String(await this.#request({ ...request, ...fields, type: "reserve" }, signal)));
  }

  async lock(all: readonly string[], { timeoutMs, signal }: LeaseWait): Promise<boolean> {
    const chunks = chunksOf(all, (row) => row.length);
    let isCurrent = true;
    for (const rows of chunks) {
      const hasMore = rows !== chunks.at(-1);
      if (!(await this.#request({ type: "lock", rows, hasMore, timeoutMs: finite(timeoutMs) }, signal)))
        isCurrent = false;
    }
    // The rows can have a column that this server does not know yet, and would not write back.
    const { world, lastStatement, caughtUp } = this.#options;
    if (lastStatement() < this.#lockServerStatement)
      await new Deadline(world.clock, timeoutMs, signal).within(
        caughtUp(this.#lockServerStatement),
        "this server has not read the latest statements",
      );
    return isCurrent;
  }

  async commit(all: readonly TableRecord[]): Promise<void> {
    const chunks = chunksOf(
      all,
      ({ source, key, value, headers }) =>
        source.name.length + (key?.length ?? 0) + (value?.length ?? 0) + headerBytesOf(headers),
    );
    for (const records of chunks)
      await this.#request({ type: records === chunks.at(-1) ? "commit" : "add", records: records.map(encodeRecord) });
  }

  release(kept: number): void {
    this.lockCount = Math.min(kept, this.lockCount);
    this.#request({ type: "release", kept }).catch(() => {});
  }

  close(): void {
    this.#request({ type: "close" }).catch(() => {});
  }

  #request(operation: LeaseOperation, signal?: AbortSignal): Promise<LeaseResult> {
    return this.#mutex.run(async () => {
      if (this.#state === "ended") throw new LeaseLost();
      this.#renewal?.cancel();
      const isFirst = this.#state === "new";
      this.#state = operation.type === "commit" || operation.type === "close" ? "ended" : "open";
      let reply: LeaseReply;
      try {
        reply = await this.#send(operation, isFirst, signal);
      } catch (error) {
        // A cancelled statement can at most leave a further lock, which ends with the lease.
        if (signal?.aborted) this.#scheduleRenewal();
        signal?.throwIfAborted();
        this.#state = "ended";
        this.#options.onUnreachable(error);
        throw operation.type === "commit" ? unknownOutcomeError(error) : new LeaseLost();
      }
      return this.#resultOf(reply);
    });
  }

  #resultOf(reply: LeaseReply): LeaseResult {
    if (reply.status !== "done" && reply.status !== "failed") {
      this.#state = "ended";
      if (reply.status !== "changed") this.#options.onUnreachable(new Error("It does not take these writes."));
      throw new LeaseLost();
    }
    this.#scheduleRenewal();
    if (reply.status === "failed") throw conditionError(conditionNamed(reply.condition), reply.message);
    this.lockCount = reply.lockCount;
    this.#lockServerStatement = reply.after;
    return reply.result;
  }

  #scheduleRenewal(): void {
    if (this.#state === "ended") return;
    this.#expiresMs = this.#options.world.clock.monotonicMs() + leaseTimeoutMs;
    const renew = (): void => void this.#request({ type: "renew" }).catch(() => {});
    this.#renewal = this.#options.world.clock.setTimer(leaseTimeoutMs / 4, renew, { background: true });
  }

  async #send(operation: LeaseOperation, isFirst: boolean, signal: AbortSignal | undefined): Promise<LeaseReply> {
    const { lockServer, world, forwardQuery, lastStatement } = this.#options;
    const request: LeaseRequest = {
      ...operation,
      server: lockServer.id,
      lease: this.#id,
      isFirst,
      after: lastStatement(),
    };
    const body = JSON.stringify({ sql: "SELECT 1;", properties: { [leaseRequestProperty]: JSON.stringify(request) } });
    const ending = new AbortController();
    const lines = forwardQuery({ endpoint: lockServer.endpoint, body, signal: ending.signal })[Symbol.asyncIterator]();
    let reply: LeaseReply | undefined;
    try {
      // The response is read to its end, so that its connection can be used again.
      for (;;) {
        const deadline = new Deadline(world.clock, lineTimeoutMs, signal);
        const { done, value: line } = await deadline.within(lines.next(), `${lockServer.endpoint} did not respond`);
        if (done) break;
        if (!isRowLine(lockServer.endpoint, line)) continue;
        const [text] = JSON.parse(line) as [string];
        if (text !== "") reply = JSON.parse(text) as LeaseReply;
      }
    } catch (error) {
      ending.abort(error);
      lines.return?.().catch(() => {});
      if (reply === undefined) throw error;
    }
    if (reply === undefined) throw new Error(`${lockServer.endpoint} ended its response early.`);
    return reply;
  }
}

/** JSON has no infinity. */
const finite = (timeoutMs: number): number => Math.min(timeoutMs, Number.MAX_SAFE_INTEGER);

function encodeRecord({ source, key, value, timestamp, headers, keptPartition }: TableRecord): EncodedRecord {
  const fields = [source.name, key?.toString("base64") ?? null, value?.toString("base64") ?? null, timestamp] as const;
  const encodedHeaders = headers?.headers.map(
    (header) => [header.key, header.value === null ? null : Buffer.from(header.value).toString("base64")] as const,
  );
  if (encodedHeaders !== undefined) return [...fields, keptPartition ?? null, encodedHeaders];
  return keptPartition === undefined ? fields : [...fields, keptPartition];
}

/**
 * Returns at least one chunk. An empty chunk follows a large last item, so a refusal of that item is no failed commit.
 */
function chunksOf<Item>(items: readonly Item[], sizeOf: (item: Item) => number): Item[][] {
  const chunks: Item[][] = [[]];
  let size = 0;
  for (const item of items) {
    chunks.at(-1)?.push(item);
    size += 32 + sizeOf(item);
    if (size < chunkCharactersMax) continue;
    chunks.push([]);
    size = 0;
  }
  return chunks;
}
