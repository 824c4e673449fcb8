/**
 * Requests the metadata of brokers, and of the topics in use with their leaders.
 *
 * Invariants: only one request is in flight at a time. Fewer than ten requests are sent in a second. The first request
 * for a topic that a record waits for does not count, because a program may write to one new topic after the other. A
 * caller that repeats a refresh because of errors waits longer each time. A topic is created only when a record waits
 * for it.
 */
import { Backoff, sleep, type World } from "@samsa/env";
import type { MetadataResponse } from "@samsa/protocol/messages/metadata-response";
import { type ClusterMetadata, emptyClusterMetadata, mergeMetadataResponse } from "./cluster-metadata.ts";

export interface MetadataSourceOptions {
  readonly world: World;
  /** Kafka's `metadata.max.age.ms`. */
  readonly metadataAgeMsMax: number;
  /** Sends one request. Null in `topics` stands for all topics. */
  readonly send: (topics: readonly string[] | null, mayCreate: boolean) => Promise<MetadataResponse>;
}

/** The next request. All callers before it is sent share it. */
interface PendingRequest {
  isOfAllTopics: boolean;
}

const requestsPerSecondMax = 8;
/**
 * The backoff between requests for the same problem. A new leader is either elected within the longer time, or it takes
 * much longer. The shorter time is random, from 100 ms on.
 */
const pauseMs = { min: 125, max: 600 };
/** If no request was needed for this long, the next problem starts with the shortest backoff. */
const stableMs = 1000;
/** Metadata that is not older than this counts as current. */
const recentMs = 125;
const missingTopicAgeMsMax = 1000;
/** The maximum number of missing topics to remember. */
const missedMax = 10_000;

export class MetadataSource {
  readonly #options: MetadataSourceOptions;
  readonly #pause: Backoff;
  #metadata = emptyClusterMetadata;
  #learnedMs = Number.NEGATIVE_INFINITY;
  /** When the cluster last listed all its topics. */
  #listedMs = Number.NEGATIVE_INFINITY;
  #isDoubted = false;
  /** Topics that are read or were requested. */
  readonly #read = new Set<string>();
  /**
   * Topics that are written to. A missing or rejected one is removed, so if a topic in here has no metadata, a record
   * waits for it.
   */
  readonly #written = new Set<string>();
  #next: { readonly pending: PendingRequest; readonly done: Promise<void> } | undefined;
  #inFlight: Promise<void> = Promise.resolve();
  #refreshing: Promise<void> | undefined;
  #refreshedMs = Number.NEGATIVE_INFINITY;
  /** Missing topics that a record waited for and that were already requested. */
  readonly #missed = new Set<string>();
  /** The times of the latest requests. */
  readonly #sentMs: number[] = [];

  constructor(options: MetadataSourceOptions) {
    this.#options = options;
    this.#pause = new Backoff(options.world, pauseMs);
  }

  get metadata(): ClusterMetadata {
    return this.#metadata;
  }

  get isOld(): boolean {
    const { metadataAgeMsMax } = this.#options;
    // A requested topic may exist soon, so the metadata expires earlier.
    const isWaiting = this.#errorsOfRead.size > 0;
    const ageMsMax = isWaiting ? Math.min(missingTopicAgeMsMax, metadataAgeMsMax) : metadataAgeMsMax;
    return this.#isDoubted || this.#ageMs >= ageMsMax;
  }

  /** Whether there may be new topics that were not requested by name. */
  get isListOld(): boolean {
    return this.#nowMs - this.#listedMs >= this.#options.metadataAgeMsMax;
  }

  get #ageMs(): number {
    return this.#nowMs - this.#learnedMs;
  }

  get #nowMs(): number {
    return this.#options.world.clock.monotonicMs();
  }

  /** Marks the metadata as out of date. */
  doubt(): void {
    this.#isDoubted = true;
  }

  /** Includes the topic in later requests. With `write`, a record waits for it, so the next request may create it. */
  use(name: string, how: "read" | "write"): void {
    (how === "read" ? this.#read : this.#written).add(name);
  }

  isUsed(name: string): boolean {
    return this.#read.has(name) || this.#written.has(name);
  }

  /** The topic was deleted. The next use of its name requests it again. */
  remove(name: string): void {
    const topics = new Map(this.#metadata.topics);
    if (topics.delete(name)) this.#metadata = { ...this.#metadata, topics };
    this.#written.delete(name);
  }

  /** The caller that requested the topic no longer needs it. */
  forget(name: string): void {
    this.#read.delete(name);
    this.#written.delete(name);
  }

  /**
   * Refreshes the metadata after an error that shows it to be wrong. Resolves after the response to a request that was
   * sent after this call, or that was already in flight.
   */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#refresh().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  async #refresh(): Promise<void> {
    if (this.#nowMs - this.#refreshedMs > stableMs) this.#pause.succeeded();
    if (!this.#hasNewTopics) await this.#pause.pause();
    try {
      await this.find();
    } finally {
      this.#refreshedMs = this.#nowMs;
      this.#pause.failed();
    }
  }

  /** Resolves when the metadata is current. */
  async beRecent(): Promise<void> {
    if (this.#isDoubted || this.#ageMs > recentMs) await this.find();
  }

  /** Resolves when there is a response about all topics in use. */
  find(): Promise<void> {
    return this.#schedule({ isOfAllTopics: false });
  }

  /** Resolves when there is a response about all topics of the cluster. */
  findAll(): Promise<void> {
    return this.#schedule({ isOfAllTopics: true });
  }

  /** Whether any topic in use was not requested yet. */
  get #hasNewTopics(): boolean {
    const { topics, errors } = this.#metadata;
    return [...this.#read, ...this.#written].some((name) => !topics.has(name) && !errors.has(name));
  }

  #schedule({ isOfAllTopics }: PendingRequest): Promise<void> {
    if (this.#next === undefined) {
      const pending = { isOfAllTopics };
      this.#next = { pending, done: this.#sendInTurn(pending) };
    }
    this.#next.pending.isOfAllTopics ||= isOfAllTopics;
    return this.#next.done;
  }

  async #sendInTurn(pending: PendingRequest): Promise<void> {
    await this.#inFlight;
    const waitMs = (this.#sentMs.at(-requestsPerSecondMax) ?? Number.NEGATIVE_INFINITY) + 1000 - this.#nowMs;
    const first = pending.isOfAllTopics ? [] : this.#requestedFirst;
    if (waitMs > 0 && first.length > 0) {
      this.#next = undefined;
      const responding = this.#fetchMetadata(first, true);
      this.#inFlight = responding.catch(() => {});
      return responding;
    }
    if (waitMs > 0) {
      await sleep(this.#options.world.clock, waitMs);
      // The application seems to use one topic after the other. A single request for all topics replaces many.
      pending.isOfAllTopics = true;
    }
    this.#next = undefined;
    const responding = this.#send(pending);
    this.#inFlight = responding.catch(() => {});
    return responding;
  }

  /** Topics that a record waits for and that were not requested yet. */
  get #requestedFirst(): string[] {
    return [...this.#written].filter((name) => !this.#metadata.topics.has(name) && !this.#missed.has(name));
  }

  async #send({ isOfAllTopics }: PendingRequest): Promise<void> {
    const { topics } = this.#metadata;
    const awaited = [...this.#written].filter((name) => !topics.has(name));
    const others = [...new Set([...this.#read, ...this.#written])].filter((name) => !awaited.includes(name));
    if (awaited.length > 0) await this.#learn(awaited, true);
    const refusals = [...this.#metadata.errors].filter(([name]) => awaited.includes(name));
    if (isOfAllTopics) await this.#learn(null, false);
    else if (others.length > 0 || awaited.length === 0) await this.#learn(others, false);
    // The second response drops these errors, but the waiting records have not seen them yet.
    const unseen = refusals.filter(([name]) => !this.#metadata.topics.has(name));
    if (unseen.length > 0)
      this.#metadata = { ...this.#metadata, errors: new Map([...unseen, ...this.#metadata.errors]) };
    this.#learnedMs = this.#nowMs;
    this.#isDoubted = false;
  }

  /** Sends a request that counts for the limit per second. Null in `names` stands for all topics. */
  #learn(names: readonly string[] | null, mayCreate: boolean): Promise<void> {
    this.#sentMs.push(this.#nowMs);
    if (this.#sentMs.length > requestsPerSecondMax) this.#sentMs.shift();
    return this.#fetchMetadata(names, mayCreate);
  }

  async #fetchMetadata(names: readonly string[] | null, mayCreate: boolean): Promise<void> {
    if (mayCreate && names !== null) this.#remember(names);
    const response = await this.#options.send(names, mayCreate);
    this.#metadata = mergeMetadataResponse({ ...this.#metadata, errors: this.#errorsOfRead }, response, names === null);
    if (names === null) this.#listedMs = this.#nowMs;
    const { topics, errors } = this.#metadata;
    for (const name of this.#written)
      if (names === null ? !topics.has(name) : errors.has(name)) this.#written.delete(name);
    for (const name of names ?? topics.keys()) if (topics.has(name)) this.#missed.delete(name);
  }

  #remember(names: readonly string[]): void {
    if (this.#missed.size > missedMax) this.#missed.clear();
    for (const name of names) this.#missed.add(name);
  }

  get #errorsOfRead(): ReadonlyMap<string, number> {
    return new Map([...this.#metadata.errors].filter(([name]) => this.#read.has(name)));
  }
}
