/**
 * Repeatedly starts, verifies, loads and kills a node. The kill loop runs this for long, and the mutants until a
 * bug is detected.
 */
import assert from "node:assert/strict";
import { join } from "node:path";
import { createTopics, type TopicToCreate } from "@samsa/interop-tests/admin";
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { unverifiedTransactions } from "@samsa/interop-tests/raw-log-requests";
import { type NodeSetup, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { newProducerId, topicNames } from "./calls.ts";
import { CrashingNode, type CrashPoint } from "./crashing-node.ts";
import { KeyedLedger } from "./keyed-ledger.ts";
import { LedgerError, PartitionLedger } from "./ledger.ts";
import { checkPartitionFiles } from "./partition-files.ts";
import { LoadProducer } from "./producer.ts";
import type { Random } from "./random.ts";
import { TopicChurnClient } from "./topic-churn-client.ts";
import { TransactionLedger } from "./transaction-ledger.ts";
import { TransactionalProducer } from "./transactional-producer.ts";
import { logEndOffset, verifyNewRecords, verifyRandomOffsets, type WatchedPartition } from "./walk.ts";

const topics: readonly TopicToCreate[] = [
  // Every append is flushed, so the recovery point follows closely.
  { name: "flushed", partitions: 2, configs: { "flush.messages": "1", "internal.segment.bytes": "65536" } },
  // Segments roll continuously, with an index entry for almost every batch.
  { name: "rolling", partitions: 2, configs: { "internal.segment.bytes": "65536", "index.interval.bytes": "256" } },
  // Segments roll because their index is full.
  { name: "indexed", partitions: 1, configs: { "segment.index.bytes": "960", "index.interval.bytes": "512" } },
  // Compacted continuously. Each key occurs once, so compaction may move records to other files but must not remove
  // any.
  {
    name: "cleaned",
    partitions: 2,
    configs: { "cleanup.policy": "compact", "internal.segment.bytes": "49152", "min.cleanable.dirty.ratio": "0.01" },
  },
  // Few keys, with tombstones: compaction removes most records, and the tombstones of the previous run.
  {
    name: "keyed",
    partitions: 2,
    configs: {
      "cleanup.policy": "compact",
      "internal.segment.bytes": "32768",
      "min.cleanable.dirty.ratio": "0.01",
      "delete.retention.ms": "50",
    },
  },
  // Committed and aborted transactions.
  { name: "transactional", partitions: 2, configs: { "internal.segment.bytes": "65536" } },
  // Hardly ever rolls, so recovery reads a long tail.
  { name: "long", partitions: 2, configs: { "internal.segment.bytes": "4194304" } },
];

/** Every operation that a kill should interrupt occurs every few milliseconds. */
const busyProperties: Readonly<Record<string, string>> = {
  "samsa.log.replay.max.bytes": "500000",
  "log.flush.offset.checkpoint.interval.ms": "25",
  "log.flush.start.offset.checkpoint.interval.ms": "40",
  "replica.high.watermark.checkpoint.interval.ms": "30",
  "metadata.log.max.record.bytes.between.snapshots": "2000",
  "log.cleaner.backoff.ms": "5",
  ...unverifiedTransactions,
  "num.recovery.threads.per.data.dir": "2",
};

const codecs = [0, 1, 2, 3, 4] as const;

export interface RoundResult {
  /** The operations that the kill interrupted. */
  readonly underWay: readonly string[];
  /** The number of pending batches when the node was gone. */
  readonly pending: number;
  /** The number of pending batches that the next start found in the log. */
  readonly found: number;
  readonly acknowledged: number;
}

export interface Round {
  /** If omitted, the node is killed from outside after `loadMs` of load. */
  readonly aim?: CrashPoint | undefined;
  readonly loadMs: number;
}

export class CrashScenario {
  readonly setup: NodeSetup;
  readonly partitions: readonly WatchedPartition[];
  readonly #bundle: string;
  readonly #recorder: string;
  readonly #random: Random;
  readonly #startMs = Date.now();
  readonly #producers: (LoadProducer | TransactionalProducer)[] = [];
  readonly #administrator = new TopicChurnClient();
  #node: CrashingNode | undefined;

  private constructor(setup: NodeSetup, options: { bundle: string; recorder: string; random: Random }) {
    this.setup = setup;
    this.#bundle = options.bundle;
    this.#recorder = options.recorder;
    this.#random = options.random;
    this.partitions = topics.flatMap(({ name, partitions = 1 }) =>
      Array.from({ length: partitions }, (_, partition) => ({
        topic: name,
        partition,
        ledger:
          name === "keyed"
            ? new KeyedLedger(`${name}-${partition}`)
            : new PartitionLedger(`${name}-${partition}`, this.#startMs),
        transactions: name === "transactional" ? new TransactionLedger(`${name}-${partition}`) : undefined,
      })),
    );
  }

  /** Creates a formatted directory, its topics, and producers with ids. */
  static async create(options: { bundle: string; recorder: string; random: Random }): Promise<CrashScenario> {
    const setup = await setUpNode({ properties: busyProperties, formatBy: "samsa" });
    const scenario = new CrashScenario(setup, options);
    const node = await scenario.#start(undefined);
    await createTopics(setup.bootstrap, topics);
    const connection = await openRawConnection(setup.bootstrap);
    for (const partition of scenario.partitions) {
      await logEndOffset(connection, partition);
      const hasSequences = partition.ledger instanceof KeyedLedger || partition.transactions !== undefined;
      for (const isIdempotent of [true, true, true, hasSequences])
        await scenario.#addProducer(connection, partition, isIdempotent);
    }
    connection.close();
    assert.equal(await node.stop(), 0, node.output().slice(-2000));
    return scenario;
  }

  async #addProducer(connection: RawConnection, partition: WatchedPartition, isIdempotent: boolean): Promise<void> {
    const producer = this.#producers.length;
    const compression = codecs[producer % codecs.length] ?? 0;
    const producerId = isIdempotent ? await newProducerId(connection) : undefined;
    const acks = producer % 3 === 0 ? 1 : -1;
    const made = {
      producer,
      startMs: this.#startMs,
      compression,
      producerId,
      partition,
      acks,
      recordsMax: 12,
      isKeyed: partition.ledger instanceof KeyedLedger,
      isTransactional: partition.transactions !== undefined,
    } as const;
    const { transactions } = partition;
    this.#producers.push(
      transactions === undefined
        ? new LoadProducer(made, this.#random)
        : new TransactionalProducer(made, transactions, this.#random),
    );
  }

  async #start(aim: CrashPoint | undefined): Promise<CrashingNode> {
    const node = CrashingNode.spawn({ bundle: this.#bundle, recorder: this.#recorder, setup: this.setup, aim });
    this.#node = node;
    await node.ready();
    return node;
  }

  /** Starts, verifies, loads and kills the node. */
  async round({ aim, loadMs }: Round): Promise<RoundResult> {
    const node = await this.#start(aim);
    const { found } = await this.verify().catch((error: unknown) => {
      throw new LedgerError(`${error}\nthe node said:\n${node.output().slice(-3000)}`, { cause: error });
    });
    const before = this.#acknowledged;
    const load = this.#runLoad();
    node.arm();
    const kill = setTimeout(() => node.kill(), aim === undefined ? loadMs : loadMs * 10);
    try {
      const [, code] = await Promise.all([load, node.ended()]);
      if (code !== -1) throw new LedgerError(`the node ended with ${code}:\n${node.output().slice(-3000)}`);
    } finally {
      clearTimeout(kill);
    }
    const pending = this.#producers.reduce((sum, producer) => sum + producer.nodeEnded(), 0);
    return { underWay: node.underWay(), pending, found, acknowledged: this.#acknowledged - before };
  }

  /** Kills the node during a start. Returns false if it was ready before the aimed call, and was killed then. */
  async killedStart(aim: CrashPoint): Promise<{ readonly hit: boolean; readonly underWay: readonly string[] }> {
    const options = { bundle: this.#bundle, recorder: this.#recorder, setup: this.setup };
    const node = CrashingNode.spawn({ ...options, aim: { ...aim, fromStart: true } });
    this.#node = node;
    const outcome = await Promise.race([
      node.ready().then(
        () => "ready",
        () => "ended",
      ),
      node.ended().then(() => "ended"),
    ]);
    node.kill();
    const code = await node.ended();
    if (code !== -1) throw new LedgerError(`the node ended with ${code}:\n${node.output().slice(-3000)}`);
    return { hit: outcome === "ended", underWay: node.underWay() };
  }

  async #runLoad(): Promise<void> {
    const { bootstrap } = this.setup;
    await Promise.all([
      ...this.#producers.map((producer) => producer.run(bootstrap)),
      this.#administrator.run(bootstrap),
    ]);
  }

  get #acknowledged(): number {
    return this.partitions.reduce((sum, { ledger }) => sum + ledger.acknowledgedBatches, 0);
  }

  /** Compares all partitions of the running node with their ledgers. */
  async verify(): Promise<{ readonly found: number }> {
    const connection = await openRawConnection(this.setup.bootstrap);
    let found = 0;
    try {
      for (const partition of this.partitions) {
        found += (await verifyNewRecords(connection, partition, this.#startMs)).found;
        await verifyRandomOffsets(connection, partition, this.#startMs, this.#random, 2);
      }
      this.#administrator.check(await topicNames(connection));
    } finally {
      connection.close();
    }
    return { found };
  }

  /**
   * Starts the node, retries the pending batches until all have a response, and stops it cleanly. Then starts it again
   * and reads everything from the beginning.
   */
  async finish(): Promise<void> {
    const node = await this.#start(undefined);
    await this.verify();
    const { bootstrap } = this.setup;
    await Promise.all(this.#producers.map((producer) => producer.run(bootstrap, { onlyPending: true })));
    assert.equal(await node.stop(), 0, node.output().slice(-2000));
    for (const partition of this.partitions) {
      const { ledger } = partition;
      const options = { hasHoles: ledger instanceof KeyedLedger };
      const endOffset = checkPartitionFiles(this.directoryOf(partition), options);
      // The last marker may be newer than the last walk.
      const end = partition.transactions === undefined ? ledger.endOffset : endOffset;
      assert.equal(endOffset, end, `${ledger.name}: end of its files`);
    }
    const again = await this.#start(undefined);
    for (const { ledger, transactions } of this.partitions) {
      if (ledger instanceof PartitionLedger) ledger.walkAgain();
      transactions?.walkAgain();
    }
    await this.verify();
    assert.equal(await again.stop(), 0, again.output().slice(-2000));
  }

  /** Ends all processes and removes the directory. */
  async dispose(): Promise<void> {
    this.#node?.kill();
    await this.#node?.ended();
    removeSetup(this.setup);
  }

  /** The numbers of acknowledged records and tombstones that compaction has removed. */
  get removed(): { readonly records: number; readonly tombstones: number } {
    const sum = { records: 0, tombstones: 0 };
    for (const { ledger } of this.partitions) {
      if (!(ledger instanceof KeyedLedger)) continue;
      sum.records += ledger.removed.records;
      sum.tombstones += ledger.removed.tombstones;
    }
    return sum;
  }

  directoryOf(partition: WatchedPartition): string {
    return join(this.setup.logDirectory, `${partition.topic}-${partition.partition}`);
  }
}
