/** A topic that has lost records, as after a restore of its broker's data directory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { ReplayedTopic } from "./replayed-topic.ts";

test("caughtUp waits for the second replay if the topic has lost records that were replayed", async () => {
  // The reader notices the loss after 500 ms.
  for (const callMs of [0, 600])
    for (const restored of [["a"], []]) {
      const simulation = createSimulation({ seed: 1 });
      const { clock } = simulation.world("server");
      let log = ["a", "b"];
      let values: (string | null)[] = [];
      const ends = async () => new Map([[0, log.length]]);
      const topic = new ReplayedTopic({
        source: {
          name: "state",
          open: ends,
          ends,
          async *read() {
            const read = log;
            const records = read.map((value, offset) => ({ partition: 0, offset, key: null, value }));
            yield { partition: 0, records, nextOffset: read.length };
            while (log === read) await sleep(clock, 500);
            throw new Error("records are lost");
          },
        },
        clock,
        logger: silentLogger,
        replay: ({ value }) => values.push(value),
        onFailure: { clear: () => (values = []) },
        errorFor: (reason) => new Error(reason),
      });
      const play = async (): Promise<void> => {
        await topic.open();
        log = restored;
        await sleep(clock, callMs);
        await topic.caughtUp();
        assert.deepEqual(values, restored);
        topic.close();
      };
      await simulation.settle(play(), { eventsMax: 1000 });
    }
});
