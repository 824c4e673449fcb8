/**
 * The members of a group consume a topic, while single partitions, commits, responses, logins and the group's
 * coordinator are refused.
 *
 * Invariants: every record is read, and none of a partition is skipped; a consumer loop that ended with an error
 * continues when it is started again; unaffected records are read within a second, others soon after the fault; without
 * faults each record is read once; every promise settles; two runs of a seed have the same trace hash.
 */
import { type Kafka, KafkaError, text } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { injectRandomFault } from "./random-faults.ts";
import { FaultInjectionCluster, hostsOf } from "./stage.ts";

const topic = "orders";
const group = "readers";
const partitions = 6;
const members = 3;
const faultCount = 25;
/** The time after the last fault until the assignment is stable. */
const quietMs = 12_000;
const finalRecords = 60;

export interface RefusedGroupsResult {
  readonly seed: number;
  readonly hash: string;
  readonly protocol: string;
  readonly virtualMs: number;
  readonly written: number;
  readonly read: number;
  readonly faults: Readonly<Record<string, number>>;
}

/** Rejects with the invariants that are violated. */
export function runRefusedGroups(
  seed: number,
  { logger = silentLogger }: { readonly logger?: Logger } = {},
): Promise<RefusedGroupsResult> {
  return new RefusedGroups(seed, logger).run();
}

class RefusedGroups {
  readonly #seed: number;
  readonly #stage: FaultInjectionCluster;
  readonly #protocol: "classic" | "consumer";
  /** Value → when the record was acknowledged. */
  readonly #written = new Map<string, number>();
  /** Value → how often the record was read. */
  readonly #seen = new Map<string, number>();
  /** Partition → the offset after the last record that any member has read. */
  readonly #next = new Map<number, number>();
  #reads = 0;
  #isOver = false;

  constructor(seed: number, logger: Logger) {
    this.#seed = seed;
    this.#stage = new FaultInjectionCluster(seed, logger);
    this.#protocol = this.#stage.director.random.integer(2) === 0 ? "classic" : "consumer";
  }

  async run(): Promise<RefusedGroupsResult> {
    const stage = this.#stage;
    const seed = this.#seed;
    const protocol = this.#protocol;
    await stage.play(this.#scenes());
    return {
      seed,
      hash: stage.simulation.traceHash(),
      protocol,
      virtualMs: Math.floor(stage.nowMs),
      written: this.#written.size,
      read: this.#reads,
      faults: Object.fromEntries(stage.refusals.counts),
    };
  }

  async #scenes(): Promise<void> {
    const stage = this.#stage;
    await stage.cluster.start();
    const observer = stage.observer();
    await stage.createTopics(observer, { [topic]: partitions });
    const reading = Array.from({ length: members }, (_, index) => `member-${index + 1}`).map((host) =>
      stage.watch(host, this.#read(host)),
    );
    const writing = this.#write(observer, () => this.#isOver);
    await this.#disturb();
    stage.logger.info("peace");
    await stage.sleep(quietMs);
    this.#isOver = true;
    await writing;
    await this.#everythingIsRead();
    await this.#recover(observer);
    await Promise.all(reading);
    await observer.close();
    await stage.cluster.stopAll();
  }

  async #disturb(): Promise<void> {
    const stage = this.#stage;
    const { random } = stage.director;
    const targets = {
      partitions: [...stage.leaders.keys()],
      partitionApis: ["FETCH", "FETCH", "LIST_OFFSETS", "METADATA", "OFFSET_COMMIT"],
      groups: [group],
      groupApis: ["JOIN_GROUP", "SYNC_GROUP", "HEARTBEAT", "CONSUMER_GROUP_HEARTBEAT", "OFFSET_COMMIT"],
      brokers: hostsOf(stage),
      responses: ["FETCH", "OFFSET_COMMIT", "OFFSET_FETCH", "JOIN_GROUP", "SYNC_GROUP", "CONSUMER_GROUP_HEARTBEAT"],
    } as const;
    const pauseMs = 50 + random.integer(1000);
    for (let count = 0; count < faultCount; count++) {
      await stage.sleep(random.integer(pauseMs));
      if (random.integer(12) > 0) injectRandomFault(stage.refusals, random, targets);
      else {
        const apis = ["JOIN_GROUP", "HEARTBEAT", "CONSUMER_GROUP_HEARTBEAT", "OFFSET_COMMIT"] as const;
        stage.refusals.refuse({ apis, item: group, error: "GROUP_AUTHORIZATION_FAILED", forMs: 3000, times: 1 });
      }
    }
    stage.refusals.end();
  }

  async #write(kafka: Kafka, isOver: () => boolean): Promise<void> {
    const stage = this.#stage;
    const producer = kafka.producer({ value: text });
    for (let number = 0; !isOver(); number++) {
      const partition = number % partitions;
      const value = `${partition}#${this.#written.size}`;
      await producer.send(topic, { value, partition });
      this.#written.set(value, stage.nowMs);
      await stage.sleep(stage.director.random.integer(60));
    }
    await producer.close();
  }

  /** Reads until nothing is left. After an error the loop is started again. */
  async #read(host: string): Promise<void> {
    const stage = this.#stage;
    const protocol = this.#protocol;
    const kafka = stage.client(host);
    const consumer = kafka.consumer({
      group,
      protocol,
      topics: topic,
      from: "earliest",
      value: text,
      sessionTimeoutMs: 3000,
      rebalanceTimeoutMs: 3000,
      commitIntervalMs: 200,
      onAssigned: (partitions) => stage.logger.info(`${host} begins ${partitions.map(({ partition }) => partition)}`),
      onRevoked: (partitions) => stage.logger.info(`${host} ends ${partitions.map(({ partition }) => partition)}`),
    });
    this.#closeAtTheEnd(() => void stage.watch(`close of ${host}`, consumer.close()));
    for (let isClosed = false; !isClosed;) {
      try {
        for await (const { partition, offset, value } of consumer) this.#see(partition, offset, value);
        isClosed = true;
      } catch (error) {
        const isRefused = KafkaError.is(error) && error.code === "GROUP_AUTHORIZATION_FAILED";
        stage.holds(isRefused || this.#isDone, `only what is refused for good ends a loop: ${host}, ${error}`);
        if (this.#isDone) break;
      }
    }
    await kafka.close();
  }

  #isDone = false;
  readonly #closing: (() => void)[] = [];

  #closeAtTheEnd(close: () => void): void {
    this.#closing.push(close);
  }

  #see(partition: number, offset: number, value: string): void {
    const stage = this.#stage;
    const next = this.#next.get(partition) ?? 0;
    stage.holds(offset <= next, `none is passed over: ${partition}@${offset} was read after ${next - 1}`);
    this.#next.set(partition, Math.max(next, offset + 1));
    this.#reads++;
    const times = this.#seen.get(value) ?? 0;
    this.#seen.set(value, times + 1);
    if (times === 0) this.#inTime(value, partition);
  }

  /** Faults of the group or of any broker may delay all members. */
  #inTime(value: string, partition: number): void {
    const stage = this.#stage;
    const items = [`${topic}-${partition}`, group, ...hostsOf(stage)];
    stage.inTime(`reading ${value}`, items, this.#written.get(value) ?? stage.nowMs);
  }

  async #everythingIsRead(): Promise<void> {
    const stage = this.#stage;
    const untilMs = stage.nowMs + 10_000;
    const missing = () => [...this.#written.keys()].filter((value) => !this.#seen.has(value));
    while (missing().length > 0 && stage.nowMs < untilMs) await stage.sleep(50);
    stage.holds(
      missing().length === 0,
      `every record is read: ${missing().length} are not, among them ${missing()[0]}`,
    );
  }

  /** Without faults, each record is read exactly once. */
  async #recover(observer: Kafka): Promise<void> {
    const stage = this.#stage;
    const before = this.#written.size;
    await this.#write(observer, () => this.#written.size >= before + finalRecords);
    await this.#everythingIsRead();
    const again = [...this.#written.keys()].slice(before).filter((value) => (this.#seen.get(value) ?? 0) > 1);
    stage.holds(
      again.length === 0,
      `in peace each record is read once: ${again.length} came again, among them ${again[0]}`,
    );
    this.#isDone = true;
    for (const close of this.#closing) close();
  }
}
