/** One simulated node, with instances of a streams application on hosts of their own. */
import assert from "node:assert/strict";
import { eventTimeOfOffset } from "@samsa/client/internals";
import type { World } from "@samsa/env";
import type { Application, Builder, RunOptions } from "@samsa/streams";
import { createMemoryStorage, runWithStateStorage, type StateStorage } from "@samsa/streams/internals";
import { OneNode } from "../client/one-node.ts";
import { readWholeTopic } from "./read-whole.ts";

export const applicationId = "app";

const settings = {
  "connections.max.idle.ms": "600000",
  "log.cleaner.backoff.ms": "600000",
  "group.streams.initial.rebalance.delay.ms": "0",
  "group.streams.assignment.interval.ms": "0",
  "group.streams.min.session.timeout.ms": "1000",
  "group.streams.session.timeout.ms": "4000",
  "group.streams.min.heartbeat.interval.ms": "100",
  "group.streams.heartbeat.interval.ms": "500",
};

export class StreamsNode extends OneNode {
  readonly #running = new Map<string, Promise<Application>>();

  /** `topics` has the numbers of partitions. */
  static async with<Result>(
    topics: Record<string, number>,
    use: (node: StreamsNode) => Promise<Result>,
    changes: Readonly<Record<string, string>> = {},
  ): Promise<Result> {
    const node = new StreamsNode({ ...settings, ...changes });
    await node.start();
    const result = await node.play(async () => {
      for (const [name, partitions] of Object.entries(topics)) await node.createTopic(name, 0, { partitions });
      const used = await use(node);
      for (const application of node.#running.values()) await (await application).close();
      return used;
    });
    await node.stop();
    return result;
  }

  get nowMs(): number {
    return Math.floor(this.kafka.cluster.world.clock.nowMs());
  }

  /** Kills the host's earlier instance. */
  run(
    host: string,
    build: (world: World) => Builder,
    options: Partial<RunOptions> = {},
    storage: (world: World) => StateStorage = () => createMemoryStorage(),
  ): Promise<Application> {
    if (this.#running.has(host)) {
      this.simulation.kill(host);
      this.simulation.restart(host);
    }
    const world = this.simulation.world(host);
    const brokers = `${this.node.address.host}:${this.node.address.port}`;
    const all = { brokers, world, logger: world.logger, applicationId, ...options };
    const running = runWithStateStorage(build(world), all, storage(world));
    this.#running.set(host, running);
    return running;
  }

  async values(topic: string): Promise<string[]> {
    return (await readWholeTopic(this.kafka, topic)).map(({ value }) => String(value));
  }

  /** What the application has committed for each partition. */
  async eventTimes(): Promise<ReturnType<typeof eventTimeOfOffset>[]> {
    const offsets = await this.kafka.admin().groups.offsets(applicationId);
    return offsets.map(({ metadata }) => eventTimeOfOffset(metadata ?? ""));
  }

  async untilWatermark(timeMs: number): Promise<void> {
    for (let seconds = 0; ; seconds++) {
      await this.sleep(1000);
      const all = (await this.eventTimes()).flatMap(({ watermarkMs }) => watermarkMs ?? []);
      if (all.length > 0 && Math.min(...all) >= timeMs) return;
      assert(seconds < 200, `the watermarks ${all} do not reach ${timeMs}`);
    }
  }
}
