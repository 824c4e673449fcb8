/**
 * Reads and writes the compacted topic in which the servers of a service share their status. An entry has a name and a
 * subject, such as a query or a lease, which its key calls `owner`. `sql-status.ts` in the package `health` lists all
 * entries. There are two ways to write:
 *
 * - `set` is for plain values, which `entriesOf` returns. This server sees the value at once, and sends it later.
 * - `append` is for read leases and write notices, whose order in the topic matters. They go only to the `follower`.
 */
import type { Kafka, Producer } from "@samsa/client";
import {
  createKafkaReplaySource,
  Deadline,
  quietTopicWaitMs,
  type ReplayedRecord,
  ReplayedTopic,
} from "@samsa/client/internals";
import { type Logger, messageOf } from "@samsa/env";
import { type AcknowledgeRequest, parseSqlStatus, sqlStatusKey, sqlStatusNames } from "@samsa/health/problems";

/** Only closed segments are compacted. Some hosted clusters refuse a shorter time. */
const configs = { "cleanup.policy": "compact", "segment.ms": String(4 * 60 * 60 * 1000) };
const writeTimeoutMs = 15_000;
const closeTimeoutMs = 2000;
const noEntries: ReadonlyMap<string, unknown> = new Map();

export interface StatusEntry {
  readonly owner: string;
  readonly name: string;
  /** Undefined for a deletion. */
  readonly value: unknown;
}

/** Gets the read leases and write notices, in the order of the topic. */
interface StatusFollower {
  replay(entry: StatusEntry): void;
  /** The topic is replayed again, and can have lost records. */
  clear(): void;
}

const followedNames: ReadonlySet<string> = new Set([sqlStatusNames.readLease, sqlStatusNames.writeNotice]);

export class StatusTopic {
  follower: StatusFollower | undefined;
  /** Gets each new request to acknowledge a view's problems. Requests from before the load are skipped. */
  onAcknowledge: ((request: AcknowledgeRequest) => void) | undefined;
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #replayed: ReplayedTopic;
  readonly #entries = new Map<string, Map<string, unknown>>();
  /** By record key. Each write has its own object, so `#send` can tell whether a newer write has replaced it. */
  readonly #unsent = new Map<string, { readonly value: string | null }>();
  #producer: Producer<string, string | null> | undefined;
  #loading: Promise<void> | undefined;
  #sending: Promise<void> | undefined;
  #state: "unread" | "followed" | "closed" = "unread";

  constructor(kafka: Kafka, name: string, logger: Logger) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#replayed = new ReplayedTopic({
      source: createKafkaReplaySource(kafka, {
        name,
        partitions: 1,
        configs,
        reading: { fetchWaitMsMax: quietTopicWaitMs },
      }),
      clock: kafka.cluster.world.clock,
      logger,
      replay: (record) => this.#replay(record),
      // What this server knows stays true if the topic has lost it.
      onFailure: {
        clear: (replayed) => {
          this.#state = "unread";
          this.follower?.clear();
          void replayed.then(() => this.#follow());
        },
      },
      errorFor: (reason) => new Error(`The topic ${name} is ${reason}.`),
    });
  }

  /** The first call creates the topic, so a service without views and problems has none. */
  load(): Promise<void> {
    this.#loading ??= this.#replayed.open().then(
      () => this.#follow(),
      (error: unknown) => {
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading;
  }

  get name(): string {
    return this.#replayed.name;
  }

  get isLoaded(): boolean {
    return this.#state === "followed";
  }

  entriesOf(subject: string): ReadonlyMap<string, unknown> {
    return this.#entries.get(subject) ?? noEntries;
  }

  /** Undefined deletes the entry. A failed write is repeated with the next one, and by `stored`. */
  set(subject: string, name: string, value: unknown): void {
    if (this.#state === "closed") return;
    this.#apply(subject, name, value);
    this.#unsent.set(sqlStatusKey(subject, name), { value: JSON.stringify(value) ?? null });
    this.stored().catch((error: unknown) => {
      if (this.#state !== "closed") this.#logger.warn(`${this.#replayed.name} is not written: ${messageOf(error)}`);
    });
  }

  /** Resolves when the follower has got the entry. Undefined deletes the entry. A failure is not retried. */
  async append(subject: string, name: string, value: unknown): Promise<void> {
    const { offset } = await this.#produce(sqlStatusKey(subject, name), JSON.stringify(value) ?? null);
    await this.#replayed.reached(offset + 1);
  }

  /** Whether the records before the offset are replayed in time. */
  async reached(end: number, deadline: Deadline): Promise<boolean> {
    if (this.isLoaded && this.#replayed.nextOffset < end)
      await this.#replayed.reachedAll(new Map([[0, end]]), deadline).catch(() => {});
    return this.isLoaded && this.#replayed.nextOffset >= end;
  }

  forget(subject: string): void {
    for (const name of [...this.entriesOf(subject).keys()]) this.set(subject, name, undefined);
  }

  /** Resolves when the brokers have all values of `set`. */
  async stored(): Promise<void> {
    while (this.#unsent.size > 0) {
      this.#sending ??= this.#send().finally(() => {
        this.#sending = undefined;
      });
      await this.#sending;
    }
  }

  async close(): Promise<void> {
    await new Deadline(this.#kafka.cluster.world.clock, closeTimeoutMs).wait(this.stored().catch(() => {}));
    this.#state = "closed";
    this.#unsent.clear();
    this.#replayed.close();
    await this.#producer?.close({ timeoutMs: 0 }).catch(() => {});
  }

  #follow(): void {
    if (this.#state === "unread") this.#state = "followed";
  }

  async #send(): Promise<void> {
    await this.load();
    const sendings = Array.from(this.#unsent, async ([key, write]) => {
      await this.#produce(key, write.value);
      if (this.#unsent.get(key) === write) this.#unsent.delete(key);
    });
    await Promise.all(sendings);
  }

  async #produce(key: string, value: string | null): Promise<{ readonly offset: number }> {
    if (this.#state === "closed") throw new Error(`The topic ${this.name} is closed.`);
    this.#producer ??= this.#kafka.producer<string, string | null>({ deliveryTimeoutMs: writeTimeoutMs, lingerMs: 0 });
    return this.#producer.send(this.name, { partition: 0, key, value });
  }

  #replay(record: ReplayedRecord): void {
    const entry = parseSqlStatus(record);
    if (entry === undefined || entry.name === sqlStatusNames.report || this.#unsent.has(record.key ?? "")) return;
    if (followedNames.has(entry.name)) this.follower?.replay(entry);
    else if (entry.name !== sqlStatusNames.acknowledge) this.#apply(entry.owner, entry.name, entry.value);
    else if (this.#state === "followed" && entry.value) this.onAcknowledge?.(entry.value as AcknowledgeRequest);
  }

  #apply(subject: string, name: string, value: unknown): void {
    const entries = this.#entries.get(subject) ?? new Map<string, unknown>();
    if (value === undefined) entries.delete(name);
    else entries.set(name, value);
    if (entries.size === 0) this.#entries.delete(subject);
    else this.#entries.set(subject, entries);
  }
}
