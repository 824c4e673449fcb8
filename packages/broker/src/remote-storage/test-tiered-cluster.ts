/** For tests: a simulated cluster with a bucket and the tiered topic `orders`. */
import assert from "node:assert";
import { Kafka, text } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { createSimulation, SimulatedBucket } from "@samsa/env/simulated";
import { recoverTopicsRequest } from "@samsa/protocol/messages/recover-topics-request";
import { recoverTopicsResponse } from "@samsa/protocol/messages/recover-topics-response";
import { SimulatedCluster, type SimulatedClusterOptions } from "../simulated/index.ts";

const settings = {
  "remote.log.storage.system.enable": "true",
  "remote.log.manager.task.interval.ms": "200",
  "log.retention.check.interval.ms": "500",
};
export const tieredConfigs = {
  "remote.storage.enable": "true",
  "internal.segment.bytes": "4096",
  "retention.ms": "-1",
  "local.retention.bytes": "1000",
};
const recoverApi = { request: recoverTopicsRequest, response: recoverTopicsResponse };
const orders = [{ topic: "orders", partition: 0 }];

export class TieredCluster {
  readonly simulation = createSimulation({ seed: 3 });
  readonly bucket = new SimulatedBucket();
  readonly cluster: SimulatedCluster;
  readonly kafka: Kafka;
  readonly sent: string[] = [];

  constructor(
    more: Readonly<Record<string, string>> = {},
    nodes: SimulatedClusterOptions["nodes"] = 3,
    topic: { partitions: number; replicationFactor?: number } = { partitions: 10 },
  ) {
    this.cluster = new SimulatedCluster(this.simulation, {
      nodes,
      settings: { ...settings, ...more },
      remoteStorage: { open: ({ clock }) => this.bucket.from(clock), prefix: "", topic },
    });
    this.kafka = this.client();
  }

  client(): Kafka {
    return new Kafka({ brokers: this.cluster.bootstrapServers, world: this.simulation.world("client") });
  }

  /** Runs `body` with a topic of three replicas. */
  async run(body: () => Promise<void>): Promise<void> {
    const whole = async (): Promise<void> => {
      await this.cluster.start();
      await this.kafka
        .admin()
        .topics.create([{ name: "orders", partitions: 1, replicationFactor: 3, configs: tieredConfigs }]);
      await body();
      await this.kafka.close();
      await this.cluster.stopAll();
    };
    await this.simulation.settle(whole(), { eventsMax: 1_000_000 });
  }

  async send(count: number): Promise<void> {
    const producer = this.kafka.producer();
    for (let index = 0; index < count; index++) {
      const value = `${this.sent.length} ${"v".repeat(100)}`;
      await producer.send("orders", { value });
      this.sent.push(value);
    }
    await producer.close();
  }

  async readAll(): Promise<void> {
    const values: string[] = [];
    for await (const { value } of this.kafka.consumer({ topics: "orders", from: "earliest", value: text })) {
      values.push(value ?? "");
      if (values.length === this.sent.length) break;
    }
    assert.deepStrictEqual(values, this.sent);
  }

  async until(isTrue: () => boolean | Promise<boolean>): Promise<void> {
    const { clock } = this.simulation.world("client");
    while (!(await isTrue())) await sleep(clock, 100);
  }

  async offset(at: "earliest-local" | "latest-tiered"): Promise<number> {
    const [found] = await this.kafka.admin().records.offsets(orders, at);
    return found?.offset ?? -1;
  }

  /** Loses all disks, and recovers the topic through broker 2. Resolves to the end of the copied records. */
  async loseAndRecover(): Promise<number> {
    const { cluster, kafka } = this;
    for (const id of cluster.ids) cluster.kill(id);
    for (const id of cluster.ids) cluster.loseDisk(id);
    await cluster.start();
    await this.until(() => cluster.isWhole);
    const deadline = new Deadline(kafka.cluster.world.clock, 30_000);
    for (;;) {
      const { topics } = await kafka.cluster.send({ broker: 2 }, recoverApi, () => ({ topics: ["orders"] }), {
        deadline,
      });
      if (topics[0]?.state === 3) return Number(topics[0].partitions[0]?.endOffset);
    }
  }

  /** The keys of all segments' objects. */
  get segments(): string[] {
    return [...this.bucket.objects.keys()].filter((key) => !key.endsWith(".json"));
  }

  replica(id: number) {
    return this.cluster.inspect(id)?.partitions.find(({ topic }) => topic === "orders");
  }

  get leader(): number {
    const image = this.cluster.ids.map((id) => this.cluster.inspect(id)?.image).find((each) => each !== undefined);
    return image?.topics.topic("orders")?.partitions.get(0)?.leader ?? -1;
  }
}
