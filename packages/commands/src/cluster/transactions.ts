/** `samsa transactions`: kafka-transactions.sh with its options. */
import type { Admin } from "@samsa/client";
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { argumentOrOption, defineActions, option, requireArgument } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { formatTransactionList } from "../kafka-output/cluster.ts";
import { type PartialResultError, printErrors, printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTimestamp, readableDuration } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { findHangingTransactions } from "./transactions-hanging.ts";

interface TransactionsOptions extends ClusterOptions, DryRunOptions {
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

const maxTransactionTimeoutMinutes = 15;

export function defineCommand(command: Command, terminal: Terminal): void {
  const onCluster =
    (work: typeof list) =>
    (_: unknown, options: TransactionsOptions): Promise<void> =>
      withAdmin(options, (admin) => work(terminal, admin, options));
  const listing = {
    options: [
      option("--transactional-id-pattern <pattern>", "a pattern that must match the whole transactional id"),
      option("--duration-filter <ms>", "only transactions that have been open for longer", parseWholeNumber),
    ],
    run: onCluster(list),
  };
  const id = option("--transactionalId, --transactional-id <id>", "same as the argument");
  const partition = [
    option("--topic <name>", "the topic"),
    option("--partition <number>", "the partition of --topic", parseWholeNumber),
  ];
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<TransactionsOptions>(command, {
    withoutAction: { ...listing, example: "samsa transactions" },
    actions: {
      list: {
        ...listing,
        description: "show the transactional ids and their states",
        example: "samsa transactions list --duration-filter 60000",
      },
      describe: {
        description: "show the current transactions of transactional ids",
        arguments: { "[ids...]": "the transactional ids" },
        options: [id],
        example: "samsa transactions describe checkout",
        run: (names, options) => withAdmin(options, (admin) => describe(terminal, admin, names, options)),
      },
      "describe-producers": {
        description: "show the producers of a partition",
        options: partition,
        example: "samsa transactions describe-producers --topic orders --partition 0",
        run: onCluster(describeProducers),
      },
      "find-hanging": {
        description: "find open transactions that no coordinator knows",
        options: [
          ...partition,
          option("--broker-id <id>", "only partitions that this broker leads", parseWholeNumber),
          option("--max-transaction-timeout <minutes>", "the minimum age", parseWholeNumber).default(
            maxTransactionTimeoutMinutes,
          ),
        ],
        example: "samsa transactions find-hanging --topic orders",
        run: onCluster(findHangingTransactions),
      },
      abort: {
        description: "abort a hanging transaction in one partition",
        options: [
          ...partition,
          option("--start-offset <offset>", "the start offset of the transaction", parseWholeNumber),
          option("--producer-id <id>", "the producer id, if the start offset is unknown", parseWholeNumber),
          option("--producer-epoch <number>", "the producer epoch, with --producer-id", parseWholeNumber),
          option("--coordinator-epoch <number>", "the coordinator epoch, with --producer-id", parseWholeNumber),
          dryRunOption(),
        ],
        example: "samsa transactions abort --topic refunds --partition 0 --start-offset 0",
        changes: true,
        tolerates: ["--broker-id", "--transactional-id", "--producer-epoch", "--coordinator-epoch"],
        unusedWith: { "--start-offset": ["--producer-epoch", "--coordinator-epoch"] },
        run: onCluster(abort),
      },
      forceTerminateTransaction: {
        description: "abort the open transaction of a transactional id, and fence its producer",
        arguments: { "[id]": "the transactional id" },
        options: [id, dryRunOption()],
        example: "samsa transactions forceTerminateTransaction checkout",
        changes: true,
        tolerates: ["--broker-id"],
        run: ([name], options) => withAdmin(options, (admin) => terminate(terminal, admin, name, options)),
      },
    },
  });
}

async function terminate(
  terminal: Terminal,
  admin: Admin,
  name: string | undefined,
  options: TransactionsOptions,
): Promise<void> {
  const transactionalId = requireArgument(
    argumentOrOption(name, "--transactional-id", options.transactionalId),
    "samsa transactions forceTerminateTransaction --transactional-id ID",
  );
  const what = `the open transaction of ${transactionalId}`;
  if (options.dryRun)
    return printDryRun(terminal, options, { transactionalId }, [`abort ${what} and fence its producer`]);
  await admin.transactions.fence(transactionalId);
  printResult(terminal, options, { transactionalId }, () => `Aborted ${what} and fenced its producer.\n`);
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

async function describe(
  terminal: Terminal,
  admin: Admin,
  names: readonly string[],
  options: TransactionsOptions,
): Promise<void> {
  const first = requireArgument(
    options.transactionalId ?? names[0],
    "samsa transactions describe --transactional-id ID",
  );
  const outcomes = await admin.transactions.describe([...new Set([first, ...names])]);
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
    const [found] = successfulOutcomes(
      terminal,
      await admin.transactions.producers([partition], { onlyOpenTransactions: true }),
    );
    if (found === undefined) return;
    const hanging = found.producers.find(({ transactionStartOffset }) => transactionStartOffset === startOffset);
    if (hanging === undefined) throw new StartError(`No open transaction starts at offset ${startOffset} of ${where}.`);
    if (hanging.producerId !== (producerId ?? hanging.producerId))
      throw new StartError(
        `The transaction at offset ${startOffset} is of producer ${hanging.producerId}, not ${producerId}.`,
      );
    if (!options.dryRun) await admin.transactions.abort({ ...partition, ...hanging });
  } else {
    if (producerId === undefined || producerEpoch === undefined || coordinatorEpoch === undefined)
      throw new StartError(
        "Specify the transaction: --start-offset, or --producer-id with --producer-epoch and --coordinator-epoch.",
      );
    if (!options.dryRun) await admin.transactions.abort({ ...partition, producerId, producerEpoch, coordinatorEpoch });
  }
  if (options.dryRun) return printDryRun(terminal, options, partition, [`abort the transaction in ${where}`]);
  printResult(terminal, options, partition, () => `Aborted the transaction in ${where}.\n`);
}
