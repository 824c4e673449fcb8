/**
 * Jobs of one group copy a topic exactly once, while the node and the jobs are killed, stopped and disconnected from
 * each other.
 *
 * Invariants: readers of committed records see the input in the output, each record once and in order; each request
 * settles; two runs of a seed have the same trace hash.
 */
import assert from "node:assert";
import { type BufferPool, createBufferPool, type Logger, silentLogger, type World } from "@samsa/env";
import { createSimulation, type Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch } from "@samsa/protocol/records";
import { randomApiVersions } from "../apis.ts";
import { Client, NoResponseError } from "../client.ts";
import { stepClocks } from "../clock-steps.ts";
import { openGate } from "../gate.ts";
import { noBufferHeld, nothingLeftHanging } from "../invariants.ts";
import { PendingPromises } from "../pending.ts";
import { SimulatedNode } from "../simulated-node.ts";
import { TopicChurnClient } from "../topic-churn-client.ts";
import { Workload } from "../workload.ts";
import { committedValues } from "./committed-values.ts";
import { copyApis, transactionApis } from "./copy-apis.ts";
import { CopyJob } from "./copy-job.ts";
import { ClassicMembership, ConsumerMembership, type GroupOptions } from "./membership.ts";
import { assertNoError, RefusedError } from "./refused-error.ts";

const nodeHost = "node";
const groupId = "copying";
const input = "input";
const output = "output";
const partitions = 4;
const recordsPerPartition = 200;
const jobs = 3;
const eventsMax = 20_000_000;
const clientTimeoutMs = 4000;
const retryPauseMs = 50;
/** The virtual time to copy everything after the last fault. */
const copiedMsMax = 120_000;

const settings = {
  "offsets.topic.num.partitions": "3",
  "transaction.state.log.num.partitions": "2",
  "transaction.abort.timed.out.transaction.cleanup.interval.ms": "500",
  "group.initial.rebalance.delay.ms": "0",
  "group.min.session.timeout.ms": "100",
  "group.consumer.min.session.timeout.ms": "1500",
  "group.consumer.session.timeout.ms": "1500",
  "group.consumer.min.heartbeat.interval.ms": "100",
  "group.consumer.heartbeat.interval.ms": "100",
};

export interface CopyResult {
  readonly seed: number;
  readonly hash: string;
  readonly starts: number;
  readonly virtualMs: number;
  readonly committed: number;
  readonly aborted: number;
  readonly protocol: string;
}

/** Rejects with the invariant that is violated. */
export function runCopyScenario(seed: number, options: { readonly logger?: Logger } = {}): Promise<CopyResult> {
  return new CopyScenario(seed, options.logger ?? silentLogger).run();
}

interface RunningJob {
  readonly host: string;
  readonly job: CopyJob;
  readonly done: Promise<void>;
  isLost: boolean;
}

class CopyScenario {
  readonly #seed: number;
  readonly #simulation: Simulation;
  readonly #pending = new PendingPromises();
  readonly #clients: { client: Client; pool: BufferPool }[] = [];
  readonly #node: SimulatedNode;
  readonly #isConsumerProtocol: boolean;
  readonly #isSecondPart: boolean;
  readonly #running: RunningJob[] = [];
  #topicId = "";
  #isOver = false;

  constructor(seed: number, logger: Logger) {
    this.#seed = seed;
    this.#simulation = createSimulation({ seed, logger: (host) => (host === nodeHost ? logger : silentLogger) });
    const { random } = this.#director;
    this.#isConsumerProtocol = random.integer(2) === 0;
    this.#isSecondPart = random.integer(2) === 0;
    this.#node = new SimulatedNode(this.#simulation, {
      host: nodeHost,
      directories: ["/data"],
      pending: this.#pending,
      settings,
    });
  }

  async run(): Promise<CopyResult> {
    const simulation = this.#simulation;
    await simulation.settle(this.#run(), { eventsMax });
    nothingLeftHanging(this.#pending, await simulation.run({ eventsMax }));
    for (const { client, pool } of this.#clients) {
      if (!this.#isLost(client)) noBufferHeld(pool, `by ${client.name}`);
    }
    const transactions = this.#running.map(({ job }) => job.transactions);
    return {
      seed: this.#seed,
      hash: simulation.traceHash(),
      starts: this.#node.starts,
      virtualMs: Math.floor(simulation.nowMs),
      committed: transactions.reduce((sum, { committed }) => sum + committed, 0),
      aborted: transactions.reduce((sum, { aborted }) => sum + aborted, 0),
      protocol: `${this.#isConsumerProtocol ? "consumer" : "classic"}, transactions ${this.#isSecondPart ? 2 : 1}`,
    };
  }

  get #director(): World {
    return this.#simulation.world("director");
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#director.clock.setTimer(ms, resolve));
  }

  async #run(): Promise<void> {
    await this.#node.format();
    await this.#node.start();
    const looker = this.#client("looker");
    await this.#prepare(looker);
    for (let number = 0; number < jobs; number++) this.#startJob();
    await this.#disturb();
    await this.#untilCopied(looker);
    this.#isOver = true;
    await Promise.all(this.#running.filter(({ isLost }) => !isLost).map(({ done }) => done));
    await this.#compare(looker);
    for (const { client } of this.#clients) if (!this.#isLost(client)) await client.close();
    await this.#node.stop();
  }

  /** Creates topics, coordinators and the input before the first fault. */
  async #prepare(client: Client): Promise<void> {
    const { random } = this.#director;
    const administrator = new TopicChurnClient(new Workload(random, randomApiVersions(random)), client);
    for (const name of [input, output]) {
      await administrator.createForSure({ name, partitions, configs: [], isSecond: false });
    }
    this.#topicId = administrator.confirmed.get(input) ?? "";
    for (const keyType of [0, 1]) {
      await this.#persist(() =>
        client.request(
          copyApis.findCoordinator,
          () => ({ keyType, coordinatorKeys: [groupId] }),
          ({ coordinators }) => assertNoError("FindCoordinator", coordinators[0]?.errorCode),
        ),
      );
    }
    const { produce } = transactionApis(false);
    for (let index = 0; index < partitions; index++) {
      const records = buildRecordBatch({
        records: inputValues(index).map((value) => ({
          timestamp: client.nowMs(),
          key: null,
          value: Buffer.from(value),
        })),
      });
      const topicData = [{ name: input, partitionData: [{ index, records }] }];
      await client.request(
        produce,
        () => ({ acks: -1, timeoutMs: 1000, topicData }),
        ({ responses }) => assertNoError("Produce", responses[0]?.partitionResponses[0]?.errorCode),
      );
    }
  }

  #startJob(): void {
    const { random } = this.#director;
    const number = this.#running.length;
    const client = this.#client(`job-${number}`);
    const group: GroupOptions = { client, groupId, topic: input, partitions };
    const memberId = `member-${number}`;
    const membership = this.#isConsumerProtocol
      ? new ConsumerMembership(group, { memberId, topicId: () => this.#topicId })
      : new ClassicMembership(group);
    const job = new CopyJob({
      client,
      membership,
      apis: transactionApis(this.#isSecondPart),
      groupId,
      input,
      output,
      drawAbort: () => random.integer(8) === 0,
      drawLostResponse: () => random.integer(30) === 0,
      isOver: () => this.#isOver,
    });
    const done = this.#pending.watch(`job ${number}`, job.run(), client.name);
    this.#running.push({ host: client.name, job, done, isLost: false });
  }

  async #disturb(): Promise<void> {
    const { random } = this.#director;
    const kinds = [() => this.#killNode(), () => this.#restartNode(), () => this.#cutOff(), () => this.#loseJob()];
    const disturbances = kinds.flatMap((kind) => [kind, kind, kind]);
    while (disturbances.length > 0) {
      await this.#sleep(20 + random.integer(300_000) / 1000);
      const [next] = disturbances.splice(random.integer(disturbances.length), 1);
      if (random.integer(3) === 0) stepClocks(this.#simulation, [nodeHost, this.#drawJob().host], random);
      await next?.();
    }
  }

  async #killNode(): Promise<void> {
    this.#node.kill();
    await this.#node.start();
  }

  async #restartNode(): Promise<void> {
    await this.#node.stop();
    this.#node.kill();
    await this.#node.start();
  }

  async #cutOff(): Promise<void> {
    const { host } = this.#drawJob();
    this.#simulation.network.partition(host, nodeHost);
    await this.#sleep(200 + this.#director.random.integer(2500));
    this.#simulation.network.healAll();
  }

  /** Kills a job at any point, and starts another one in its place. */
  async #loseJob(): Promise<void> {
    const lost = this.#drawJob();
    lost.isLost = true;
    this.#simulation.kill(lost.host);
    this.#pending.forget(lost.host);
    this.#startJob();
  }

  #drawJob(): RunningJob {
    const alive = this.#running.filter(({ isLost }) => !isLost);
    const drawn = alive[this.#director.random.integer(alive.length)];
    assert(drawn !== undefined, "there are always jobs");
    return drawn;
  }

  #isLost(client: Client): boolean {
    return this.#running.some(({ host, isLost }) => isLost && host === client.name);
  }

  async #untilCopied(client: Client): Promise<void> {
    const startedMs = this.#simulation.nowMs;
    for (let left = partitions; left > 0;) {
      assert(this.#simulation.nowMs - startedMs < copiedMsMax, `everything is copied: ${left} partitions are not`);
      await this.#sleep(200);
      const topics = [{ name: input, partitionIndexes: Array.from({ length: partitions }, (_, index) => index) }];
      left = await this.#persist(() =>
        client.request(
          copyApis.offsetFetch,
          () => ({ groups: [{ groupId, topics }], requireStable: false }),
          ({ groups: [group] }) => {
            assertNoError("OffsetFetch", group?.errorCode);
            const offsets = group?.topics[0]?.partitions ?? [];
            return partitions - offsets.filter(({ committedOffset }) => committedOffset === recordsPerPartition).length;
          },
        ),
      );
    }
  }

  async #compare(client: Client): Promise<void> {
    for (let partition = 0; partition < partitions; partition++) {
      const copied = await this.#readOutput(client, partition);
      assert.deepEqual(copied, inputValues(partition), `copied once and in order: ${output}-${partition}`);
    }
  }

  /** The transaction of a lost job stays open until its timeout. */
  async #readOutput(client: Client, partition: number): Promise<string[]> {
    for (const endMs = this.#simulation.nowMs + copiedMsMax; ; await this.#sleep(200)) {
      const copied = await this.#persist(() => committedValues(client, output, partition));
      if (copied !== undefined) return copied;
      assert(this.#simulation.nowMs < endMs, `each transaction ends: ${output}-${partition}`);
    }
  }

  async #persist<T>(attempt: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        const isPassing = error instanceof NoResponseError || error instanceof RefusedError;
        if (!isPassing || (error instanceof RefusedError && error.code === errorCode.UNKNOWN_SERVER_ERROR)) throw error;
        await this.#sleep(retryPauseMs);
      }
    }
  }

  /** Each client has its own host. */
  #client(name: string): Client {
    const pending = this.#pending;
    const pool = createBufferPool({ bytesMax: 4_194_304, poison: true });
    const { address } = this.#node;
    const world = this.#simulation.world(name);
    const client = new Client({ world, pool, address, name, gate: openGate, pending, timeoutMs: clientTimeoutMs });
    this.#clients.push({ client, pool });
    return client;
  }
}

function inputValues(partition: number): string[] {
  return Array.from({ length: recordsPerPartition }, (_, number) => `${partition}#${number}`);
}
