/**
 * `@samsa/client` against a node that is killed, stopped and disconnected, reports errors for records that it has
 * stored, loses or delays responses, and throttles. The clients are an idempotent producer and two group members that
 * join and leave.
 *
 * Invariants: every promise of the client settles; acknowledged records are in the log once and in order, refused ones
 * are not; the group gets every record, and those of each partition in order, except for repeats after a member is
 * lost; two runs of a seed have the same trace hash.
 */
import assert from "node:assert";
import { type Consumer, Kafka, KafkaError, type Producer, text } from "@samsa/client";
import { createBufferPool, type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { randomApiVersions } from "../apis.ts";
import { Client } from "../client.ts";
import { stepClocks } from "../clock-steps.ts";
import { openGate } from "../gate.ts";
import { nothingLeftHanging } from "../invariants.ts";
import { PendingPromises } from "../pending.ts";
import { errorsAfterAppend } from "../refusals/random-faults.ts";
import { Refusals } from "../refusals/refusals.ts";
import { refusingWorld } from "../refusals/refusing-world.ts";
import { SimulatedNode } from "../simulated-node.ts";
import { TopicChurnClient } from "../topic-churn-client.ts";
import { Workload } from "../workload.ts";

const nodeHost = "node";
const clientHosts = ["producer", "reader-0", "reader-1"];
const topic = "events";
const partitions = 3;
const records = 600;
const eventsMax = 20_000_000;
const readMsMax = 120_000;

const settings = {
  "offsets.topic.num.partitions": "3",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "100",
  "group.consumer.min.session.timeout.ms": "1500",
  "group.consumer.session.timeout.ms": "1500",
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "100",
};

export interface ClientResult {
  readonly seed: number;
  readonly hash: string;
  readonly starts: number;
  readonly virtualMs: number;
  readonly acknowledged: number;
  readonly refused: number;
  readonly read: number;
  readonly protocol: string;
}

/** Rejects with the invariant that is violated. */
export function runClientScenario(seed: number, options: { readonly logger?: Logger } = {}): Promise<ClientResult> {
  return new ClientScenario(seed, options.logger ?? silentLogger).run();
}

interface Sent {
  readonly value: string;
  readonly position: string;
}

class ClientScenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #pending = new PendingPromises();
  readonly #node: SimulatedNode;
  readonly #refusals: Refusals;
  readonly #protocol: "classic" | "consumer";
  readonly #acknowledged: Sent[] = [];
  readonly #refused = new Set<string>();
  readonly #seen = new Map<string, Set<string>>();
  #count = 0;
  #isWritten = false;

  constructor(seed: number, logger: Logger) {
    this.#seed = seed;
    this.#simulation = createSimulation({ seed, logger: (host) => (host === nodeHost ? logger : silentLogger) });
    this.#refusals = new Refusals(() => this.#simulation.nowMs, logger);
    this.#protocol = this.#director.random.integer(2) === 0 ? "classic" : "consumer";
    const pending = this.#pending;
    this.#node = new SimulatedNode(this.#simulation, { host: nodeHost, directories: ["/data"], pending, settings });
  }

  async run(): Promise<ClientResult> {
    const simulation = this.#simulation;
    await simulation.settle(this.#run(), { eventsMax });
    nothingLeftHanging(this.#pending, await simulation.run({ eventsMax }));
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      starts: this.#node.starts,
      virtualMs: Math.floor(simulation.nowMs),
      acknowledged: this.#acknowledged.length,
      refused: this.#refused.size,
      read: this.#count,
      protocol: this.#protocol,
    };
  }

  get #director(): World {
    return this.#simulation.world("director");
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#director.clock.setTimer(ms, resolve));
  }

  #kafka(host: string): Kafka {
    const { host: name, port } = this.#node.address;
    const link = { host, isKnown: false, onRequest: () => {} };
    const world = refusingWorld(this.#simulation.world(host), this.#refusals, link);
    return new Kafka({
      brokers: `${name}:${port}`,
      world,
      timeoutMs: 20_000,
      requestTimeoutMs: 2000,
      connectTimeoutMs: 1000,
    });
  }

  async #run(): Promise<void> {
    await this.#node.format();
    await this.#node.start();
    await this.#createTopic();
    const producing = this.#kafka("producer");
    const producer = producing.producer({ key: text, value: text });
    await producer.send(topic, { key: "first", value: "first" });
    const writing = this.#pending.watch("writing", this.#write(producer), "producer");
    const members = [this.#read("reader-0"), this.#read("reader-1")];
    await this.#disturb();
    await writing;
    await producing.close();
    await Promise.all(members);
    await this.#compare();
    await this.#node.stop();
  }

  async #createTopic(): Promise<void> {
    const world = this.#simulation.world("administrator");
    const pending = this.#pending;
    const { address } = this.#node;
    const pool = createBufferPool({ bytesMax: 1_048_576, poison: true });
    const client = new Client({
      world,
      pool,
      address,
      name: "administrator",
      gate: openGate,
      pending,
      timeoutMs: 2000,
    });
    const { random } = this.#director;
    await new TopicChurnClient(new Workload(random, randomApiVersions(random)), client).createForSure({
      name: topic,
      partitions,
      configs: [],
      isSecond: false,
    });
    await client.close();
  }

  async #write(producer: Producer<string, string>): Promise<void> {
    const { random } = this.#director;
    const settling: Promise<void>[] = [];
    for (let number = 0; number < records; number++) {
      const value = `#${number}`;
      settling.push(
        producer.send(topic, { key: `key ${number % 10}`, value }).then(
          ({ partition, offset }) => void this.#acknowledged.push({ value, position: `${partition}@${offset}` }),
          () => void this.#refused.add(value),
        ),
      );
      if (random.integer(8) === 0) await this.#sleep(random.integer(60));
    }
    await Promise.all(settling);
    this.#isWritten = true;
  }

  /** Joins, reads for a while, leaves and joins again, until everything has been read. */
  async #read(host: string): Promise<void> {
    const { random } = this.#director;
    const startedMs = this.#simulation.nowMs;
    const kafka = this.#kafka(host);
    while (!this.#isEverythingRead()) {
      assert(this.#simulation.nowMs - startedMs < readMsMax, `everything is read: ${this.#missing()} are missing`);
      const options = { group: "readers", topics: topic, from: "earliest", value: text } as const;
      const consumer = kafka.consumer({
        ...options,
        protocol: this.#protocol,
        sessionTimeoutMs: 1500,
        rebalanceTimeoutMs: 3000,
      });
      const stop = this.#director.clock.setTimer(500 + random.integer(6000), () => void consumer.close());
      await this.#pending.watch(`reading of ${host}`, this.#readOn(consumer), host);
      stop.cancel();
      await this.#pending.watch(`close of ${host}`, consumer.close(), host);
    }
    await kafka.close();
  }

  async #readOn(consumer: Consumer<Buffer | null, string>): Promise<void> {
    const last = new Map<number, number>();
    try {
      for await (const { partition, offset, value } of consumer) {
        const before = last.get(partition) ?? -1;
        const isAgain = this.#seen.get(`${partition}@${offset}`)?.has(value) === true;
        assert(offset > before || isAgain, `in order: offset ${offset} of ${partition} came after ${before}`);
        last.set(partition, offset);
        this.#see(`${partition}@${offset}`, value);
        if (this.#isEverythingRead()) return;
      }
    } catch (error) {
      if (!KafkaError.is(error)) throw error;
    }
  }

  #see(position: string, value: string): void {
    this.#count++;
    const values = this.#seen.get(position) ?? new Set();
    this.#seen.set(position, values);
    values.add(value);
  }

  #missing(): number {
    return this.#acknowledged.filter(({ position }) => !this.#seen.has(position)).length;
  }

  #isEverythingRead(): boolean {
    return this.#isWritten && this.#missing() === 0;
  }

  async #disturb(): Promise<void> {
    const { random } = this.#director;
    const kinds = [() => this.#killNode(), () => this.#restartNode(), () => this.#cutOff(), () => this.#respondHalf()];
    const disturbances = kinds.flatMap((kind) => [kind, kind]);
    while (disturbances.length > 0) {
      await this.#sleep(50 + random.integer(900_000) / 1000);
      const [next] = disturbances.splice(random.integer(disturbances.length), 1);
      if (random.integer(3) === 0) stepClocks(this.#simulation, [nodeHost, ...clientHosts], random);
      await next?.();
    }
    this.#refusals.end();
  }

  /** The node processes a request, but the response is an error or late. */
  #respondHalf(): void {
    const { random } = this.#director;
    const draw = <Item>(items: readonly Item[]): Item => items[random.integer(items.length)] as Item;
    const item = `${topic}-${random.integer(partitions)}`;
    const forMs = random.integer(2000);
    this.#refusals.refuse({
      apis: ["PRODUCE"],
      item,
      error: draw(errorsAfterAppend),
      forMs,
      times: 3,
      isAfterWork: true,
    });
    const fault = draw(["lost", { lateMs: random.integer(5000) }, { throttledMs: random.integer(5000) }] as const);
    this.#refusals.endanger(draw(["PRODUCE", "PRODUCE", "FETCH", "OFFSET_COMMIT", "METADATA"] as const), fault);
  }

  async #killNode(): Promise<void> {
    this.#node.kill();
    await this.#sleep(this.#director.random.integer(500));
    await this.#node.start();
  }

  async #restartNode(): Promise<void> {
    await this.#node.stop();
    this.#node.kill();
    await this.#node.start();
  }

  async #cutOff(): Promise<void> {
    const { random } = this.#director;
    const host = clientHosts[random.integer(3)] ?? "producer";
    this.#simulation.network.partition(host, nodeHost);
    await this.#sleep(200 + random.integer(4000));
    this.#simulation.network.healAll();
  }

  /**
   * Each offset has one value; each acknowledged value is in the log once, at its offset; refused values are not in the
   * log.
   */
  async #compare(): Promise<void> {
    const kafka = this.#kafka("auditor");
    const consumer = kafka.consumer({ topics: topic, from: "earliest", value: text });
    const log = new Map<string, string>();
    const lastOfKey = new Map<string, number>();
    const ends = this.#acknowledged.length + 1;
    for await (const { partition, offset, value, key } of consumer) {
      const number = Number(value.slice(1));
      const name = String(key);
      assert(![...log.values()].includes(value), `once: ${value} is there twice`);
      if (value !== "first") {
        assert(number > (lastOfKey.get(name) ?? -1), `in order of their key: ${value}`);
        lastOfKey.set(name, number);
      }
      log.set(`${partition}@${offset}`, value);
      if (log.size >= ends) break;
    }
    await kafka.close();
    for (const { value, position } of this.#acknowledged)
      assert.equal(log.get(position), value, `acknowledged is there: ${value}`);
    for (const [position, values] of this.#seen)
      assert.deepEqual([...values], [log.get(position)], `what was read at ${position}`);
  }
}
