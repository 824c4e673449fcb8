/**
 * Compares Samsa with the minimum that a Node process needs for the same bytes, with the same raw load and the same
 * clock.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createTopics } from "@samsa/interop-tests/admin";
import { type Daemon, startDaemon } from "@samsa/interop-tests/processes";
import { removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { crc32c } from "@samsa/protocol/records";
import type { Measurements } from "./broker-turn.ts";
import { Broker } from "./brokers.ts";
import { cpuSecondsOf } from "./cpu.ts";
import { batchesFrame, FrameSender, fetchFrame } from "./raw-load.ts";

export interface LimitsScale {
  readonly receivedBytes: number;
  readonly requests: number;
}

const large = { records: 127, valueBytes: 1000 };
const small = { records: 1, valueBytes: 100 };
const largeDepth = 8;
const smallDepth = 32;
const fetchBytes = 1_000_000;
const checksumBytes = 128 * 1024;
const checksums = 20_000;

interface Subject {
  readonly address: string;
  cpuSeconds(): number;
}

/** Returns the CPU seconds for `count` frames, with `depth` in flight. */
async function received(subject: Subject, frame: Buffer, count: number, depth: number): Promise<number> {
  const sender = await FrameSender.open(subject.address);
  await sender.sendAll(Math.ceil(count / 10), depth, () => frame);
  const before = subject.cpuSeconds();
  await sender.sendAll(count, depth, () => frame);
  const cpu = subject.cpuSeconds() - before;
  sender.socket.destroy();
  return cpu;
}

/**
 * Returns the CPU seconds per GB of consecutive responses. Everything is requested twice, and the second time counts.
 */
async function sent(subject: Subject, responses: number, requestAt: (index: number) => Buffer): Promise<number> {
  const reader = await FrameSender.open(subject.address);
  await reader.sendAll(responses, 1, requestAt);
  const [before, bytesBefore] = [subject.cpuSeconds(), reader.socket.bytesRead];
  await reader.sendAll(responses, 1, requestAt);
  const cpu = subject.cpuSeconds() - before;
  const bytes = reader.socket.bytesRead - bytesBefore;
  reader.socket.destroy();
  return cpu / (bytes / 1e9);
}

/** Returns GB/s; the first half is warm-up. */
function checksumRate(): number {
  const bytes = Buffer.alloc(checksumBytes, "v");
  let startedMs = 0;
  for (let count = 0; count < checksums * 2; count++) {
    if (count === checksums) startedMs = performance.now();
    crc32c(bytes);
  }
  return (checksums * checksumBytes) / 1e6 / (performance.now() - startedMs);
}

export async function measureLimitsOfSamsa(scale: LimitsScale): Promise<Measurements> {
  const setup = await setUpNode({ formatBy: "samsa" });
  const broker = new Broker("samsa", setup);
  const subject: Subject = { address: setup.bootstrap, cpuSeconds: () => broker.cpuSeconds() };
  const figures: Measurements = new Map([["checksumRate", checksumRate()]]);
  try {
    await broker.ready();
    await createTopics(
      setup.bootstrap,
      ["large", "small", "one"].map((name) => ({ name })),
    );
    const frame = batchesFrame("large", large);
    const count = Math.ceil(scale.receivedBytes / frame.length);
    figures.set("limitReceive", (await received(subject, frame, count, largeDepth)) / ((count * frame.length) / 1e9));
    const perResponse = Math.floor(fetchBytes / frame.length);
    const fetchAt = (index: number) => fetchFrame("large", index * perResponse * large.records);
    figures.set("limitSend", await sent(subject, Math.floor(count / perResponse), fetchAt));
    for (const [name, depth] of [
      ["one", 1],
      ["small", smallDepth],
    ] as const) {
      const cpu = await received(subject, batchesFrame(name, small), scale.requests, depth);
      figures.set(name === "one" ? "limitOneByOne" : "limitPipelined", (cpu * 1e6) / scale.requests);
    }
  } finally {
    await broker.stop();
    removeSetup(setup);
  }
  return figures;
}

export async function measureLimitsOfBareLoop(scale: LimitsScale): Promise<Measurements> {
  const setup = await setUpNode({ formatBy: "samsa" });
  const file = join(setup.directory, "bare");
  const figures: Measurements = new Map();
  try {
    const frame = batchesFrame("large", large);
    const count = Math.ceil(scale.receivedBytes / frame.length);
    await withBareLoop(["receive", frame.length - 4, file], async (subject) => {
      const cpu = await received(subject, frame, count, largeDepth);
      figures.set("limitReceive", cpu / ((count * frame.length) / 1e9));
    });
    await withBareLoop(["send", fetchBytes, file], async (subject) => {
      // The file is read sequentially, so each half is read once.
      const responses = Math.floor((count * frame.length) / fetchBytes / 2);
      figures.set("limitSend", await sent(subject, responses, () => Buffer.alloc(4)));
    });
    const request = batchesFrame("small", small);
    for (const [name, depth] of [
      ["limitOneByOne", 1],
      ["limitPipelined", smallDepth],
    ] as const) {
      writeFileSync(file, "");
      await withBareLoop(["receive", request.length - 4, file], async (subject) => {
        figures.set(name, ((await received(subject, request, scale.requests, depth)) * 1e6) / scale.requests);
      });
    }
  } finally {
    rmSync(file, { force: true });
    removeSetup(setup);
  }
  return figures;
}

async function withBareLoop(
  args: readonly (string | number)[],
  body: (subject: Subject) => Promise<void>,
): Promise<void> {
  const script = join(import.meta.dirname, "bare-loop.ts");
  const daemon: Daemon = startDaemon(process.execPath, [script, ...args.map(String)]);
  try {
    await daemon.printed(/port \d+/);
    const port = /port (\d+)/.exec(daemon.output())?.[1];
    const pid = daemon.process.pid ?? 0;
    await body({ address: `127.0.0.1:${port}`, cpuSeconds: () => cpuSecondsOf(pid) });
  } finally {
    await daemon.end("SIGKILL");
  }
}
