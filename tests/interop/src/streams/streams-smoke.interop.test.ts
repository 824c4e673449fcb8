/**
 * Kafka Streams' own smoke tests. Their drivers write for a minute or more and verify the output of an application,
 * which is one with Samsa's streams here; one of its instances is killed repeatedly.
 */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type Daemon, startDaemon } from "../processes.ts";
import { brokerUnderTest, streamsTest } from "../targets.ts";
import { KillableStreamsInstances } from "./killed-instances.ts";
import { WatchedCluster } from "./watched-cluster.ts";

interface SmokeTest {
  readonly name: string;
  /** The program with Samsa's streams. */
  readonly file: string;
  readonly topics: readonly string[];
  readonly driver: (cluster: WatchedCluster) => [command: string, args: string[]];
  /** The expected output of the driver. */
  readonly passed: readonly RegExp[];
}

const tests = "org.apache.kafka.streams.tests";
const partitions = 3;
const driverMsMax = 900_000;
/** The number of commits between two kills. */
const commitsBetweenKills = 20;

const smokeTests: readonly SmokeTest[] = [
  {
    name: "StreamsSmokeTest",
    file: "smoke-instance.ts",
    topics: [
      ...["data", "fk", "echo", "min", "min-raw", "min-suppressed", "max", "sum", "cnt"],
      ...["dif", "avg", "tagg", "sws-raw", "sws-suppressed"],
    ],
    driver({ bootstrap, directory }) {
      const file = join(directory, "smoke.properties");
      writeFileSync(file, `bootstrap.servers=${bootstrap}\nprocessing.guarantee=exactly_once_v2\n`);
      return streamsTest(`${tests}.StreamsSmokeTest`, [file, "run"]);
    },
    passed: [/ALL-RECORDS-DELIVERED/, /SUCCESS/],
  },
  {
    name: "RelationalSmokeTest",
    file: "relational-instance.ts",
    topics: ["in-article", "in-comment", "out-augmented-article", "out-augmented-comment"],
    driver: ({ bootstrap }) => streamsTest(`${tests}.RelationalSmokeTest`, ["driver", bootstrap]),
    passed: [/Smoke test complete: passed/],
  },
];

/** Each takes two minutes, so `relational-smoke` is a separate suite. */
const chosen = process.env.SAMSA_SMOKE_TEST ?? "StreamsSmokeTest";

let cluster: WatchedCluster;

before(async () => {
  cluster = await WatchedCluster.start();
});

after(() => cluster?.close());

/** Kills instances until the driver has ended. Returns the number of kills. */
async function killUntil(driverEnded: Promise<number>, instances: KillableStreamsInstances): Promise<number> {
  const ended = driverEnded.then(() => "ended" as const);
  for (let commits = 1; ; commits++) {
    const committing = instances.sends(0, { api: "END_TXN", arrives: true });
    if ((await Promise.race([committing, ended])) === "ended") return Math.floor(commits / commitsBetweenKills);
    if (commits % commitsBetweenKills === 0) await instances.restart(0);
  }
}

for (const { name, file, topics, driver, passed } of smokeTests) {
  if (chosen !== name) continue;
  test(`Kafka's ${name} verifies the output of Samsa's streams application (${brokerUnderTest})`, async (context) => {
    const created = await cluster.kafka.admin().topics.create(topics.map((topic) => ({ name: topic, partitions })));
    for (const { error } of created) assert.equal(error, undefined);
    const settings = { applicationId: name, guarantee: "exactly-once" } as const;
    const instances = new KillableStreamsInstances(cluster, join(import.meta.dirname, file), settings);
    const running: Daemon = startDaemon(...driver(cluster));
    try {
      const kills = await killUntil(running.ended(driverMsMax), instances);
      const output = running.output();
      for (const pattern of passed) assert.match(output, pattern, `${output.slice(-6000)}\n${instances}`);
      await instances.end();
      context.diagnostic(`${kills} kills`);
    } finally {
      await running.end("SIGKILL");
      await instances.close();
    }
  });
}
