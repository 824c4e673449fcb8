/** A task whose times do not fit into the metadata of an offset with their whole names. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Builder, json, text, tumbling } from "@samsa/streams";
import { StreamsNode } from "./streams-node.ts";

const windowCount = 45;

/** The second count of each branch loses its input if it gets the watermark of the source. */
function windows(): Builder {
  const builder = new Builder({ key: text, value: text });
  const grouped = builder.stream("in").groupByKey();
  for (let index = 0; index < windowCount; index++)
    grouped
      .window(tumbling({ sizeMs: 1000, graceMs: 0 }), { emit: "close" })
      .count()
      .toStream()
      .groupBy(() => "all", { key: text })
      .window(tumbling({ sizeMs: 100, graceMs: 0 }), { emit: "close" })
      .count()
      .toStream()
      .to("out", { value: json() });
  return builder;
}

test("with watermarks, each of 45 windows before a repartition is emitted once, also after a restart", () =>
  StreamsNode.with({ in: 1, out: 1 }, async (node) => {
    const startMs = node.nowMs - (node.nowMs % 1000);
    for (const [closed, timeMs] of [500, 1500, 2500].entries()) {
      await using _application = await node.run("instance", windows, { guarantee: "exactly-once" });
      await node.kafka.producer().send("in", [
        { key: "a", value: "", timestamp: startMs + timeMs },
        { key: "b", value: "", timestamp: startMs + timeMs + 400 },
      ]);
      await node.untilWatermark(startMs + closed * 1000 - 1000);
      await node.sleep(3000);
      assert.deepEqual(await node.values("out"), Array(2 * closed * windowCount).fill("1"));
    }
  }));
