/**
 * Tests the checks of streams applications: each injected bug in Samsa's streams is detected after a few kills. The
 * same run passes with the original sources (`streams-kills`).
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { CountingRun } from "@samsa/interop-tests/counting-run";
import { WatchedCluster } from "@samsa/interop-tests/watched-cluster";
import { bundle, type SourceChange } from "./bundle.ts";

interface StreamsMutant {
  readonly name: string;
  readonly guarantee: "exactly-once" | "at-least-once";
  readonly change: SourceChange;
  /** The error that reveals it. */
  readonly seenAs: RegExp;
}

const application = "packages/streams/src/application";
const program = join(import.meta.dirname, "..", "..", "interop/src/streams/counting-instance.ts");
const kills = 3;
/** If the last lines have no result after this time, they count as lost. */
const timeoutMs = 30_000;

const mutants: readonly StreamsMutant[] = [
  {
    name: "commit records before they are processed",
    guarantee: "at-least-once",
    change: {
      file: `${application}/tasks/active-task.ts`,
      from: "offsets.push({ topic, topicId, partition, offset,",
      to: "offsets.push({ topic, topicId, partition, offset: offset + 5,",
    },
    seenAs: /lines are missing|has been processed/,
  },
  {
    name: "write without transactions",
    guarantee: "exactly-once",
    change: {
      file: `${application}/application.ts`,
      from: "this.#output = isExactlyOnce",
      to: "this.#output = false",
    },
    seenAs: /rise one by one/,
  },
];

let cluster: WatchedCluster;

before(async () => {
  cluster = await WatchedCluster.start();
});

after(() => cluster?.close());

for (const { name, guarantee, change, seenAs } of mutants) {
  test(`the streams tests detect the injected bug: ${name}`, async (context) => {
    const file = await bundle(`streams-mutant-${name.replaceAll(" ", "-")}`, program, [change]);
    const run = await CountingRun.start(cluster, guarantee, { file, timeoutMs });
    try {
      for (let kill = 0; kill < kills; kill++) await run.instances.kill(kill, { api: "PRODUCE", arrives: true });
      await assert.rejects(run.finish(), (error: Error) => {
        context.diagnostic(String(error.message.split("\n")[0]));
        return seenAs.test(error.message);
      });
    } finally {
      await run.close();
    }
  });
}
