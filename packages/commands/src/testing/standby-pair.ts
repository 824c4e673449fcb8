/** A source and its standby, as two simulated clusters. */
import assert from "node:assert/strict";
import { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { requireAllSucceeded } from "../backup/backup-client.ts";
import { callCommand } from "./call-command.ts";
import { SimulatedCommands } from "./simulated-commands.ts";

type Settings = Readonly<Record<string, string>>;

export class Pair {
  readonly standby: SimulatedCommands;
  readonly source: SimulatedCluster;
  readonly from: Kafka;
  readonly to: Kafka;
  readonly lines: string[] = [];

  constructor(standby: SimulatedCommands, source: SimulatedCluster) {
    this.standby = standby;
    this.source = source;
    this.from = new Kafka({ brokers: source.bootstrapServers, world: this.#world, logger: silentLogger });
    this.to = standby.kafka;
  }

  get #world() {
    return this.standby.simulation.world("client");
  }

  /** Returns the function that stops the follower. */
  follow(...more: string[]): () => Promise<void> {
    const { promise: interrupted, resolve } = Promise.withResolvers<void>();
    const onLine = (line: string) => void this.lines.push(line);
    const options = { brokers: this.standby.bootstrapServers.join(), world: this.#world, interrupted, onLine };
    const ended = callCommand(options, ["standby", "follow", "--from", this.source.bootstrapServers.join(), ...more]);
    void ended.then(({ stderr, code }) => code === 0 || this.lines.push(`FAILED ${stderr}`));
    return async () => {
      resolve();
      const { code, stderr } = await ended;
      assert.equal(code, 0, stderr);
    };
  }

  async promote(...more: string[]): Promise<string> {
    const { output, stderr } = await this.standby.samsa(
      "standby",
      "promote",
      "--from",
      this.source.bootstrapServers.join(),
      ...more,
    );
    return output + stderr;
  }

  async create(name: string, configs: Settings = {}, partitions = 1): Promise<void> {
    const replicationFactor = this.source.ids.length;
    requireAllSucceeded(await this.from.admin().topics.create([{ name, partitions, configs, replicationFactor }]));
  }

  async write(topic: string, values: readonly string[], kafka = this.from): Promise<void> {
    const producer = kafka.producer();
    for (const value of values) await producer.send(topic, { key: value, value, partition: 0 });
    await producer.close();
  }

  async until(read: () => unknown, expected: unknown): Promise<void> {
    for (let tries = 0; ; tries++) {
      const actual = await Promise.resolve(read()).catch(String);
      if (JSON.stringify(actual) === JSON.stringify(expected)) return;
      if (tries === 120) assert.fail(`${JSON.stringify({ actual, expected })}\n${this.lines.join("\n")}`);
      await this.standby.pause(500);
    }
  }

  async equal(topic: string): Promise<void> {
    await this.until(() => read(this.to, topic), await read(this.from, topic));
  }

  printed(pattern: RegExp): Promise<void> {
    return this.until(() => pattern.test(this.lines.join("\n")), true);
  }

  async states(): Promise<string[]> {
    const { topics } = JSON.parse((await this.standby.samsa("standby", "--json")).output);
    return topics.map(({ name, state }: Settings) => `${name} ${state}`);
  }
}

export function withPair(
  nodes: number,
  work: (pair: Pair) => Promise<void>,
  more: Settings = {},
  ofSource: Settings = {},
): Promise<void> {
  const settings: Record<string, string> = { "group.initial.rebalance.delay.ms": "0", ...more };
  for (const topic of ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"]) {
    settings[`${topic}.num.partitions`] = "1";
    settings[`${topic}.replication.factor`] = String(nodes);
    if (topic !== "offsets.topic") settings[`${topic}.min.isr`] = "1";
  }
  return SimulatedCommands.run({ nodes, settings }, async (standby) => {
    const roles = Object.fromEntries(standby.ids.map((id) => [id + 10, ["broker", "controller"] as const]));
    const source = new SimulatedCluster(standby.simulation, { nodes: roles, settings: { ...settings, ...ofSource } });
    await source.start();
    await work(new Pair(standby, source));
  });
}

/** The committed records, as `partition@offset=value`. */
export async function read(kafka: Kafka, topic: string): Promise<string[]> {
  requireAllSucceeded(await kafka.admin().topics.describe([topic]));
  const records: string[] = [];
  const consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end", isolation: "read_committed" });
  for await (const { partition, offset, value } of consumer) records.push(`${partition}@${offset}=${value}`);
  return records.sort();
}

export async function commit(kafka: Kafka, group: string, topic: string, offset: number): Promise<void> {
  requireAllSucceeded(await kafka.admin().groups.alterOffsets(group, [{ topic, partition: 0, offset }]));
}
