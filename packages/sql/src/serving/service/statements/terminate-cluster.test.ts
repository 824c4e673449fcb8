/** Removes everything of a service, but only those topics that its queries have written and that are listed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entity } from "../entities.ts";
import { StatementFailed } from "../statement-failed.ts";
import { terminateCluster } from "./terminate-cluster.ts";

const common = { statementText: "", warnings: [] };
const formats = { keyFormat: "KAFKA", valueFormat: "JSON" };

function stream(name: string, topic: string) {
  return { type: "STREAM", name, topic, ...formats } as const;
}

const service: readonly Entity[] = [
  { ...common, "@type": "tables", tables: [] },
  {
    ...common,
    "@type": "queries",
    queries: Object.entries({ A: "barista", D: "bar", C: "other" }).map(([name, topic]) => ({
      id: topic,
      queryString: "",
      sinks: [name],
      sinkKafkaTopics: [topic],
      state: "RUNNING",
      queryType: "PERSISTENT",
    })),
  },
  { ...common, "@type": "streams", streams: [stream("A", "barista"), stream("b`c", "own-bar"), stream("C", "other")] },
  {
    ...common,
    "@type": "tables",
    // The second one only reads the topic of the first. DELETE TOPIC would be refused for a read-only source.
    tables: ["D", "E"].map((name) => ({ ...stream(name, "bar"), type: "TABLE", isWindowed: false })),
  },
];

test("terminating the cluster stops the queries before it drops streams and tables", async () => {
  const texts: string[] = [];
  const engine = {
    async execute(text: string) {
      texts.push(text);
      return texts.length === 1 ? service : [];
    },
  };
  await terminateCluster(engine, ["bar.*", "own-bar"]);
  assert.deepEqual(texts[1]?.split("\n"), [
    "TERMINATE ALL;",
    "DROP STREAM A DELETE TOPIC;",
    "DROP STREAM `b``c`;",
    "DROP STREAM C;",
    "DROP TABLE D DELETE TOPIC;",
    "DROP TABLE E;",
  ]);
  await assert.rejects(terminateCluster(engine, ["bar("]), StatementFailed);
  assert.equal(texts.length, 2, "nothing was carried out");
});
