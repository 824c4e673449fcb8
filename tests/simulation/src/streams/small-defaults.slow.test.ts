/** Internal topics on a cluster whose defaults would lose or refuse their records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createTopic } from "@samsa/client/internals";
import { Builder, text, tumbling } from "@samsa/streams";
import { StreamsNode } from "./streams-node.ts";

async function settingOf({ kafka }: StreamsNode, name: string, key: string): Promise<string | null | undefined> {
  const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { keys: [key] });
  return found?.configs?.[0]?.value;
}

function counts(): Builder {
  const builder = new Builder({ key: text, value: text });
  const grouped = builder.stream("clicks").repartition().groupByKey();
  grouped.window(tumbling({ sizeMs: 1000, graceMs: 0 })).count();
  grouped.window(tumbling({ sizeMs: 2000, graceMs: 0 })).count({ changelog: { "retention.bytes": "5000000" } });
  return builder;
}

test("repartition topics and the changelogs of windows do not inherit a retention by size, but keep their own", () =>
  StreamsNode.with(
    { clicks: 1 },
    async (node) => {
      await (await node.run("instance", counts)).running();
      await node.sleep(1000);
      const names = (await node.kafka.admin().topics.list())
        .map(({ name }) => name)
        .filter((name) => name.startsWith("app-"));
      const limits = await Promise.all(names.map((name) => settingOf(node, name, "retention.bytes")));
      assert.deepEqual(limits.sort(), ["-1", "-1", "-1", "5000000"]);
      assert.equal(await settingOf(node, "clicks", "retention.bytes"), "1000000");
    },
    { "log.retention.bytes": "1000000" },
  ));

test("the topic of a server's state raises the cluster's small limits, and keeps its large ones", () =>
  StreamsNode.with(
    {},
    async (node) => {
      await createTopic(node.kafka, { name: "state", partitions: 1, configs: { "cleanup.policy": "compact" } });
      assert.equal(await settingOf(node, "state", "max.message.bytes"), "1048588");
      assert.equal(await settingOf(node, "state", "delete.retention.ms"), "999000000");
    },
    { "message.max.bytes": "10000", "log.cleaner.delete.retention.ms": "999000000" },
  ));
