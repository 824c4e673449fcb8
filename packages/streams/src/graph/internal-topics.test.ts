/**
 * The internal topics of an application as they are sent to the broker. testing/kafka-streams.test.ts compares them
 * with those of Kafka Streams.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, test as drive, tumbling } from "../index.ts";
import { listInternalTopics } from "./internal-topics.ts";
import { splitIntoSubTopologies } from "./sub-topologies.ts";

const texts = { key: text, value: text };
const timestamps = { "message.timestamp.type": "CreateTime" };

test("each sub-topology has its own internal topics, with configs sorted by name", () => {
  const builder = new Builder();
  const byValue = builder.stream("in", texts).groupBy((value) => value, { key: text });
  byValue.count({ store: "counts", changelog: { "segment.ms": "1000", "cleanup.policy": "delete" } });
  byValue.window(tumbling({ sizeMs: 10, graceMs: 5 })).count({ store: "in-time" });
  byValue.count({ store: "lost", changelog: false });
  const topics = splitIntoSubTopologies(builder.topology.steps).map((steps) =>
    listInternalTopics(builder.topology, "app", steps),
  );
  const repartition = (name: string) => ({
    name: `app-${name}-repartition`,
    partitions: undefined,
    settings: { "cleanup.policy": "delete", ...timestamps, "retention.ms": "-1", "segment.bytes": "52428800" },
  });
  const counts = { "cleanup.policy": "delete", ...timestamps, "segment.ms": "1000" };
  const inTime = { "cleanup.policy": "compact,delete", ...timestamps, "retention.ms": "86400015" };
  assert.deepEqual(topics, [
    { repartition: [], changelogs: [] },
    {
      repartition: [repartition("counts")],
      changelogs: [{ name: "app-counts-changelog", partitions: undefined, settings: counts }],
    },
    {
      repartition: [repartition("in-time")],
      changelogs: [{ name: "app-in-time-changelog", partitions: undefined, settings: inTime }],
    },
    { repartition: [repartition("lost")], changelogs: [] },
  ]);
  assert.deepEqual(Object.keys(topics[1]!.changelogs[0]!.settings), Object.keys(counts));
});

test("a store with its changelog disabled has no changelog topic", () => {
  const builder = new Builder();
  builder.stream("in", texts).groupByKey().count({ store: "counts", changelog: false }).toStream().to("out");
  const driver = drive(builder);
  driver.topic("in").send({ key: "a", value: "x" });
  assert.deepEqual(driver.topics, ["out"]);
});
