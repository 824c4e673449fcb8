/**
 * The worker threads of a node with default settings validate the compressed batches of librdkafka and Java.
 *
 * Compressing takes longer than validating, so on a small machine the clients cannot keep a node busy. The test repeats
 * their batches instead, as retries of idempotent producers, which are validated but not stored again.
 */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { compression, recordBatch } from "@samsa/protocol/records";
import { run } from "../processes.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import { produce } from "../requests/raw-log-requests.ts";
import {
  freePorts,
  kafkaTool,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";

const busyTimeoutMs = 15_000;
const retriesPerRound = 200;
const codecs = { gzip: compression.GZIP, snappy: compression.SNAPPY, lz4: compression.LZ4, zstd: compression.ZSTD };
/** About 500 KB, which is several blocks of each codec. */
const input = Array.from({ length: 1000 }, (_, number) => {
  const id = createHash("sha256").update(String(number)).digest("hex");
  const items = Array.from({ length: 10 }, (_, index) => ({ article: `article-${number + index}`, quantity: index }));
  return `${JSON.stringify({ id, items })}\n`;
}).join("");

let setup: NodeSetup;
let broker: RunningBroker;
let metricsUrl: string;

before(async () => {
  const [port] = await freePorts(1);
  metricsUrl = `http://127.0.0.1:${port}/metrics`;
  setup = await setUpNode({ properties: { "samsa.metrics.port": String(port) } });
  broker = await startBroker("samsa", setup);
});

after(async () => {
  await broker.stop();
  removeSetup(setup);
});

/** Sends the input as one batch. */
type Producer = (topic: string, codec: string) => Promise<unknown>;

const producers: Record<string, Producer> = {
  librdkafka: (topic, codec) => {
    const settings = ["-X", "enable.idempotence=true", "-X", "linger.ms=10000", "-X", "batch.num.messages=1000"];
    return run("kcat", ["-P", "-b", setup.bootstrap, "-t", topic, "-z", codec, ...settings], { input });
  },
  Java: (topic, codec) => {
    const target = ["--bootstrap-server", setup.bootstrap, "--topic", topic];
    const settings = ["--compression-codec", codec, "--batch-size", "1000000", "--timeout", "10000"];
    return kafkaTool("org.apache.kafka.tools.ConsoleProducer", [...target, ...settings], { input });
  },
};

async function batchesOnThreads(): Promise<number> {
  const metrics = await (await fetch(metricsUrl)).text();
  const [, count] = /^samsa_io_threads_batches_total (\d+)$/m.exec(metrics) ?? assert.fail("the metric is missing");
  return Number(count);
}

interface StoredBatch {
  readonly topic: string;
  readonly batch: Buffer;
}

async function storeBatch(topic: string, send: Producer, codec: keyof typeof codecs): Promise<StoredBatch> {
  await createTopics(setup.bootstrap, [{ name: topic }]);
  await send(topic, codec);
  const batch = readFileSync(join(setup.logDirectory, `${topic}-0`, "00000000000000000000.log"));
  assert.equal(recordBatch.compression(batch, 0), codecs[codec]);
  return { topic, batch };
}

const retriesOf = (stored: StoredBatch): StoredBatch[] => Array.from({ length: retriesPerRound }, () => stored);

/** Repeats `round` until threads validate at least `batchesMin` of its batches, and returns their number. */
async function retryUntilBusy(round: readonly StoredBatch[], batchesMin: number): Promise<number> {
  const connection = await openRawConnection(setup.bootstrap);
  try {
    for (const deadlineMs = Date.now() + busyTimeoutMs; Date.now() < deadlineMs;) {
      const countBefore = await batchesOnThreads();
      const retries = round.map(({ topic, batch }) => produce(connection, topic, batch));
      assert.deepEqual(new Set(await Promise.all(retries)), new Set([0]));
      const onThreads = (await batchesOnThreads()) - countBefore;
      if (onThreads >= batchesMin) return onThreads;
    }
    return assert.fail("threads have validated too few batches; the node needs 0.6 free cores");
  } finally {
    connection.close();
  }
}

/** Handing lz4 to a thread costs more CPU than decompressing it, so it needs a third core. */
const hasSpareCore = availableParallelism() > 2;
const offloadedCodecs = ["gzip", "snappy", "zstd", ...(hasSpareCore ? ["lz4" as const] : [])] as const;

for (const [client, send] of Object.entries(producers)) {
  for (const codec of offloadedCodecs) {
    test(`a busy node validates ${client}'s ${codec} batches on worker threads`, async () => {
      const stored = await storeBatch(`${client}-${codec}`, send, codec);
      await retryUntilBusy(retriesOf(stored), 1);
    });
  }
  if (!hasSpareCore) {
    test(`a busy node with two cores validates ${client}'s lz4 batches on the event loop`, async () => {
      const lz4 = await storeBatch(`${client}-lz4`, send, "lz4");
      // The gzip batches make the node busy, and only they leave the event loop.
      const gzip = await storeBatch(`${client}-beside-lz4`, send, "gzip");
      assert.equal(await retryUntilBusy([...retriesOf(gzip), ...retriesOf(lz4)], retriesPerRound), retriesPerRound);
    });
  }
}
