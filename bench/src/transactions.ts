/** `npm run bench -- transactions`: transactions of one record on one node and on three, beside Apache Kafka. */
import { globSync, statSync, writeFileSync } from "node:fs";
import { constants, getPriority, setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { install } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { compareWithKafka } from "./beside-kafka.ts";
import { type Measurements, measureOnOneBroker, sumOf } from "./broker-turn.ts";
import { type Broker, type BrokerOptions, root, withoutSyncs } from "./brokers.ts";
import { jvmCompilerSecondsOf, jvmCompilerThreadsOf, keepCompilerThreads } from "./cpu.ts";
import { NodeCluster, nodeIds } from "./node-cluster.ts";
import { median } from "./report.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";
import { isWarm } from "./warm-up.ts";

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

interface Run extends Figures {
  readonly transactions: number;
  /** The CPU of the JVM's compilers, which `cpu` leaves out. */
  readonly compilerCpu: number;
}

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

/** Only many producers keep Apache Kafka busy, because each pauses between its transactions. */
const warmUpLoads: readonly Load[] = [
  { producers: 48, offsets: false, version: 1 },
  { producers: 48, offsets: false, version: 2 },
  { producers: 48, offsets: true, version: 2 },
];
const warmUpRunMs = 3000;
/**
 * The JVM optimizes a method after 1,000 to 3,000 calls, instead of 5,000 to 15,000. Three nodes on two cores would
 * need many minutes for that many transactions of each kind.
 */
const compileSooner = "-XX:CompileThresholdScaling=0.2";
/** For each node. The JVM's CPU has plateaus before its methods are optimized. */
const warmUpTransactionsMin = 6000;
/** Of a node's CPU. Busier compilers still have much to optimize, and take the cores from the load. */
const compilerShareMax = 0.1;
const warmUpMsMax = { "one node": 120_000, "three nodes": 240_000 } as const;

/** How each warm-up ended. The results have them too, because the figures of a cold broker are too low. */
const notes: string[] = [];

const topics = nodeIds.map((id) => `output-${id}`);
const buildMsMax = 300_000;
/** The first run also waits for the internal topics. */
const clientMsMax = 120_000;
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
  await run("go", args, { cwd: join(root, "tests/interop/clients/go"), timeoutMs: buildMsMax });
  const table = await compareWithKafka({ name, rounds: 1, rows: allRows() }, (kind) => measure(kind, size));
  if (!isShort) writeResults("transactions", "Transactions of one record", [table, ...notes].join("\n"));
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
  const options: BrokerOptions = { syncsFile: syncsFile(), jvmOptions: [keepCompilerThreads, compileSooner] };
  const onOneNode = async (broker: Broker): Promise<Measurements> => {
    const created = [...topics, "input"].map((name) => ({ name }));
    await createTopics(broker.setup.bootstrap, created);
    return measureLoads({ title: "one node", kind, brokers: [broker] }, size);
  };
  const ofOneNode = await measureOnOneBroker(kind, onOneNode, { ...options, settings: withoutSyncs });
  await using cluster = await NodeCluster.start(kind, replicatedProperties, options);
  for (const id of nodeIds) await cluster.createTopic(`output-${id}`, id);
  await cluster.createTopic("input", 1);
  const ofThreeNodes = await measureLoads({ title: "three nodes", kind, brokers: cluster.brokers }, size);
  return new Map([...ofOneNode, ...ofThreeNodes]);
}

async function measureLoads(nodes: Nodes, { ms, runs, warmsUp }: Size): Promise<Measurements> {
  console.error(`${nameOf(nodes)}: creating the internal topics`);
  await transact(nodes, loads["16 producers, with an offset"], ms);
  if (warmsUp) {
    prioritizeCompilers(nodes, constants.priority.PRIORITY_HIGH);
    notes.push(`- ${await warmUp(nodes)}`);
    console.error(notes.at(-1));
    prioritizeCompilers(nodes, getPriority());
  }
  const measured: Measurements = new Map();
  for (const [name, load] of Object.entries(loads)) {
    const all: Run[] = [];
    while (all.length < runs) all.push(await transact(nodes, load, ms));
    console.error(`${nameOf(nodes)}, ${name}: ${all.map(describeRun).join("; ")}`);
    for (const figure of Object.keys(figures) as (keyof Figures)[])
      measured.set(`${nodes.title}, ${name}: ${figure}`, median(all.map((each) => each[figure])));
  }
  return measured;
}

/** Among the busy threads of the brokers, a compiler waits for a core most of the time. Only root may change that. */
function prioritizeCompilers({ brokers }: Nodes, priority: number): void {
  if (process.getuid?.() !== 0) return;
  for (const { pid } of brokers) for (const thread of jvmCompilerThreadsOf(pid)) setPriority(thread, priority);
}

/** Ends when the nodes are warm or its time is over. Returns a sentence that says which. */
async function warmUp(nodes: Nodes): Promise<string> {
  const startMs = performance.now();
  const transactionsMin = warmUpTransactionsMin * nodes.brokers.length;
  const costs: number[] = [];
  let transactions = 0;
  while (performance.now() - startMs < warmUpMsMax[nodes.title]) {
    const step: Run[] = [];
    for (const load of warmUpLoads) step.push(await transact(nodes, load, warmUpRunMs));
    const [cpu, compilerCpu] = [sumOf(step, (each) => each.cpu), sumOf(step, (each) => each.compilerCpu)];
    costs.push(cpu);
    transactions += sumOf(step, (each) => each.transactions);
    const progress = `${transactions} of at least ${transactionsMin} transactions`;
    console.error(`warm-up: ${nameOf(nodes)}: ${progress}: ${step.map(describeRun).join("; ")}`);
    const isCompiled = compilerCpu <= compilerShareMax * (cpu + compilerCpu);
    if (transactions >= transactionsMin && isCompiled && isWarm(costs))
      return `${nameOf(nodes)} was warm after ${transactions} transactions in ${((performance.now() - startMs) / 1000).toFixed(0)} s.`;
  }
  return `Warning: ${nameOf(nodes)} is not warm after ${warmUpMsMax[nodes.title] / 1000} s.`;
}

const nameOf = ({ kind, title }: Nodes): string => `${kind}, ${title}`;

function describeRun({ rate, cpu, compilerCpu }: Run): string {
  return `${rate.toFixed(0)}/s, ${cpu.toFixed(2)} ms${compilerCpu > 0 ? ` + ${compilerCpu.toFixed(2)} to compile` : ""}`;
}

/** The costs are those of all brokers, for one transaction. */
async function transact({ kind, brokers }: Nodes, load: Load, ms: number): Promise<Run> {
  const bootstrap = brokers.map(({ setup }) => setup.bootstrap);
  const flags = Object.entries({ ...load, bootstrap, topics, ms }).map(([name, value]) => `-${name}=${value}`);
  const before = readCounters(brokers);
  const { stdout } = await run(clientProgram(), flags, { timeoutMs: clientMsMax });
  const after = readCounters(brokers);
  const { transactions, rate } = JSON.parse(stdout.toString()) as { transactions: number; rate: number };
  const costOf = (name: keyof typeof after): number => (after[name] - before[name]) / transactions;
  return {
    transactions,
    rate,
    cpu: costOf("cpu") - costOf("compilerCpu"),
    compilerCpu: costOf("compilerCpu"),
    syncs: kind === "samsa" ? costOf("syncs") : Number.NaN,
    bytes: costOf("bytes"),
  };
}

function readCounters(brokers: readonly Broker[]): Omit<Run, "rate" | "transactions"> {
  const segments = brokers.flatMap(({ setup }) => globSync(join(setup.logDirectory, "*", "*.log")));
  return {
    cpu: 1000 * sumOf(brokers, (broker) => broker.cpuSeconds()),
    compilerCpu: 1000 * sumOf(brokers, ({ pid }) => jvmCompilerSecondsOf(pid)),
    syncs: statSync(syncsFile()).size,
    bytes: sumOf(segments, (path) => statSync(path, { throwIfNoEntry: false })?.size ?? 0),
  };
}
