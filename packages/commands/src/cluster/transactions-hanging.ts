/**
 * `samsa transactions find-hanging`: finds open transactions in partitions that no coordinator knows, so they would
 * never end.
 */
import type { Admin, TopicPartition } from "@samsa/client";
import { StartError } from "../calling/start-error.ts";
import { listTopicsIncluding, selectRequestedTopics } from "../cluster-command/topic-names.ts";
import {
  type OutputOptions,
  type PartialResultError,
  printErrors,
  printResult,
  successfulOutcomes,
} from "../terminal/output.ts";
import { formatTimestamp, readableDuration } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface HangingOptions extends OutputOptions {
  readonly topic?: string;
  readonly partition?: number;
  readonly brokerId?: number;
  readonly maxTransactionTimeout: number;
}

const minuteMs = 60_000;

export async function findHangingTransactions(
  terminal: Terminal,
  admin: Admin,
  options: HangingOptions,
): Promise<void> {
  const described = await admin.transactions.producers(await candidates(admin, options), {
    onlyOpenTransactions: true,
  });
  const found = successfulOutcomes(terminal, described);
  const latestMs = Date.now() - options.maxTransactionTimeout * minuteMs;
  const open = found.flatMap(({ topic, partition, producers }) =>
    producers
      .filter(({ lastTimestamp }) => lastTimestamp <= latestMs)
      .map((producer) => ({ topic, partition, ...producer })),
  );
  const missing: PartialResultError[] = [];
  const hanging = await admin.transactions.hanging(open, { onMissing: (error) => void missing.push({ error }) });
  printErrors(terminal, missing);
  if (missing.length > 0)
    terminal.writeError("Some coordinators did not respond, so their open transactions cannot be checked.");
  const failed = described.filter(({ error }) => error !== undefined);
  printResult(terminal, options, [...hanging, ...failed, ...missing], () =>
    formatTable(hanging, {
      TOPIC: ({ topic }) => topic,
      PARTITION: ({ partition }) => partition,
      "PRODUCER-ID": ({ producerId }) => producerId,
      "PRODUCER-EPOCH": ({ producerEpoch }) => producerEpoch,
      "COORDINATOR-EPOCH": ({ coordinatorEpoch }) => (coordinatorEpoch < 0 ? "-" : coordinatorEpoch),
      "START-OFFSET": ({ transactionStartOffset }) => transactionStartOffset,
      "LAST-TIMESTAMP": ({ lastTimestamp }) => formatTimestamp(lastTimestamp),
      DURATION: ({ lastTimestamp }) => readableDuration(Date.now() - lastTimestamp),
    }),
  );
}

async function candidates(admin: Admin, { topic, partition, brokerId }: HangingOptions): Promise<TopicPartition[]> {
  if (partition !== undefined && topic === undefined) throw new StartError("--partition requires --topic.");
  const topics = selectRequestedTopics(
    await listTopicsIncluding(admin, [topic ?? ""]),
    topic === undefined ? [] : [topic],
  );
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(
        (each) =>
          (partition === undefined || each.partition === partition) &&
          (brokerId === undefined || each.leader === brokerId),
      )
      .map((each) => ({ topic: name, partition: each.partition })),
  );
}
