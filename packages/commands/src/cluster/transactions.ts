/** `samsa transactions`: kafka-transactions.sh with its options. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { formatTransactionList } from "../kafka-output/cluster.ts";
import { type PartialResultError, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTimestamp, readableDuration } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { findHangingTransactions } from "./transactions-hanging.ts";

interface TransactionsOptions extends ClusterOptions {
  readonly transactionalId?: string;
  readonly transactionalIdPattern?: string;
  readonly durationFilter?: number;
  readonly topic?: string;
  readonly partition?: number;
  readonly brokerId?: number;
  readonly startOffset?: number;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly coordinatorEpoch?: number;
  readonly maxTransactionTimeout: number;
}

const actions = [
  "list",
  "describe",
  "describe-producers",
  "abort",
  "find-hanging",
  "forceTerminateTransaction",
] as const;
const maxTransactionTimeoutMinutes = 15;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  command
    .option("--transactionalId, --transactional-id <id>", "describe, forceTerminateTransaction: whose")
    .option("--transactional-id-pattern <pattern>", "list: a pattern that must match the whole transactional id")
    .option("--duration-filter <ms>", "list: only transactions that have been open for longer", parseWholeNumber)
    .option("--topic <name>", "describe-producers, abort, find-hanging: the topic")
    .option("--partition <number>", "the partition of --topic", parseWholeNumber)
    .option("--broker-id <id>", "find-hanging: only partitions that this broker leads", parseWholeNumber)
    .option("--start-offset <offset>", "abort: the start offset of the transaction", parseWholeNumber)
    .option("--producer-id <id>", "abort: the producer id, if the start offset is unknown", parseWholeNumber)
    .option("--producer-epoch <number>", "abort: the producer epoch, with --producer-id", parseWholeNumber)
    .option("--coordinator-epoch <number>", "abort: the coordinator epoch, with --producer-id", parseWholeNumber)
    .option(
      "--max-transaction-timeout <minutes>",
      "find-hanging: the minimum age",
      parseWholeNumber,
      maxTransactionTimeoutMinutes,
    );
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: TransactionsOptions) => {
    const { action, names } = parseAction(command, actions, words);
    await withAdmin(options, async (admin) => {
      const id = () =>
        requireArgument(options.transactionalId ?? names[0], `samsa transactions ${action} --transactional-id ID`);
      if (action === undefined || action === "list") return list(terminal, admin, options);
      if (action === "describe") return describe(terminal, admin, id(), options);
      if (action === "describe-producers") return describeProducers(terminal, admin, options);
      if (action === "abort") return abort(terminal, admin, options);
      if (action === "find-hanging") return findHangingTransactions(terminal, admin, options);
      const transactionalId = id();
      await admin.transactions.fence(transactionalId);
      printResult(
        terminal,
        options,
        { transactionalId },
        () => `Aborted the open transaction of ${transactionalId} and fenced its producer.\n`,
      );
    });
  });
}

async function list(terminal: Terminal, admin: Admin, options: TransactionsOptions): Promise<void> {
  const { durationFilter: durationMs, transactionalIdPattern } = options;
  const missing: PartialResultError[] = [];
  const listed = await admin.transactions.list({
    onMissing: (error) => void missing.push({ error }),
    ...(durationMs === undefined ? {} : { durationMs }),
    ...(transactionalIdPattern === undefined ? {} : { transactionalIdPattern }),
  });
  printErrors(terminal, missing);
  printResult(
    terminal,
    options,
    [...listed, ...missing],
    () =>
      formatTable(listed, {
        "TRANSACTIONAL-ID": ({ transactionalId }) => transactionalId,
        COORDINATOR: ({ coordinator }) => coordinator,
        "PRODUCER-ID": ({ producerId }) => producerId,
        "TRANSACTION-STATE": ({ state }) => state,
      }),
    () => formatTransactionList(listed),
  );
}

async function describe(terminal: Terminal, admin: Admin, id: string, options: TransactionsOptions): Promise<void> {
  const outcomes = await admin.transactions.describe([id]);
  const found = successfulOutcomes(terminal, outcomes);
  printResult(terminal, options, outcomes, () =>
    formatTable(found, {
      "TRANSACTIONAL-ID": ({ transactionalId }) => transactionalId,
      "PRODUCER-ID": ({ producerId }) => producerId,
      EPOCH: ({ producerEpoch }) => producerEpoch,
      STATE: ({ state }) => state,
      TIMEOUT: ({ timeoutMs }) => readableDuration(timeoutMs),
      START: ({ startTimestamp }) => formatTimestamp(startTimestamp),
      DURATION: ({ startTimestamp }) => (startTimestamp < 0 ? "-" : readableDuration(Date.now() - startTimestamp)),
      PARTITIONS: ({ partitions }) =>
        partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(",") || "-",
    }),
  );
}

function partitionOf({ topic, partition }: TransactionsOptions) {
  if (topic === undefined || partition === undefined) throw new StartError("Missing --topic or --partition.");
  return { topic, partition };
}

async function describeProducers(terminal: Terminal, admin: Admin, options: TransactionsOptions): Promise<void> {
  const described = await admin.transactions.producers([partitionOf(options)]);
  const producers = successfulOutcomes(terminal, described).flatMap((partition) => partition.producers);
  const failed = described.filter(({ error }) => error !== undefined);
  printResult(terminal, options, [...producers, ...failed], () =>
    formatTable(producers, {
      "PRODUCER-ID": ({ producerId }) => producerId,
      EPOCH: ({ producerEpoch }) => producerEpoch,
      "COORDINATOR-EPOCH": ({ coordinatorEpoch }) => (coordinatorEpoch < 0 ? "-" : coordinatorEpoch),
      "LAST-SEQUENCE": ({ lastSequence }) => lastSequence,
      "LAST-TIMESTAMP": ({ lastTimestamp }) => formatTimestamp(lastTimestamp),
      "TRANSACTION-START": ({ transactionStartOffset }) => (transactionStartOffset < 0 ? "-" : transactionStartOffset),
    }),
  );
}

/**
 * Aborts the transaction that begins at the given offset, which identifies its producer. For brokers that do not report
 * the start offset, the producer must be specified instead.
 */
async function abort(terminal: Terminal, admin: Admin, options: TransactionsOptions): Promise<void> {
  const partition = partitionOf(options);
  const { startOffset, producerId, producerEpoch, coordinatorEpoch } = options;
  const where = `${partition.topic}-${partition.partition}`;
  if (startOffset !== undefined) {
    const [found] = successfulOutcomes(terminal, await admin.transactions.producers([partition]));
    if (found === undefined) return;
    const hanging = found.producers.find(({ transactionStartOffset }) => transactionStartOffset === startOffset);
    if (hanging === undefined) throw new StartError(`No open transaction starts at offset ${startOffset} of ${where}.`);
    await admin.transactions.abort({ ...partition, ...hanging });
  } else {
    if (producerId === undefined || producerEpoch === undefined || coordinatorEpoch === undefined)
      throw new StartError(
        "Specify the transaction: --start-offset, or --producer-id with --producer-epoch and --coordinator-epoch.",
      );
    await admin.transactions.abort({ ...partition, producerId, producerEpoch, coordinatorEpoch });
  }
  printResult(terminal, options, partition, () => `Aborted the transaction in ${where}.\n`);
}
