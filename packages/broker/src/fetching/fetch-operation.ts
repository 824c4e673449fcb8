/**
 * One fetch from its resolved session to its response. It reads; if that is not enough, it waits and reads again.
 *
 * Invariants: the exchange gets one response; what was read is released once, when the response was sent or when it was
 * not worth sending; a waiting fetch holds neither records nor its request, only the state of its partitions, whose
 * number `DelayedFetches` bounds.
 */
import { errorCode } from "@samsa/protocol";
import type { FetchRequest } from "@samsa/protocol/messages/fetch-request";
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import { clusterResource } from "../authorization/authorizer.ts";
import type { RequestResponseExchange } from "../handlers/handler.ts";
import type { NodeServices } from "../handlers/node-services.ts";
import { fetchMinBytesPerPartitionMax, fetchWaitMsMax } from "../limits.ts";
import { needsSyncBeforeReading, syncOnlyCopy } from "../partitions/only-copy.ts";
import { missingPartitionErrorCode } from "../topics/missing-partition.ts";
import type { DelayedFetch } from "./delayed-fetches.ts";
import {
  type FetchedPartition,
  fetchOffsetLimit,
  fetchResultWithoutRecords,
  missingPartitionResult,
  type ResolvedFetchPartition,
  readFetchPartitions,
  releaseFetchedRecords,
} from "./fetch-read.ts";
import { FetchRequester } from "./fetch-reader.ts";
import { buildFetchResponse } from "./fetch-response.ts";
import type { RequestedFetchPartition } from "./sessions/fetch-session.ts";
import { type FetchContext, readFetchReplicaId } from "./sessions/fetch-sessions.ts";

const topicIdVersion = 13;
/** With these errors the client cannot read the partition; the fetch still waits for the other partitions. */
export const unreadablePartitionErrors: ReadonlySet<number> = new Set([
  errorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorCode.UNKNOWN_TOPIC_ID,
  errorCode.TOPIC_AUTHORIZATION_FAILED,
]);

export class FetchOperation {
  readonly #exchange: RequestResponseExchange<FetchRequest, FetchResponse>;
  readonly #services: NodeServices;
  readonly #context: FetchContext;
  #readable: ResolvedFetchPartition[] = [];
  /** Targets that cannot be read at all; they come last in the response. */
  #failed: FetchedPartition[] | undefined;
  /** The session's `changes` when the targets were last resolved. */
  #changesSeen = 0;
  readonly #reader: FetchRequester;
  readonly #bytesMax: number;
  readonly #bytesMin: number;
  readonly #deadlineMs: number;
  #parked: DelayedFetch | undefined;

  constructor(
    exchange: RequestResponseExchange<FetchRequest, FetchResponse>,
    services: NodeServices,
    context: FetchContext,
  ) {
    const { request } = exchange;
    this.#exchange = exchange;
    this.#services = services;
    this.#context = context;
    const { version, connection } = exchange;
    this.#reader = new FetchRequester(request, { version, listenerName: connection.listenerName, services });
    this.#bytesMax = Math.min(request.maxBytes, services.config.fetch.bytesMax);
    this.#bytesMin = Math.min(request.minBytes, this.#bytesMax);
    const replicaId = readFetchReplicaId(request);
    if (replicaId >= 0) {
      exchange.countNothing();
      services.replication.noteFetchOf(replicaId);
    }
    this.#deadlineMs = services.world.clock.monotonicMs() + Math.min(request.maxWaitMs, fetchWaitMsMax);
    this.#findTargets();
  }

  begin(): void {
    if ((this.#failed?.length ?? 0) === this.#context.size) this.#respond([]);
    else this.#read({ isLast: this.#exchange.request.maxWaitMs <= 0 || this.#hasFailedHere, before: [] });
  }

  get #hasFailedHere(): boolean {
    return this.#failed?.some(({ errorCode: error }) => !unreadablePartitionErrors.has(error)) ?? false;
  }

  /**
   * Finds the partitions that can be read, and those that cannot. A session may get more of them while the fetch waits.
   */
  #findTargets(): void {
    this.#readable = [];
    this.#failed = undefined;
    this.#changesSeen = this.#context.session?.changes ?? 0;
    let topic: string | undefined;
    let isPermitted = false;
    for (const target of this.#context.targets()) {
      // Partitions of one topic are usually adjacent, and the topic is authorized only once.
      if (target.topic !== topic) {
        topic = target.topic;
        isPermitted = this.#mayRead(topic);
      }
      if (isPermitted) this.#addTarget(target);
      else this.#fail(target, errorCode.TOPIC_AUTHORIZATION_FAILED);
    }
  }

  /** The name is empty if no topic has the requested id: there is nothing to authorize. */
  #mayRead(name: string): boolean {
    const { request, connection } = this.#exchange;
    if (readFetchReplicaId(request) >= 0) return connection.allows("CLUSTER_ACTION", clusterResource);
    return name === "" || connection.allows("READ", { type: "TOPIC", name });
  }

  /** Returns true if a target no longer exists or the session has ended: the client gets a response at once. */
  #findTargetsAgain(): boolean {
    const { session } = this.#context;
    if (session === undefined || session.changes === this.#changesSeen) return false;
    const before = new Set(this.#failed?.map(({ target }) => target));
    this.#findTargets();
    return session.isOver || (this.#failed?.some(({ target }) => !before.has(target)) ?? false);
  }

  #addTarget(target: RequestedFetchPartition): void {
    const partition = this.#services.partitions.get(target.topic, target.partition);
    if (partition === undefined) this.#fail(target, missingPartitionErrorCode(this.#services, this.#named(target)));
    else if (this.#usesTopicIds && partition.topicId !== target.topicId)
      this.#fail(target, errorCode.INCONSISTENT_TOPIC_ID);
    else this.#readable.push({ target, partition });
  }

  get #usesTopicIds(): boolean {
    return this.#exchange.version >= topicIdVersion;
  }

  #fail(target: RequestedFetchPartition, error: number): void {
    this.#failed ??= [];
    this.#failed.push(missingPartitionResult(target, error));
  }

  #named({ topic, partition }: RequestedFetchPartition) {
    return { topic, partition, usesTopicIds: this.#usesTopicIds };
  }

  #read({ isLast, before }: { readonly isLast: boolean; readonly before: readonly FetchedPartition[] }): void {
    const reader = this.#reader;
    const bytesMax = Math.min(this.#bytesMax, this.#exchange.fetchBytesMax);
    if (bytesMax === 0 && this.#bytesMax > 0) {
      this.#respondLater();
      return;
    }
    const { unsentFetchBytes: unsent, config } = this.#services;
    const { rangeBytesMin: configured } = config.fetch;
    const rangeBytesMin = configured !== undefined && this.#exchange.connection.sendsRanges ? configured : undefined;
    readFetchPartitions(
      this.#readable,
      { bytesMax, reader, isFirst: this.#parked === undefined, unsent, rangeBytesMin },
      before,
      (results) => {
        if (this.#exchange.abandoned) this.#abort(results);
        else if (isLast || this.#isEnough(results) || !this.#park(results)) {
          if (this.#needsSync(results)) void this.#respondWhenSynced(results);
          else this.#respond(results);
        }
      },
    );
  }

  #isEnough(results: readonly FetchedPartition[]): boolean {
    let bytes = 0;
    for (const result of results) {
      if (result.errorCode !== errorCode.NONE || result.sendsElsewhere) return true;
      if (result.bytesThere >= fetchMinBytesPerPartitionMax) return true;
      if (this.#context.session?.owesHighWatermark(result) === true) return true;
      bytes += result.bytesThere;
    }
    return bytes >= this.#bytesMin;
  }

  /** Returns false if the fetch cannot wait. */
  #park(results: readonly FetchedPartition[]): boolean {
    const waitedFor = results.map(fetchResultWithoutRecords);
    this.#parked = this.#services.parkedFetches.park({
      waitedFor,
      failedCount: this.#failed?.length ?? 0,
      session: this.#context.session,
      changesSeen: this.#changesSeen,
      isolation: this.#reader.isolation,
      bytesMin: this.#bytesMin,
      dueMs: this.#deadlineMs,
      wake: (timeUp) => {
        this.#exchange.whenAbandoned(undefined);
        const isRemoved = this.#findTargetsAgain();
        this.#read({ isLast: timeUp || isRemoved, before: waitedFor });
      },
    });
    if (this.#parked === undefined) return false;
    releaseFetchedRecords(results);
    this.#exchange.releaseFrame();
    this.#exchange.whenAbandoned(() => {
      this.#parked?.cancel();
      this.#exchange.finishWithoutResponse();
    });
    return true;
  }

  /** Whether the reader stores its position elsewhere, where no start after a power failure can correct it. */
  #needsSync(results: readonly FetchedPartition[]): boolean {
    if (this.#exchange.request.isDurable === true) return true;
    const { visible } = this.#services.partitions;
    return results.some(
      ({ partition, parts }) => parts.length > 0 && partition && needsSyncBeforeReading(partition, visible),
    );
  }

  async #respondWhenSynced(results: readonly FetchedPartition[]): Promise<void> {
    const sent = results.flatMap(({ partition, parts }) => (parts.length > 0 && partition) || []);
    // An open transaction that the reader cannot see needs no sync yet.
    const { isolation } = this.#reader;
    await Promise.all(
      sent.map((each) => new Promise((done) => syncOnlyCopy(each, fetchOffsetLimit(each, isolation), done))),
    );
    if (this.#exchange.abandoned) this.#abort(results);
    else this.#respond(results);
  }

  /** The connection closed during the read. */
  #abort(results: readonly FetchedPartition[]): void {
    releaseFetchedRecords(results);
    this.#exchange.finishWithoutResponse();
  }

  /**
   * The client is over its quota, so the response only has the throttle time. Nothing was read for it, so nothing is
   * lost: new data in its session stays new, and no session is created.
   */
  #respondLater(): void {
    const { session } = this.#context;
    const { error, sessionId } =
      session === undefined ? { error: errorCode.NONE, sessionId: 0 } : this.#context.finish([]);
    this.#exchange.respond({ errorCode: error, sessionId });
  }

  #respond(read: readonly FetchedPartition[]): void {
    const results = this.#failed === undefined ? read : [...read, ...this.#failed];
    const outcome = this.#context.finish(results);
    releaseUnnamed(results, outcome.named);
    this.#reader.sending(outcome.named);
    const response = buildFetchResponse(outcome, {
      version: this.#exchange.version,
      listenerName: this.#exchange.connection.listenerName,
      services: this.#services,
    });
    this.#exchange.respond(response, (error) => {
      const isSent = error === undefined && !this.#exchange.abandoned;
      for (const { read } of outcome.named)
        if (isSent && read !== undefined) this.#services.unsentFetchBytes.countSent(read);
      releaseFetchedRecords(outcome.named);
    });
  }
}

/**
 * Releases the results that the response does not name: they must not wait for a slow reader too. `named` are some of
 * the results, in the same order.
 */
function releaseUnnamed(results: readonly FetchedPartition[], named: readonly FetchedPartition[]): void {
  let next = 0;
  for (const result of results) {
    if (result === named[next]) next++;
    else result.read?.release();
  }
}
