/**
 * The rows of the comparison: the metric, its required limit and its target (ratios are Samsa's result divided by
 * Apache Kafka's of the same round).
 */

interface Bound {
  readonly needed: number;
  readonly aim: number;
}

export interface BenchmarkRow {
  readonly work: string;
  readonly unit: string;
  /** The limit for the ratio to Kafka. Lower is better, except for throughput. */
  readonly ratio?: Bound;
  /** The limit for Samsa's own result. */
  readonly own?: Bound;
  readonly higherIsBetter?: boolean;
  /** Describes the machine during the broker's turn; it is not compared. */
  readonly isOfMachine?: boolean;
  /** How the results of the rounds are combined; by default their median. */
  readonly over?: "sum" | "most";
}

const cpuPerGb = "CPU-s/GB";

/** Measured by `neighbours.ts` and `host-stalls.ts`. */
const machineRows = {
  lineAfter1Ms: { work: "the machine: a line of memory used 1 ms ago", unit: "ns", isOfMachine: true },
  lineAfter10Ms: { work: "the machine: a line of memory used 10 ms ago", unit: "ns", isOfMachine: true },
  stolen: { work: "the machine: what its host took of the time that was asked for", unit: "%", isOfMachine: true },
  retaken: {
    work: "the machine: latency runs taken again, as it stood still beside them, of all rounds",
    unit: "runs",
    isOfMachine: true,
    over: "sum",
  },
  stalledMs: {
    work: "the machine: the longest look of the witness beside those that count, of all rounds",
    unit: "ms",
    isOfMachine: true,
    over: "most",
  },
} satisfies Readonly<Record<string, BenchmarkRow>>;

export const rows = {
  ...machineRows,
  start: { work: "start to first acknowledged produce, empty directory", unit: "s", own: { needed: 0.5, aim: 0.25 } },
  startCold: { work: "the same, read from the disk", unit: "s", own: { needed: 0.5, aim: 0.25 } },
  rssIdle: { work: "RSS idle", unit: "MB", own: { needed: 120, aim: 80 } },
  ...preparedRows("Small", "16 KB"),
  ...preparedRows("Large", "500 KB"),
  produceSixCpu: {
    work: "librdkafka writes 1 KB records to six partitions",
    unit: cpuPerGb,
    ratio: { needed: 0.7, aim: 0.4 },
  },
  fetchSixCpu: { work: "librdkafka reads them", unit: cpuPerGb, ratio: { needed: 1, aim: 0.5 } },
  coldReaderP99: { work: "produce → consume at 1,000/s beside a reader of cold data: p99", unit: "ms" },
  produceCpu: {
    work: "produce 1 KB records, large batches, acks=all",
    unit: cpuPerGb,
    ratio: { needed: 0.6, aim: 0.4 },
  },
  produceRate: { work: "the same: throughput", unit: "MB/s", ratio: { needed: 1.2, aim: 2 }, higherIsBetter: true },
  produceRateOfTwo: { work: "the same from two producers: throughput", unit: "MB/s", higherIsBetter: true },
  lz4: { work: "produce lz4, per uncompressed GB", unit: cpuPerGb, ratio: { needed: 0.8, aim: 0.6 } },
  zstd: { work: "produce zstd, per uncompressed GB", unit: cpuPerGb, ratio: { needed: 0.9, aim: 0.8 } },
  snappy: { work: "produce snappy, per uncompressed GB", unit: cpuPerGb, ratio: { needed: 0.8, aim: 0.6 } },
  gzip: { work: "produce gzip, per uncompressed GB", unit: cpuPerGb, ratio: { needed: 1, aim: 0.9 } },
  javaRate: { work: "Kafka's ProducerPerformance, 16 KB batches: throughput", unit: "MB/s", higherIsBetter: true },
  javaCpu: { work: "the same: broker CPU", unit: cpuPerGb },
  tail1: {
    work: "produce and fetch at the tail, 1 consumer, per GB delivered",
    unit: cpuPerGb,
    ratio: { needed: 0.8, aim: 0.5 },
  },
  tail10: {
    work: "produce and fetch at the tail, 10 consumers, per GB delivered",
    unit: cpuPerGb,
    ratio: { needed: 0.8, aim: 0.5 },
  },
  single: { work: "one 100-byte record per request", unit: "CPU-µs", ratio: { needed: 0.5, aim: 0.25 } },
  ...latencyRows("100", "produce → consume at 100/s"),
  ...latencyRows("1000", "produce → consume at 1,000/s"),
  ...latencyRows("10000", "produce → consume at 10,000/s"),
  ...latencyRows("Traffic", "at 1,000/s beside 50 MB/s, compaction, retention"),
  loopDelay: { work: "the same: event loop delay, p99.9", unit: "ms", own: { needed: 5, aim: 5 } },
  loopHeld: { work: "the same, without waits for a core", unit: "ms", own: { needed: 5, aim: 5 } },
  rssLoad: { work: "peak RSS under load", unit: "MB", own: { needed: 300, aim: 200 } },
  ...partitionRows("a", { needed: 0.5, aim: 0.3 }),
  ...partitionRows("b", undefined),
  topicsSingly: { work: "topics created one by one, each", unit: "ms", ratio: { needed: 0.7, aim: 0.4 } },
  topicsTogether: { work: "the same in one request, each", unit: "ms", ratio: { needed: 0.7, aim: 0.4 } },
  connectionsCpu: {
    work: "1,000 connections at 10 records/s: CPU per record",
    unit: "CPU-µs",
    ratio: { needed: 0.7, aim: 0.5 },
  },
  connectionsP99: { work: "the same: p99 of the answers", unit: "ms", ratio: { needed: 0.7, aim: 0.5 } },
  ...spreadRows("spread", "produce"),
  spreadFlat: { work: "most over least of these", unit: "×" },
  spreadUnshared: { work: "the same over 100 partitions and more, where no two requests share a write", unit: "×" },
  ...spreadRows("fullSpread", "produce by batches of 16 KB"),
  fullSpreadFlat: { work: "most over least of these", unit: "×" },
  ...spreadRows("javaOver", "Kafka's ProducerPerformance"),
  javaOverRise: {
    work: "the most over the least of those with fewer partitions",
    unit: "×",
    own: { needed: 1.2, aim: 1.05 },
  },
  ...spreadRows("librdkafkaOver", "librdkafka"),
  librdkafkaOverRise: {
    work: "the most over the least of those with fewer partitions",
    unit: "×",
    own: { needed: 1.2, aim: 1.05 },
  },
  ...Object.fromEntries([1, 100, 1000].map((count) => [`consumed${count}`, consumedRow(count)])),
  ...Object.fromEntries([10, 50, 90].map((depth) => [`depth${depth}`, depthRow(depth)])),
  depthFlat: { work: "most over least of these", unit: "×", own: { needed: 1.2, aim: 1.05 } },
} satisfies Readonly<Record<string, BenchmarkRow>> as Readonly<Record<string, BenchmarkRow>>;

/** Compared with a minimal Node loop instead of Apache Kafka: a limit that only improves with Node. */
export const limitRows: Readonly<Record<string, BenchmarkRow>> = {
  ...machineRows,
  limitReceive: { work: "128 KB requests received, checked, written", unit: cpuPerGb },
  limitSend: { work: "1 MB answers sent out of the page cache", unit: cpuPerGb },
  limitOneByOne: { work: "one 100-byte record per request, each waiting for the last", unit: "CPU-µs" },
  limitPipelined: { work: "the same, 32 on their way", unit: "CPU-µs" },
  /** `@node-rs/crc32` 1.10.8 reached only a fifth of 1.10.7. */
  checksumRate: { work: "CRC-32C of 128 KB", unit: "GB/s", own: { needed: 10, aim: 20 }, higherIsBetter: true },
};

/** The rows of `npm run bench -- compaction`. */
export const compactionRows: Readonly<Record<string, BenchmarkRow>> = {
  compactionSeconds: { work: "1 GB of 100,000 keys cleaned", unit: "s", ratio: { needed: 1, aim: 1 } },
  compactionCpu: { work: "the same: CPU of all threads", unit: "CPU-s" },
  compactionMemory: {
    work: "the same: peak anonymous memory above idle",
    unit: "MB",
    ratio: { needed: 0.5, aim: 0.5 },
  },
  compactionIdle: { work: "anonymous memory before it", unit: "MB" },
};

/** The rows of `npm run bench -- groups`. */
export const groupRows: Readonly<Record<string, BenchmarkRow>> = {
  ...coordinatorRows("commits", "offset commits of one partition"),
  ...coordinatorRows("heartbeats", "heartbeats, classic groups"),
  ...coordinatorRows("consumerHeartbeats", "heartbeats, consumer groups"),
  ...coordinatorRows("transactions", "transactions of one record"),
};

/** The rows of `npm run bench -- share`. */
export const shareRows: Readonly<Record<string, BenchmarkRow>> = {
  shareRate: { work: "100-byte records taken and accepted by a share group", unit: "1/s", higherIsBetter: true },
  shareCpu: { work: "the same: CPU for each", unit: "CPU-µs", ratio: { needed: 1, aim: 0.5 } },
};

/** The rows of `npm run bench -- tiered`. */
export const tieredRows: Readonly<Record<string, BenchmarkRow>> = {
  tieredCopyCpu: { work: "copy segments to the object store", unit: cpuPerGb, ratio: { needed: 0.5, aim: 0.4 } },
  tieredReadCpu: { work: "fetch them from there", unit: cpuPerGb, ratio: { needed: 0.5, aim: 0.4 } },
  readersOfDisk: { work: "produce to consume at 200 records/s, beside 100 readers of the disk: p99", unit: "ms" },
  readersOfStore: { work: "the same, beside 100 readers of the object store", unit: "ms" },
  readersRatio: { work: "the second divided by the first", unit: "×", own: { needed: 1.5, aim: 1.2 } },
};

/** The rows of `npm run bench -- cluster`, for all nodes together. */
export const clusterRows: Readonly<Record<string, BenchmarkRow>> = {
  clusterProduceCpu: { work: "three nodes: 1 KB records, large batches, acks=all", unit: cpuPerGb },
  clusterCpu: { work: "the same, and read once", unit: cpuPerGb, ratio: { needed: 0.7, aim: 0.5 } },
  clusterMemory: { work: "resident memory after it", unit: "MB" },
  failover: {
    work: "kill of a partition's leader to the next acknowledged record, default settings",
    unit: "s",
    ratio: { needed: 0.3, aim: 0.1 },
  },
  failoverOfController: { work: "the same, when it leads the quorum too", unit: "s", ratio: { needed: 0.3, aim: 0.1 } },
};

/** The rows of `npm run bench -- security`. */
export const securityRows: Readonly<Record<string, BenchmarkRow>> = {
  encryptedProduceCpu: {
    work: "over TLS: produce 1 KB records, large batches, acks=all",
    unit: cpuPerGb,
    ratio: { needed: 1, aim: 0.6 },
  },
  encryptedFetchCpu: { work: "over TLS: fetch out of the page cache", unit: cpuPerGb, ratio: { needed: 1, aim: 0.8 } },
};

function coordinatorRows(name: string, work: string): Record<string, BenchmarkRow> {
  return {
    [`${name}Rate`]: { work, unit: "1/s", higherIsBetter: true, ratio: { needed: 1, aim: 1.5 } },
    [`${name}Cpu`]: { work: "the same: CPU for each", unit: "CPU-µs", ratio: { needed: 1, aim: 0.5 } },
  };
}

function preparedRows(size: string, batch: string): Record<string, BenchmarkRow> {
  return {
    [`produce${size}Rate`]: {
      work: `produce 100-byte records, prepared batches of ${batch}`,
      unit: "million records/s",
      higherIsBetter: true,
    },
    [`produce${size}Cpu`]: { work: "the same: broker CPU", unit: cpuPerGb, ratio: { needed: 0.6, aim: 0.25 } },
    [`fetch${size}Rate`]: { work: `fetch 1 MiB at a time, batches of ${batch}`, unit: "GB/s", higherIsBetter: true },
    [`fetch${size}Cpu`]: {
      work: "the same: broker CPU",
      unit: cpuPerGb,
      ratio: { needed: 0.7, aim: 0.5 },
    },
  };
}

function latencyRows(name: string, work: string): Record<string, BenchmarkRow> {
  const bound = { ratio: { needed: 0.7, aim: 0.4 } };
  return {
    [`latency${name}P50`]: { work: `${work}: p50`, unit: "ms", ...bound },
    [`latency${name}P99`]: { work: `${work}: p99`, unit: "ms", ...bound },
    [`latency${name}P999`]: { work: `${work}: p99.9`, unit: "ms", ...bound },
  };
}

/** Row names contain "many"; the report replaces it by the number of partitions. */
function partitionRows(size: string, memory: Bound | undefined): Record<string, BenchmarkRow> {
  const ratio = { needed: 0.2, aim: 0.1 };
  const work = `{${size}} partitions`;
  return {
    [`${size}Stop`]: { work: `${work}: clean stop`, unit: "s", ratio },
    [`${size}Start`]: { work: `${work}: start after it`, unit: "s", ratio },
    [`${size}Killed`]: { work: `${work}: start after a kill`, unit: "s", ratio },
    [`${size}Rss`]: { work: `${work}: RSS after a start`, unit: "MB", ...(memory && { ratio: memory }) },
    [`${size}PartitionKb`]: { work: `${work}: RSS over that of an empty node, for each partition`, unit: "KB" },
    [`${size}Metadata`]: { work: `${work}: full Metadata response`, unit: "ms", ratio },
  };
}

function spreadRows(name: string, work: string): Record<string, BenchmarkRow> {
  return Object.fromEntries(
    [1, 10, 100, 1000, 10_000].map((count) => [
      `${name}${count}`,
      { work: `${work} over ${count.toLocaleString("en")} partitions, per record`, unit: "CPU-µs" },
    ]),
  );
}

function consumedRow(count: number): BenchmarkRow {
  const work = `produced and consumed at the tail of ${count.toLocaleString("en")} partitions by one session, at 1,000/s, per record`;
  return { work, unit: "CPU-µs" };
}

function depthRow(depth: number): BenchmarkRow {
  return { work: `fetch at ${depth} % of a long log`, unit: cpuPerGb };
}
