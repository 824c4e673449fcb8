/**
 * A single node with default settings loses power, and each of its files loses its own tail. The applications lose
 * their power too, or outlive the node.
 *
 * Invariants: only records with `acks=1` are lost. A transaction is whole, and there if it was acknowledged; each added job
 * runs; no group skips a record; no schema id is given twice; a source loses nothing that it has confirmed; a
 * sink equals its topic; an exactly-once count equals the records of its input, and an at-least-once count is not below them.
 */
import assert from "node:assert/strict";
import { Kafka, text } from "@samsa/client";
import { type Logger, silentLogger, sleep } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { OutsideSystem, parts } from "../connect/outside-system.ts";
import { SimulatedWorker } from "../connect/simulated-worker.ts";
import { PendingPromises } from "../pending.ts";
import { SimulatedNode } from "../simulated-node.ts";
import { Applications, topics } from "./applications.ts";

const failures = 3;
/** Longer than the sessions of lost members, the locks of their records, and the delays of jobs. */
const recoveryMs = 50_000;
const settings = {
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.num.partitions": "2",
  "share.coordinator.state.topic.num.partitions": "2",
  "group.consumer.min.session.timeout.ms": "6000",
  "group.consumer.session.timeout.ms": "10000",
  "group.streams.min.session.timeout.ms": "6000",
  "group.streams.session.timeout.ms": "10000",
};

/** Rejects with the invariant that is violated. Resolves with the number of corrected offsets. */
export function runPowerScenario(seed: number, logger: Logger = silentLogger): Promise<number> {
  return new PowerScenario(seed, logger).run();
}

class PowerScenario {
  readonly #simulation: Simulation;
  readonly #node: SimulatedNode;
  readonly #brokers: string;
  readonly #applications = new Applications();
  readonly #system = new OutsideSystem();
  readonly #worker: SimulatedWorker;
  #corrections = 0;

  constructor(seed: number, logger: Logger) {
    const counting: Logger = {
      ...logger,
      child: () => counting,
      warn: (message, fields) => {
        if (message.includes("after a power failure")) this.#corrections++;
        logger.warn(message, fields);
      },
    };
    this.#simulation = createSimulation({ seed, logger: () => counting });
    const pending = new PendingPromises();
    this.#node = new SimulatedNode(this.#simulation, { host: "node", directories: ["/data"], pending, settings });
    this.#brokers = `node:${this.#node.address.port}`;
    const worker = { host: "worker", brokers: [this.#brokers], sessionTimeoutMs: 10_000, replicationFactor: 1 };
    this.#worker = new SimulatedWorker(this.#simulation, { ...worker, system: this.#system });
  }

  async run(): Promise<number> {
    await this.#simulation.settle(this.#play(), { eventsMax: 20_000_000 });
    return this.#corrections;
  }

  async #play(): Promise<void> {
    const simulation = this.#simulation;
    const world = simulation.world("director");
    const { clock, random } = world;
    await this.#node.format();
    await this.#node.start();
    const kafka = new Kafka({ brokers: this.#brokers, world });
    await kafka.admin().topics.create(topics.map((name) => ({ name, partitions: 1 })));
    await kafka
      .admin()
      .configs.alter([{ type: "group", name: "packing", set: { "share.auto.offset.reset": "earliest" } }]);
    this.#applications.start(simulation.world("shop"), this.#brokers);
    const worker = await this.#worker.start();
    while (!this.#worker.isLeader) await sleep(clock, 100);
    await worker.configure("counter", { "connector.class": "counter", topic: "counts" });
    await worker.configure("collector", { "connector.class": "collector", topics: "views" });

    for (let round = 0; round < failures; round++) {
      await sleep(clock, 12_000 + random.integer(6000));
      const isSameMachine = random.integer(2) === 0;
      this.#node.crash("random");
      if (isSameMachine) {
        simulation.crash("shop");
        this.#worker.kill();
      }
      await sleep(clock, random.integer(5000));
      await this.#node.start();
      if (!isSameMachine) continue;
      simulation.restart("shop");
      this.#applications.start(simulation.world("shop"), this.#brokers);
      void this.#worker.start();
    }
    await sleep(clock, 15_000);
    this.#applications.isBusy = false;
    this.#system.isOver = true;
    await sleep(clock, recoveryMs);
    await this.#check(kafka);
  }

  async #check(kafka: Kafka): Promise<void> {
    const read = async (topic: string): Promise<string[]> => {
      const options = { from: "earliest", until: "end", isolation: "read_committed", value: text } as const;
      const values: string[] = [];
      for await (const { value } of kafka.consumer({ ...options, topics: topic })) values.push(value);
      return values;
    };
    const assertAll = (what: string, values: Iterable<string>, found: ReadonlySet<string>): void => {
      assert([...values].length > 10, `there are few ${what}`);
      assert.deepEqual(
        [...values].filter((value) => !found.has(value)),
        [],
        `${what} are missing`,
      );
    };
    const { committedTransfers, addedJobs, finishedJobs, seen, schemaIds, failures } = this.#applications;
    assert.deepEqual(failures, []);

    assertAll("acknowledged records", this.#applications.payments, new Set(await read("payments")));
    const debits = await read("debits");
    assert.deepEqual(await read("credits"), debits, "a transaction is not whole");
    assertAll("committed transactions", committedTransfers, new Set(debits));
    const partitions = topics.map((topic) => ({ topic, partition: 0 }));
    const open = await kafka.admin().transactions.producers(partitions, { onlyOpenTransactions: true });
    assert.deepEqual(
      open.flatMap(({ producers }) => producers),
      [],
      "a transaction hangs",
    );

    assertAll("jobs", addedJobs, finishedJobs);
    const [orders, clicks] = [await read("orders"), await read("clicks")];
    assertAll("records of the group", clicks, seen.group);
    assertAll("records of the share group", clicks, seen.share);
    assert.equal(Number((await read("exactly-once")).at(-1)), orders.length, "the exactly-once count is wrong");
    assert(Number((await read("at-least-once")).at(-1)) >= orders.length, "the at-least-once count is too low");
    assert(schemaIds.length > 10 && new Set(schemaIds).size === schemaIds.length, `schema ids: ${schemaIds}`);

    assert.deepEqual([...this.#system.written.keys()], await read("views"), "the sink differs from its topic");
    assert(!this.#system.hasLostConfirmed, "the source has to read what it had confirmed");
    const counts = await read("counts");
    for (const part of parts) {
      const expected = Array.from({ length: this.#system.read.get(part) ?? 0 }, (_, count) => `${part} ${count}`);
      const found = counts.filter((value) => value.startsWith(part));
      assert(expected.length > 10);
      assert.deepEqual(found, expected);
    }
  }
}
