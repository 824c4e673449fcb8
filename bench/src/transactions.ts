/** `npm run bench -- transactions`: transactions of one record on one node and on three, beside Apache Kafka. */
import { globSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { install } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { compareWithKafka } from "./beside-kafka.ts";
import { type Measurements, measureOnOneBroker, sumOf } from "./broker-turn.ts";
import { type Broker, type BrokerOptions, root } from "./brokers.ts";
import { NodeCluster, nodeIds } from "./node-cluster.ts";
import { median } from "./report.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";
import { warmUp } from "./warm-up.ts";

/** The flags of `clients/transactions.go`. */
interface Load {
  readonly producers: number;
  readonly offsets: boolean;
  readonly version: 1 | 2;
}

const loads = {
  "1 producer": { producers: 1, offsets: false, version: 2 },
  "1 producer, with an offset": { producers: 1, offsets: true, version: 2 },
  "1 producer of Kafka 3": { producers: 1, offsets: false, version: 1 },
  "16 producers": { producers: 16, offsets: false, version: 2 },
  "16 producers, with an offset": { producers: 16, offsets: true, version: 2 },
} as const satisfies Record<string, Load>;

const figures = {
  rate: { unit: "transactions/s", higherIsBetter: true, ratio: { needed: 1.5, aim: 2 } },
  cpu: { unit: "ms of CPU", ratio: { needed: 0.5, aim: 0.4 } },
  syncs: { unit: "syncs" },
  bytes: { unit: "bytes in logs" },
} as const satisfies Record<string, Omit<BenchmarkRow, "work">>;
type Figures = Readonly<Record<keyof typeof figures, number>>;

interface Size {
  /** Of one run of the client. */
  readonly ms: number;
  readonly runs: number;
  readonly warmsUp: boolean;
}

const full: Size = { ms: 2000, runs: 3, warmsUp: true };
const short: Size = { ms: 1000, runs: 1, warmsUp: false };

interface Nodes {
  readonly title: "one node" | "three nodes";
  readonly kind: BrokerKind;
  readonly brokers: readonly Broker[];
}

const topics = nodeIds.map((id) => `output-${id}`);
const clientMsMax = 300_000;
const clientProgram = (): string => join(tmpdir(), "transactions");
const syncsFile = (): string => join(tmpdir(), "syncs");

/** The defaults of both brokers, which `setUpNode` lowers for one node. */
const replicatedProperties = {
  "offsets.topic.replication.factor": "3",
  "transaction.state.log.replication.factor": "3",
  "transaction.state.log.min.isr": "2",
};

export async function runTransactionsBench(isShort: boolean): Promise<void> {
  const [name, size] = isShort ? ["short", short] : ["full", full];
  install(["kafka"]);
  const args = ["build", "-o", clientProgram(), join(root, "bench/clients/transactions.go")];
  await run("go", args, { cwd: join(root, "tests/interop/clients/go"), timeoutMs: clientMsMax });
  const table = await compareWithKafka({ name, rounds: 1, rows: allRows() }, (kind) => measure(kind, size));
  if (!isShort) writeResults("transactions", "Transactions of one record", table);
}

/** One node has no limits, because only Samsa syncs there. */
function allRows(): Record<string, BenchmarkRow> {
  const rows: Record<string, BenchmarkRow> = {};
  for (const title of ["one node", "three nodes"] as const)
    for (const load of Object.keys(loads))
      for (const [figure, { ratio, ...row }] of Object.entries<Omit<BenchmarkRow, "work">>(figures)) {
        const work = `${title}, ${load}`;
        rows[`${work}: ${figure}`] = { work, ...row, ...(title === "three nodes" && ratio && { ratio }) };
      }
  return rows;
}

async function measure(kind: BrokerKind, size: Size): Promise<Measurements> {
  writeFileSync(syncsFile(), "");
  const options: BrokerOptions = { syncsFile: syncsFile() };
  const onOneNode = async (broker: Broker): Promise<Measurements> => {
    const created = [...topics, "input"].map((name) => ({ name }));
    await createTopics(broker.setup.bootstrap, created);
    return measureLoads({ title: "one node", kind, brokers: [broker] }, size);
  };
  const ofOneNode = await measureOnOneBroker(kind, onOneNode, options);
  await using cluster = await NodeCluster.start(kind, replicatedProperties, options);
  for (const id of nodeIds) await cluster.createTopic(`output-${id}`, id);
  await cluster.createTopic("input", 1);
  const ofThreeNodes = await measureLoads({ title: "three nodes", kind, brokers: cluster.brokers }, size);
  return new Map([...ofOneNode, ...ofThreeNodes]);
}

async function measureLoads(nodes: Nodes, { ms, runs, warmsUp }: Size): Promise<Measurements> {
  const step = async (): Promise<number> => {
    await transact(nodes, { producers: 16, offsets: false, version: 1 }, ms);
    return (await transact(nodes, loads["16 producers, with an offset"], 2 * ms)).cpu;
  };
  // The first step also creates the internal topics.
  await (warmsUp ? warmUp(`${nodes.kind}, ${nodes.title}`, step) : step());
  const measured: Measurements = new Map();
  for (const [name, load] of Object.entries(loads)) {
    const all: Figures[] = [];
    while (all.length < runs) all.push(await transact(nodes, load, ms));
    for (const figure of Object.keys(figures) as (keyof Figures)[])
      measured.set(`${nodes.title}, ${name}: ${figure}`, median(all.map((each) => each[figure])));
  }
  return measured;
}

/** The costs are those of all brokers, for one transaction. */
async function transact({ kind, brokers }: Nodes, load: Load, ms: number): Promise<Figures> {
  const bootstrap = brokers.map(({ setup }) => setup.bootstrap);
  const flags = Object.entries({ ...load, bootstrap, topics, ms }).map(([name, value]) => `-${name}=${value}`);
  const before = readCounters(brokers);
  const { stdout } = await run(clientProgram(), flags, { timeoutMs: clientMsMax });
  const after = readCounters(brokers);
  const { transactions, rate } = JSON.parse(stdout.toString()) as { transactions: number; rate: number };
  const costOf = (name: keyof typeof after): number => (after[name] - before[name]) / transactions;
  return { rate, cpu: costOf("cpu"), syncs: kind === "samsa" ? costOf("syncs") : Number.NaN, bytes: costOf("bytes") };
}

function readCounters(brokers: readonly Broker[]): Omit<Figures, "rate"> {
  const segments = brokers.flatMap(({ setup }) => globSync(join(setup.logDirectory, "*", "*.log")));
  return {
    cpu: 1000 * sumOf(brokers, (broker) => broker.cpuSeconds()),
    syncs: statSync(syncsFile()).size,
    bytes: sumOf(segments, (path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0),
  };
}
