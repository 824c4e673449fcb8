/**
 * Measures a warm query on a backlog. The backlog is written in one transaction, so the query sees all of it at once,
 * and the broker's work for writing it is over before the measurement starts.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { cpuSecondsOf } from "../cpu.ts";
import { type Engine, type Run, stepMsMax } from "./engine.ts";
import { peakMbDuring } from "./peak-memory.ts";
import { sendAll, type Testbed } from "./testbed.ts";

/** Times are CPU microseconds for an event. */
export interface Figures {
  readonly eventsPerSecond: number;
  /** Without `compilerUs`. */
  readonly engineUs: number;
  readonly brokerUs: number;
  readonly compilerUs: number;
  readonly peakMb: number;
  readonly topicMb: number;
  readonly checkpointMb: number;
}

const quiet = { intervalMs: 100, cpuSecondsMax: 0.025, intervalsMax: 20 };

export async function measure(testbed: Testbed, engine: Engine, run: Run): Promise<Figures> {
  const readSeconds = () => ({
    wall: performance.now() / 1000,
    engine: cpuSecondsOf(engine.daemon.process.pid ?? 0),
    broker: testbed.broker.cpuSeconds(),
    compiler: engine.compilerSeconds?.() ?? 0,
  });
  const readBytes = async () => ({
    topics: await testbed.producedBytes(),
    checkpoints: (await engine.checkpointBytes?.()) ?? 0,
  });
  await using producer = testbed.kafka.producer({ transactionalId: "input", transactionTimeoutMs: stepMsMax });
  const before = await producer.transaction(async (transaction) => {
    await sendAll(transaction, run, run.input.measured);
    const bytes = await readBytes();
    await waitUntilQuiet([testbed.broker.pid, engine.daemon.process.pid ?? 0]);
    return { ...bytes, ...readSeconds() };
  });
  const peakMb = await peakMbDuring(engine.daemon, engine.finish(run));
  const after = { ...readSeconds(), ...(await readBytes()) };
  const usOf = (part: "engine" | "broker" | "compiler"): number =>
    (1e6 * (after[part] - before[part])) / run.input.events;
  return {
    eventsPerSecond: run.input.events / (after.wall - before.wall),
    engineUs: usOf("engine") - usOf("compiler"),
    brokerUs: usOf("broker"),
    compilerUs: usOf("compiler"),
    peakMb,
    topicMb: [...after.topics].reduce((sum, [topic, bytes]) => sum + bytes - (before.topics.get(topic) ?? 0), 0) / 1e6,
    checkpointMb: (after.checkpoints - before.checkpoints) / 1e6,
  };
}

/** Lets the compilers finish what the warm-up has queued, and the broker write the input to its disk. */
async function waitUntilQuiet(pids: readonly number[]): Promise<void> {
  const cpuSeconds = (): number => pids.reduce((sum, pid) => sum + cpuSecondsOf(pid), 0);
  for (let intervals = 0; intervals < quiet.intervalsMax; intervals++) {
    const before = cpuSeconds();
    await sleep(quiet.intervalMs);
    if (cpuSeconds() - before < quiet.cpuSecondsMax) return;
  }
}
