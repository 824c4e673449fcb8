/**
 * Handles requests to recover topics. Clients repeat a request until no recovery is in progress: each response has the
 * progress, and the work does not depend on a connection.
 */
import { type Clock, type Logger, mapConcurrently, messageOf, ObjectStoreError } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { readSchemasBackup, type SchemasBackupContent } from "./saved-schemas.ts";
import { findOtherClusterWriteConflict, type RemoteTopicState, readRemoteTopicState } from "./stored-topic-state.ts";
import { listRemoteTopics, type RemoteTopicListing } from "./stored-topics.ts";
import { topicManifestKey } from "./topic-manifest.ts";
import { recoverTopic, type TopicRecoveryContext, type TopicRecoveryProgress } from "./topic-recovery.ts";

export interface TopicRecoveryServiceOptions extends TopicRecoveryContext {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether this cluster has the topic, or another one with its name. */
  readonly existing: (topic: RemoteTopicListing) => "same" | "another" | undefined;
}

export interface TopicRecoveryRequest {
  /** Undefined for all topics in the store. */
  readonly names: readonly string[] | undefined;
  /** Only shows what can be recovered. */
  readonly validateOnly: boolean;
  /** Also reads the saved schemas of the topics that can be recovered. */
  readonly includeSchemas?: boolean;
}

/** `present`: this cluster has the topic. */
export type TopicRecoveryState = "recoverable" | "waiting" | "recovering" | "recovered" | "refused" | "present";

export interface TopicRecoveryStatus extends TopicRecoveryProgress {
  state: TopicRecoveryState;
  /** Why it was refused. */
  problem: string | undefined;
  readonly name: string;
  readonly found: RemoteTopicState | undefined;
}

export interface TopicRecoveryResponse {
  /** The store is still being searched. */
  readonly isReading: boolean;
  readonly objectsRead: number;
  readonly topics: readonly TopicRecoveryStatus[];
  readonly schemas: readonly SchemasBackupContent[];
}

interface Recovery {
  objectsRead: number;
  topics: readonly TopicRecoveryStatus[] | undefined;
  schemas: readonly SchemasBackupContent[];
  failure: unknown;
  isOver: boolean;
  requestedMs: number;
  readonly done: Promise<void>;
}

/** A client that has not repeated its request for this long has gone. */
const forgottenMs = 60_000;
/** Short recoveries finish before the first response. */
const responseTimeoutMs = 1000;
const recoveriesMax = 16;
const topicsAtOnce = 4;

export class TopicRecoveryService {
  readonly #options: TopicRecoveryServiceOptions;
  readonly #running = new Map<string, Recovery>();
  #isClosed = false;

  constructor(options: TopicRecoveryServiceOptions) {
    this.#options = options;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Rejects with `ObjectStoreError`, or with an `Error` that states why the store cannot be searched. */
  async recover(request: TopicRecoveryRequest): Promise<TopicRecoveryResponse> {
    const { clock } = this.#options;
    const key = JSON.stringify([request.validateOnly, request.includeSchemas, request.names?.toSorted()]);
    const recovery = this.#running.get(key) ?? this.#begin(key, request);
    recovery.requestedMs = clock.monotonicMs();
    await new Promise<void>((resolve) => {
      const timer = clock.setTimer(responseTimeoutMs, resolve, { background: true });
      void recovery.done.then(() => {
        timer.cancel();
        resolve();
      });
    });
    // The result is returned once; the next request starts a new recovery.
    if (recovery.isOver) this.#running.delete(key);
    if (recovery.failure !== undefined) throw recovery.failure;
    const { objectsRead, topics, schemas } = recovery;
    return { isReading: topics === undefined, objectsRead, topics: topics ?? [], schemas };
  }

  #begin(key: string, request: TopicRecoveryRequest): Recovery {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [each, { isOver, requestedMs }] of this.#running)
      if (isOver && nowMs - requestedMs > forgottenMs) this.#running.delete(each);
    if (this.#running.size >= recoveriesMax) throw new Error("Too many topics are being recovered: try again later.");
    const recovery: Recovery = {
      objectsRead: 0,
      topics: undefined,
      schemas: [],
      failure: undefined,
      isOver: false,
      requestedMs: nowMs,
      done: Promise.resolve().then(() =>
        this.#run(recovery, request)
          .catch((error: unknown) => {
            recovery.failure = error;
          })
          .finally(() => {
            recovery.isOver = true;
          }),
      ),
    };
    this.#running.set(key, recovery);
    return recovery;
  }

  async #run(recovery: Recovery, { names, validateOnly, includeSchemas }: TopicRecoveryRequest): Promise<void> {
    const { store, prefix } = this.#options;
    const progress = (objects: number) => {
      recovery.objectsRead = objects;
    };
    const stored = await listRemoteTopics(store, prefix, { names, progress });
    const topics: TopicRecoveryStatus[] = [];
    await mapConcurrently(stored, topicsAtOnce, async (each) => {
      try {
        const found = await readRemoteTopicState(this.#options, each);
        if (found.partitions.length > 0) topics.push(await this.#found(found, stored, names));
      } catch (error) {
        topics.push(refused(each.topic, this.#unreadable(each, error)));
      }
    });
    for (const name of names ?? []) {
      if (topics.some((each) => each.name === name || folderOf(each) === name)) continue;
      topics.push(refused(name, `${store.location} has no segments of this topic`));
    }
    const recoverable = topics.filter(({ state }) => state === "recoverable");
    if (includeSchemas === true) recovery.schemas = await this.#schemasOf(recoverable);
    recovery.topics = topics.sort((one, other) => (one.name < other.name ? -1 : 1));
    if (validateOnly) return;
    for (const topic of recoverable) topic.state = "waiting";
    await mapConcurrently(recoverable, topicsAtOnce, (topic) => this.#recover(topic));
  }

  async #schemasOf(topics: readonly TopicRecoveryStatus[]): Promise<SchemasBackupContent[]> {
    const schemas: SchemasBackupContent[] = [];
    for (const topicId of new Set(topics.flatMap(({ found }) => found?.manifest?.schemasTopicId ?? []))) {
      const saved = await readSchemasBackup(this.#options, topicId);
      if (saved !== undefined) schemas.push(saved);
    }
    return schemas;
  }

  #unreadable(topic: RemoteTopicListing, error: unknown): string {
    if (error instanceof ObjectStoreError) return error.message;
    if (!(error instanceof ProtocolError)) throw error;
    const manifest = topicManifestKey(this.#options.prefix, topic);
    return `${manifest} is damaged: ${error.message}. Delete this object to recover the topic without its settings`;
  }

  async #found(
    found: RemoteTopicState,
    all: readonly RemoteTopicListing[],
    names: readonly string[] | undefined,
  ): Promise<TopicRecoveryStatus> {
    const { clusterId, clock, existing } = this.#options;
    const { topic, topicId } = found.stored;
    const result = { name: topic, found, ...noProgress() };
    const present = existing(found.stored);
    if (present === "same") return { ...result, state: "present", problem: undefined };
    const isAmbiguous = all.some((each) => each.topic === topic && each.topicId !== topicId);
    const isNamed = names?.includes(`${topic}-${topicId}`) === true;
    const problem =
      (present === "another" ? "This cluster has another topic with this name: delete it first" : undefined) ??
      (await findOtherClusterWriteConflict(this.#options, found, { clusterId, nowMs: clock.nowMs() })) ??
      (isAmbiguous && !isNamed
        ? `The store has several topics with this name: recover one of them as ${topic}-${topicId}`
        : undefined);
    const state = problem === undefined ? "recoverable" : "refused";
    return { ...result, state, problem };
  }

  async #recover(topic: TopicRecoveryStatus): Promise<void> {
    const { logger, store } = this.#options;
    if (topic.found === undefined || this.#isClosed) return;
    topic.state = "recovering";
    try {
      topic.problem = await recoverTopic(this.#options, topic.found, topic);
    } catch (error) {
      topic.problem = messageOf(error);
      if (!(error instanceof ObjectStoreError) && !(error instanceof ProtocolError))
        logger.error(`The recovery of ${topic.name} failed`, { error });
    }
    topic.state = topic.problem === undefined ? "recovered" : "refused";
    const { segmentsRead, segmentsDamaged, problem } = topic;
    if (problem === undefined)
      logger.info(`Topic ${topic.name} was recovered from ${store.location}`, { segmentsRead, segmentsDamaged });
    else logger.warn(`Topic ${topic.name} was not recovered from ${store.location}: ${problem}`);
  }
}

function folderOf({ found }: TopicRecoveryStatus): string {
  return `${found?.stored.topic}-${found?.stored.topicId}`;
}

function refused(name: string, problem: string): TopicRecoveryStatus {
  return { name, found: undefined, state: "refused", problem, ...noProgress() };
}

function noProgress(): TopicRecoveryProgress {
  return { segmentsRead: 0, segmentsDamaged: 0, unknownTransactions: [] };
}
