/**
 * The clients of a cluster with faults: producers with acks=all, one with transactions, and group members that join and
 * leave.
 */
import { type Consumer, Kafka, KafkaError, type Producer, text } from "@samsa/client";
import type { World } from "@samsa/env";
import type { Acknowledged } from "./invariants/acknowledged-is-kept.ts";
import type { SeenRecords } from "./invariants/consumers-never-go-back.ts";
import type { TransactionEnd } from "./invariants/transactions-are-whole.ts";
import { sleep } from "./node-faults.ts";

export const topic = "events";
export const transactionalTopic = "transfers";
export function connect(world: World, brokers: readonly string[]): Kafka {
  return new Kafka({ brokers, world, timeoutMs: 60_000, requestTimeoutMs: 3000, connectTimeoutMs: 1000 });
}

export interface Written {
  readonly acknowledged: Acknowledged[];
  readonly sent: Set<string>;
  refused: number;
}

/** Sends records until `isOver`. */
export async function write(
  kafka: Kafka,
  { name, world, partitions, isOver }: { name: string; world: World; partitions: number; isOver: () => boolean },
  written: Written,
): Promise<void> {
  const producer = kafka.producer({ value: text });
  const settling: Promise<void>[] = [];
  for (let number = 0; !isOver(); number++) {
    const value = `${name}#${number}`;
    written.sent.add(value);
    settling.push(
      producer.send(topic, { value, partition: number % partitions }).then(
        ({ partition, offset }) => {
          // For a duplicate, the broker may no longer know the original offset.
          if (offset >= 0) written.acknowledged.push({ value, position: `${partition}@${offset}` });
        },
        () => void written.refused++,
      ),
    );
    await pause(world, 200);
  }
  await Promise.all(settling);
}

class ChangedMind extends Error {}

export interface TransactOptions {
  readonly world: World;
  readonly partitions: number;
  readonly isOver: () => boolean;
}

/**
 * Writes a record to each partition in every transaction, and aborts one of four. Returns the name of the last one,
 * which is retried until it is committed.
 */
export async function runTransactions(
  kafka: Kafka,
  options: TransactOptions,
  ends: Map<string, TransactionEnd>,
): Promise<string> {
  for (let life = 0; ; life++) {
    const producer = kafka.producer({ value: text, transactionalId: "transfers", transactionTimeoutMs: 10_000 });
    const last = `${life}.last`;
    try {
      for (let number = 0; !options.isOver(); number++)
        await transactOnce(producer, `${life}.${number}`, options, ends);
      await transactOnce(producer, last, options, ends);
      return last;
    } catch (error) {
      // A new producer with the same transactional id aborts the open transaction.
      if (!KafkaError.is(error)) throw error;
    } finally {
      await producer.close().catch(() => {});
    }
  }
}

async function transactOnce(
  producer: Producer<Uint8Array | string | null, string>,
  name: string,
  { world, partitions }: TransactOptions,
  ends: Map<string, TransactionEnd>,
): Promise<void> {
  ends.set(name, "unknown");
  const isTakenBack = !name.endsWith("last") && world.random.integer(4) === 0;
  try {
    await producer.transaction(async (open) => {
      for (let partition = 0; partition < partitions; partition++)
        open.send(transactionalTopic, { value: `${name}/${partition}`, partition });
      await pause(world, 300);
      if (isTakenBack) throw new ChangedMind();
    });
    ends.set(name, "committed");
  } catch (error) {
    if (!(error instanceof ChangedMind)) throw error;
    ends.set(name, "aborted");
  }
  await pause(world, 500);
}

function pause(world: World, msMax: number): Promise<void> {
  return sleep({ world }, world.random.integer(msMax));
}

/** Joins, reads for a while, leaves and joins again, until `isDone`. */
export async function read(
  kafka: Kafka,
  { world, protocol, isDone }: { world: World; protocol: "classic" | "consumer"; isDone: () => boolean },
  seen: SeenRecords,
): Promise<void> {
  while (!isDone()) {
    const consumer = kafka.consumer({
      group: "readers",
      topics: topic,
      from: "earliest",
      value: text,
      protocol,
      sessionTimeoutMs: 6000,
      rebalanceTimeoutMs: 6000,
    });
    const stop = world.clock.setTimer(2000 + world.random.integer(20_000), () => void consumer.close());
    await readOn(consumer, seen, isDone);
    stop.cancel();
    await consumer.close();
  }
}

async function readOn(
  consumer: Consumer<Buffer | null, string>,
  seen: SeenRecords,
  isDone: () => boolean,
): Promise<void> {
  try {
    for await (const { partition, offset, value } of consumer) {
      seen.seen(`${partition}@${offset}`, value);
      if (isDone()) return;
    }
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
  }
}

/** Reads from the beginning, without a group. Returns `partition@offset` → value. */
export async function readUntil(
  kafka: Kafka,
  topics: string,
  options: { readonly rack?: string },
  isDone: (records: ReadonlyMap<string, string>, value: string) => boolean,
): Promise<Map<string, string>> {
  const records = new Map<string, string>();
  for await (const { partition, offset, value } of kafka.consumer({
    topics,
    from: "earliest",
    value: text,
    ...options,
  })) {
    records.set(`${partition}@${offset}`, value);
    if (isDone(records, value)) break;
  }
  return records;
}
