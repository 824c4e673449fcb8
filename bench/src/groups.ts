/**
 * `npm run bench -- groups`: the CPU of coordinators compared with Apache Kafka's, separately for offset commits,
 * heartbeats and transactions.
 */
import { install } from "@samsa/interop-tests/install";
import { compareWithKafka } from "./beside-kafka.ts";
import { createBenchTopic, type Measurements, measureOnOneBroker } from "./broker-turn.ts";
import type { Broker } from "./brokers.ts";
import { commitLoad, consumerHeartbeatLoad, groupTopic, heartbeatLoad, runTransactions } from "./group-load.ts";
import { groupRows } from "./rows.ts";

interface Size {
  readonly rounds: number;
  readonly requests: number;
  readonly groups: number;
  readonly transactions: number;
  readonly producers: number;
}

const full: Size = { rounds: 3, requests: 300_000, groups: 100, transactions: 20_000, producers: 8 };
const quick: Size = { rounds: 1, requests: 30_000, groups: 20, transactions: 2000, producers: 4 };

export async function runGroupsBench(name: "quick" | "full"): Promise<void> {
  const size = name === "quick" ? quick : full;
  install(["kafka"]);
  await compareWithKafka({ name, rounds: size.rounds, rows: groupRows }, (kind) =>
    measureOnOneBroker(kind, (broker, noted) => coordinate(broker, size, noted)),
  );
}

async function coordinate(broker: Broker, size: Size, figures: Measurements): Promise<void> {
  const { bootstrap } = broker.setup;
  await createBenchTopic(broker, groupTopic);
  const { groups, requests, producers, transactions } = size;
  await note(broker, "commits", requests, await commitLoad(bootstrap, groups), figures);
  await note(broker, "heartbeats", requests, await heartbeatLoad(bootstrap, groups), figures);
  await note(broker, "consumerHeartbeats", requests, await consumerHeartbeatLoad(bootstrap, groups), figures);
  const transact = (count: number) => runTransactions(bootstrap, producers, count);
  await note(broker, "transactions", transactions, transact, figures);
}

async function note(
  broker: Broker,
  name: string,
  count: number,
  work: (count: number) => Promise<void>,
  figures: Measurements,
): Promise<void> {
  await broker.warmUp(() => work(Math.ceil(count / 3)));
  const startedMs = performance.now();
  const [, cpuSeconds] = await broker.cpuOf(() => work(count));
  figures.set(`${name}Rate`, count / ((performance.now() - startedMs) / 1000));
  figures.set(`${name}Cpu`, (cpuSeconds * 1e6) / count);
}
