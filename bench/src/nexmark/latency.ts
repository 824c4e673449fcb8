/** The time from a change to its committed appearance in a view with a join and an aggregate, at a tenth of the full rate. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { json, type Kafka } from "@samsa/client";
import { type Run, topicOf } from "./engine.ts";
import type { InputRecord, Inputs } from "./input.ts";
import { measure } from "./measure.ts";
import { sendAll, type Testbed } from "./testbed.ts";

const select = "SELECT seller, count(*) AS bids FROM bid b JOIN auction a ON b.auction = a.id GROUP BY seller";
const secondsMax = 20;
const tickMs = 5;
/** The time for the reader to connect and to read the results of the warm-up. */
const leadMs = 1000;
const latencyMsMax = 60_000;

export interface Latency {
  readonly eventsPerSecond: number;
  readonly changes: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export async function measureLatency(testbed: Testbed, inputs: Inputs, round: number): Promise<Latency> {
  const input = inputs.of(select);
  const backlog: Run = { id: `backlog${round}`, engine: "samsa", query: "latency", select, input };
  const full = await testbed.withWarmQuery(backlog, (engine) => measure(testbed, engine, backlog));
  const eventsPerSecond = full.eventsPerSecond / 10;
  const recordsPerMs = (eventsPerSecond * input.measured.length) / input.events / 1000;
  const measured = input.measured.slice(0, recordsPerMs * 1000 * secondsMax);
  const live: Run = { ...backlog, id: `live${round}`, input: { ...input, measured } };
  const changes = changesOf([...input.warmUp, ...measured], input.warmUp.length);
  const [latencies] = await testbed.withWarmQuery(live, () => {
    const startMs = performance.now() + leadMs;
    return Promise.all([
      readLatencies(testbed.kafka, live, changes, (index) => startMs + index / recordsPerMs),
      sendSteadily(testbed.kafka, live, () => Math.max(0, Math.floor((performance.now() - startMs) * recordsPerMs))),
    ]);
  });
  latencies.sort((a, b) => a - b);
  const percentile = (share: number): number => latencies[Math.ceil(share * latencies.length) - 1] ?? Number.NaN;
  return { eventsPerSecond, changes: latencies.length, p50Ms: percentile(0.5), p99Ms: percentile(0.99) };
}

/** By seller: for each step of its count, the index of the record that causes it. Those of the warm-up are negative. */
type Changes = ReadonlyMap<number, readonly number[]>;

function changesOf(records: readonly InputRecord[], warmUpCount: number): Changes {
  const auctions = new Map<string, { readonly index: number; readonly steps: number[] }>();
  const changes = new Map<number, number[]>();
  for (const [index, { source, record }] of records.entries()) {
    if (source !== "auction") continue;
    const { seller } = JSON.parse(record.value.toString());
    const steps = changes.get(seller) ?? [];
    changes.set(seller, steps);
    auctions.set(record.key, { index, steps });
  }
  for (const [index, { source, record }] of records.entries()) {
    const auction = auctions.get(record.key);
    // A bid can come before its auction.
    if (source === "bid") auction?.steps.push(Math.max(index, auction.index) - warmUpCount);
  }
  for (const steps of changes.values()) steps.sort((a, b) => a - b);
  return changes;
}

async function sendSteadily(kafka: Kafka, run: Run, dueCount: () => number): Promise<void> {
  await using producer = kafka.producer();
  for (let sent = 0; sent < run.input.measured.length;) {
    const due = run.input.measured.slice(sent, dueCount());
    await Promise.all([sendAll(producer, run, due), sleep(tickMs)]);
    sent += due.length;
  }
}

async function readLatencies(
  kafka: Kafka,
  run: Run,
  changes: Changes,
  dueMsOf: (index: number) => number,
): Promise<number[]> {
  const expected = [...changes.values()].flat().filter((index) => index >= 0).length;
  const latencies: number[] = [];
  const counts = new Map<number, number>();
  await using consumer = kafka.consumer({
    topics: topicOf(run, "result"),
    from: "earliest",
    isolation: "read_committed",
    value: json<{ seller: number; bids: number }>(),
  });
  using _timeout = setTimeout(() => void consumer.close(), 1000 * secondsMax + latencyMsMax);
  for await (const { value } of consumer) {
    const steps = changes.get(value.seller) ?? [];
    assert(
      value.bids <= steps.length,
      `seller ${value.seller} has ${steps.length} bids, but the view has ${value.bids}`,
    );
    for (const index of steps.slice(counts.get(value.seller), value.bids))
      if (index >= 0) latencies.push(performance.now() - dueMsOf(index));
    counts.set(value.seller, value.bids);
    if (latencies.length === expected) return latencies;
  }
  throw new Error(`only ${latencies.length} of ${expected} changes reached the view`);
}
