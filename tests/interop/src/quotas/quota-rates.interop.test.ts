/**
 * A producer and a consumer of Apache Kafka with the same quotas, for a minute on each broker: both reach the same
 * throughput on Samsa and on Apache Kafka.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createTopics } from "../requests/admin.ts";
import { type BrokerKind, kafkaTool, type NodeSetup, removeSetup, setUpNode, startBroker } from "../targets.ts";

const [limitBytes, recordBytes] = [5_000_000, 1000];
/** Enough for a minute, and for the ten seconds that a quota allows in advance. */
const records = (70 * limitBytes) / recordBytes;
const toolMsMax = 300_000;

interface Rates {
  /** In MB/s, as printed by the tools. */
  readonly produced: number;
  readonly fetched: number;
}

async function produce({ bootstrap }: NodeSetup, clientId: string): Promise<number> {
  const size = ["--num-records", String(records), "--record-size", String(recordBytes), "--throughput", "-1"];
  const client = ["--command-property", `client.id=${clientId}`, "--bootstrap-server", bootstrap];
  const { stdout } = await kafkaTool(
    "org.apache.kafka.tools.ProducerPerformance",
    ["--topic", "t", ...size, ...client],
    { timeoutMs: toolMsMax },
  );
  // The last line is the total.
  const rates = [...stdout.toString().matchAll(/\(([\d.]+) MB\/sec\)/g)];
  return Number(rates.at(-1)?.[1]);
}

async function fetch({ bootstrap }: NodeSetup, clientId: string): Promise<number> {
  const client = ["--command-property", `client.id=${clientId}`, "--bootstrap-server", bootstrap];
  const { stdout } = await kafkaTool(
    "org.apache.kafka.tools.ConsumerPerformance",
    ["--topic", "t", "--num-records", String(records), "--timeout", "60000", "--hide-header", ...client],
    { timeoutMs: toolMsMax },
  );
  // start.time, end.time, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms,
  // fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec
  const line = stdout.toString().trim().split("\n").at(-1) ?? "";
  return Number(line.split(",")[8]);
}

async function measure(kind: BrokerKind): Promise<Rates> {
  const setup = await setUpNode({ quorum: "standalone", formatBy: kind });
  const broker = await startBroker(kind, setup);
  try {
    await createTopics(setup.bootstrap, [{ name: "t" }]);
    const limit = (client: string, key: string) =>
      kafkaTool(
        "kafka.admin.ConfigCommand",
        ["--bootstrap-server", setup.bootstrap, "--alter", "--entity-type", "clients", "--entity-name", client].concat([
          "--add-config",
          `${key}=${limitBytes}`,
        ]),
      );
    await limit("slow-writer", "producer_byte_rate");
    await limit("slow-reader", "consumer_byte_rate");
    return { produced: await produce(setup, "slow-writer"), fetched: await fetch(setup, "slow-reader") };
  } finally {
    await broker.stop();
    removeSetup(setup);
  }
}

test("throughput under a quota matches Apache Kafka's", async (context) => {
  const theirs = await measure("apache-kafka");
  const ours = await measure("samsa");
  context.diagnostic(JSON.stringify({ ours, theirs }));
  for (const what of ["produced", "fetched"] as const) {
    const share = ours[what] / theirs[what];
    assert(share > 0.95 && share < 1.05, `${what}: ${ours[what]} and ${theirs[what]} MB a second`);
  }
});
