/** Loads, resets and migrations of tables on two SQL servers, and what they cost. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { WritingServers } from "./writing-servers.ts";

const stored = "WITH (STORED = true)";

test("the topics of a stored table have small segments, and a stream over it delays their compaction", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(`CREATE TABLE t (id int PRIMARY KEY, body text) ${stored}`, "CREATE TABLE plain (body text)");
    const [sql, admin] = [servers.connect("one"), servers.client().admin()];
    const settingOf = async (name: string, key: string): Promise<unknown> =>
      (await admin.configs.describe([{ type: "topic", name }], { keys: [key] }))[0]?.configs?.[0]?.value;
    await sql("SELECT * FROM t");
    for (const topic of ["t", "plain"]) assert.equal(await settingOf(topic, "max.message.bytes"), String(16 * 2 ** 20));
    const changelog = (await admin.topics.list()).find(({ name }) => name.endsWith("-changelog"))?.name ?? "";
    for (const topic of ["t", changelog]) assert.equal(await settingOf(topic, "segment.bytes"), String(16 * 2 ** 20));
    assert.equal(await settingOf("plain", "segment.bytes"), String(2 ** 30));
    assert.equal(await settingOf("t", "min.compaction.lag.ms"), "60000");
    await sql("CREATE STREAM changes (body text) WITH (KAFKA_TOPIC = 't')");
    assert.equal(await settingOf("t", "min.compaction.lag.ms"), "604800000");
  });
});
