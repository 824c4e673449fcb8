/** `SAMSA_SEED=17` runs one seed, and `SAMSA_SEEDS=300` as many. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep, type World } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { checkHealth, readClusterState } from "@samsa/health";
import { Builder, json, text } from "@samsa/streams";
import { addEventTimeSteps, computeInBatch, type TimedEvent } from "./event-time-batch.ts";
import { SimulatedDisk } from "./simulated-disk.ts";
import { StreamsNode } from "./streams-node.ts";

const eventCount = 160;
/** Longer than the producers take, because a record after a pause can be late by chance. */
const idleMs = 12_000;

for (const seed of seedsOf([1, 2])) {
  test(`seed ${seed}: with watermarks, windows and joins equal a batch computation despite disorder, speeds and kills`, async () => {
    const { random } = createSimulation({ seed }).world("director");
    // Times are dense, so that many records lie exactly on a boundary.
    const [sizeMs, graceMs] = [2 + random.integer(12), random.integer(8)];
    const spans = { sizeMs, graceMs, beforeMs: random.integer(6), afterMs: 1 + random.integer(6) };
    const partitions = { left: 1 + random.integer(4), right: 1 + random.integer(3) };
    const disorderMs = 1 + random.integer(30);
    await StreamsNode.with({ ...partitions, results: 1, late: 1 }, async (node) => {
      const startMs = node.nowMs - 60_000;
      const events = Array.from({ length: eventCount }, (_, id): TimedEvent => {
        const topic = random.integer(3) === 0 ? "right" : "left";
        const timeMs = startMs + id - random.integer(disorderMs);
        return { id, topic, partition: random.integer(partitions[topic]), city: `c${random.integer(4)}`, timeMs };
      });
      const build = ({ clock }: World): Builder => {
        const watermarks = { idleMs, clockLagMs: 0, maxLeadRecords: 8 + random.integer(100) };
        const builder = new Builder({ key: text, value: json<TimedEvent>(), watermarks, lateRecordsTopic: "late" });
        // Only this rule is independent of the speeds for records that are more than the grace period behind.
        builder.topologyBuilder.hasStrictGrace = true;
        const pauseMsMax = 1 + random.integer(200);
        addEventTimeSteps(builder, spans, async () => void (await sleep(clock, random.integer(pauseMsMax))));
        return builder;
      };
      const starts = Array.from({ length: 1 + random.integer(3) }, (_, index) => {
        const disk = new SimulatedDisk();
        const options = { commitIntervalMs: 100 + random.integer(500) };
        return () => node.run(`instance-${index}`, build, options, (world) => disk.storage(world));
      });
      const producer = node.kafka.producer({ key: text, value: json<TimedEvent>() });
      const writing = Array.from(
        Map.groupBy(events, ({ topic, partition }) => topic + partition).values(),
        async (own) => {
          const pauseMs = random.integer(10_000) / own.length;
          for (const value of own) {
            await producer.send(value.topic, { key: `${value.id}`, value, partition: value.partition });
            await node.sleep(pauseMs);
          }
        },
      );
      await node.sleep(random.integer(4000));
      for (const start of starts) await start();
      for (let kills = random.integer(4); kills > 0; kills--) {
        await node.sleep(random.integer(9000));
        await starts[random.integer(starts.length)]?.();
      }
      await Promise.all(writing);
      await node.untilWatermark(startMs + 30_000);
      const { lines, late } = computeInBatch(events, spans);
      assert.deepEqual((await node.values("results")).sort(), lines);
      assert.deepEqual((await node.values("late")).map((value) => JSON.parse(value).id).sort(), late.sort());
      assert.equal(
        (await node.eventTimes()).reduce((sum, { lateRecords }) => sum + lateRecords, 0),
        late.length,
      );
      const notice = checkHealth(await readClusterState(node.kafka)).find(({ code }) => code === "late-records");
      assert.equal(Number(notice?.cause.match(/(\d+) late/)?.[1] ?? 0), late.length);
    });
  });
}
