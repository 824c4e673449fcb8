/**
 * A producer, a consumer and a transactional producer with partial faults: single partitions, coordinators, responses
 * and logins are refused, while everything else works.
 *
 * Invariants: acknowledged records are in the log once and in order; unaffected work is done within a second, affected
 * work soon after the fault; a transaction is visible as a whole or not at all; there are not too many metadata
 * requests; every promise settles; two runs of a seed have the same trace hash.
 */
import { text } from "@samsa/client";
import { type Logger, silentLogger } from "@samsa/env";
import { type FaultTargets, injectRandomFault } from "./random-faults.ts";
import { RecordsUnderFaults } from "./records-under-faults.ts";
import { FaultInjectionCluster, hostsOf } from "./stage.ts";
import { TransactionsUnderFaults } from "./transactions-under-faults.ts";
import { UnusualTopics } from "./unusual-topics.ts";

const faultCount = 40;

export interface RefusedClientsResult {
  readonly seed: number;
  readonly hash: string;
  readonly virtualMs: number;
  readonly acknowledged: number;
  readonly refused: number;
  readonly committed: number;
  readonly aborted: number;
  readonly faults: Readonly<Record<string, number>>;
}

/** Rejects with the invariant that is violated. */
export async function runRefusedClients(
  seed: number,
  { logger = silentLogger }: { readonly logger?: Logger } = {},
): Promise<RefusedClientsResult> {
  const stage = new FaultInjectionCluster(seed, logger);
  const records = new RecordsUnderFaults(stage);
  const transactions = new TransactionsUnderFaults(stage);
  await stage.play(play(stage, records, transactions));
  return {
    seed,
    hash: stage.simulation.traceHash(),
    virtualMs: Math.floor(stage.nowMs),
    acknowledged: records.acknowledged.length,
    refused: records.refused,
    ...transactions.counts,
    faults: Object.fromEntries(stage.refusals.counts),
  };
}

async function play(
  stage: FaultInjectionCluster,
  records: RecordsUnderFaults,
  transactions: TransactionsUnderFaults,
): Promise<void> {
  const { random } = stage.director;
  await stage.cluster.start();
  const observer = stage.observer();
  await stage.createTopics(observer, { ...records.topics, ...transactions.topics });
  const odd = new UnusualTopics(stage);
  await odd.create(observer);
  stage.refusals.transactionVersion = random.integer(3);
  const kafka = stage.client("producer");
  const work = Promise.all([
    records.run(kafka.producer({ value: text })),
    odd.run(kafka, observer),
    transactions.run(),
  ]);
  const targets: FaultTargets = {
    partitions: [...stage.leaders.keys()].filter((partition) => !partition.startsWith("keyless")),
    partitionApis: ["PRODUCE", "PRODUCE", "FETCH", "FETCH", "LIST_OFFSETS", "METADATA", "ADD_PARTITIONS_TO_TXN"],
    transactionalIds: [transactions.id, "producers"],
    brokers: hostsOf(stage),
    responses: [
      "PRODUCE",
      "PRODUCE",
      "PRODUCE",
      "FETCH",
      "METADATA",
      "END_TXN",
      "INIT_PRODUCER_ID",
      "ADD_PARTITIONS_TO_TXN",
    ],
    mayFail: true,
  };
  const pauseMs = 20 + random.integer(600);
  for (let count = 0; count < faultCount; count++) {
    await stage.sleep(random.integer(pauseMs));
    injectRandomFault(stage.refusals, random, targets);
  }
  stage.refusals.end();
  stage.logger.info("peace");
  records.isOver = true;
  transactions.isOver = true;
  await work;
  await kafka.close();
  await records.compare(observer);
  await odd.compare(observer);
  await transactions.compare(observer);
  await observer.close();
  await stage.cluster.stopAll();
}
