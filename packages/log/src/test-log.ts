/**
 * Shared by this package's tests: a partition log on a simulated host, batches, and promises for appends and reads.
 */
import assert from "node:assert";
import type { BufferPool, Clock, Logger, World } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import {
  type BatchToWrite,
  buildControlBatch,
  buildRecordBatch,
  readRecords,
  recordBatch,
} from "@samsa/protocol/records";
import { defaultLogConfig, type LogConfig } from "./log-config.ts";
import { openPartitionLog, type PartitionLogOptions } from "./open-partition-log.ts";
import type { PartitionLog } from "./partition-log.ts";
import type {
  AppendOrigin,
  AppendResult,
  OffsetForTimestampResult,
  ReadRequest,
  ReadResult,
} from "./partition-log-api.ts";

const eventsMax = 200_000;

/** Small enough that a few batches cause rolling, indexing and reads from disk. */
export const smallTestLogConfig: LogConfig = {
  ...defaultLogConfig,
  segmentBytes: 4096,
  indexIntervalBytes: 256,
  fileDeleteDelayMs: 1000,
};

export interface LoggedMessage {
  readonly level: string;
  readonly message: string;
  readonly fields: Record<string, unknown>;
}

export function createCollectingLogger(lines: LoggedMessage[]): Logger {
  const at =
    (level: string) =>
    (message: string, fields: Record<string, unknown> = {}) => {
      lines.push({ level, message, fields });
    };
  const logger = { debug: at("debug"), info: at("info"), warn: at("warn"), error: at("error"), child: () => logger };
  return logger;
}

export interface TestBatchOptions extends Omit<BatchToWrite, "records"> {
  readonly values: readonly string[];
  readonly timestamp?: number;
  readonly keys?: readonly (string | null)[];
}

export function buildTestBatch({ values, timestamp = 1000, keys, ...rest }: TestBatchOptions): Buffer {
  const records = values.map((value, index) => {
    const key = keys?.[index];
    return {
      timestamp: timestamp + index,
      key: key === undefined || key === null ? null : Buffer.from(key),
      value: Buffer.from(value),
    };
  });
  return buildRecordBatch({ ...rest, records });
}

/** Returns the marker that ends a transaction of this producer in epoch 0. */
export function buildTestMarker(type: "ABORT" | "COMMIT", producerId: number, timestamp: number): Buffer {
  const records = [{ type, message: { coordinatorEpoch: 0 } }];
  return buildControlBatch({ records, producerId, producerEpoch: 0, isTransactional: true, timestamp });
}

export interface TestLogOptions extends Partial<PartitionLogOptions> {
  readonly seed?: number;
  /** Every synchronous operation seems slow, so that appends and reads use the thread pool. */
  readonly isSlow?: boolean;
}

/** The clock advances with each call, so every timed operation seems slow. */
function slowWorld(world: World): World {
  let looks = 0;
  const { clock } = world;
  const slowClock: World["clock"] = {
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs() + ++looks * 10,
    setTimer: (delayMs, callback, options) => clock.setTimer(delayMs, callback, options),
    defer: (callback) => clock.defer(callback),
  };
  return { ...world, clock: slowClock };
}

/** The clock stands still, and deferred callbacks wait for `runTurns`. */
export function createFrozenClock(): { clock: Clock; runTurns: () => Promise<void> } {
  const deferred: (() => void)[] = [];
  const clock = {
    defer: (callback: () => void) => deferred.push(callback),
    nowMs: () => 0,
    monotonicMs: () => 0,
    setTimer: () => ({ cancel() {} }),
  };
  const runTurns = async (): Promise<void> => {
    for (; deferred.length > 0; await undefined) deferred.shift()?.();
  };
  return { clock, runTurns };
}

function newPool(): BufferPool {
  return createBufferPool({ bytesMax: 64 * 1024 * 1024, poison: true });
}

interface AppendOptions {
  readonly origin?: AppendOrigin;
  readonly leaderEpoch?: number;
  readonly transactionVersion?: number;
  readonly endsTransactionBelow?: number;
}

/** A log on host "disk" of a simulation; `restart` reopens it. */
export class TestLog {
  readonly simulation: Simulation;
  pool: BufferPool = newPool();
  readonly lines: LoggedMessage[] = [];
  readonly #options: Partial<PartitionLogOptions>;
  readonly #isSlow: boolean;
  world: World;
  #log: PartitionLog | undefined;

  private constructor(options: TestLogOptions) {
    const { seed = 1, isSlow = false, ...rest } = options;
    this.simulation = createSimulation({ seed, logger: () => createCollectingLogger(this.lines) });
    this.#isSlow = isSlow;
    this.world = this.#paced(this.simulation.world("disk"));
    this.#options = rest;
  }

  #paced(world: World): World {
    return this.#isSlow ? slowWorld(world) : world;
  }

  static async open(options: TestLogOptions = {}): Promise<TestLog> {
    const test = new TestLog(options);
    await test.settle(test.world.files.makeDirectory("/data"));
    await test.settle(test.world.files.syncDirectory("/"));
    await test.reopen();
    return test;
  }

  get log(): PartitionLog {
    assert(this.#log !== undefined, "the log must be open");
    return this.#log;
  }

  settle<T>(promise: Promise<T> | T): Promise<T> {
    return this.simulation.settle(Promise.resolve(promise), { eventsMax });
  }

  async reopen(options: Partial<PartitionLogOptions> = {}): Promise<void> {
    const { pool, world } = this;
    const fixed = { directory: "/data/t-0", topic: "t", partition: 0, config: smallTestLogConfig, pool };
    this.#log = await this.settle(openPartitionLog(world, { ...fixed, ...this.#options, ...options }));
  }

  /** Shuts the log down cleanly and reopens it. */
  async restart(options: Partial<PartitionLogOptions> = {}): Promise<void> {
    await this.settle(this.log.close());
    assert.strictEqual(this.pool.outstanding, 0, "all buffers must return to the pool after a shutdown");
    await this.reopen(options);
  }

  /** Kills the process and reopens the log; everything written survives. */
  async kill(options: Partial<PartitionLogOptions> = {}): Promise<void> {
    this.killOnly();
    await this.reopen(options);
  }

  /** Like `kill`, but does not reopen the log, so that a test can change the files first. */
  killOnly(): void {
    this.simulation.kill("disk");
    this.#newProcess();
  }

  #newProcess(): void {
    this.world = this.#paced(this.simulation.restart("disk"));
    this.pool = newPool();
  }

  /** A power failure: unsynced data may be lost. */
  async crash(options: Partial<PartitionLogOptions> = {}): Promise<void> {
    this.simulation.crash("disk");
    this.#newProcess();
    await this.reopen(options);
  }

  /** Appends the batch in a pooled buffer, as a request does. */
  start(records: Buffer, options: AppendOptions & { frameBytes?: number } = {}): Promise<AppendResult> {
    const frame = this.pool.take(Math.max(options.frameBytes ?? 0, records.length));
    records.copy(frame.bytes);
    const { origin = "client", leaderEpoch = Math.max(0, this.log.latestEpoch), ...rest } = options;
    const view = frame.bytes.subarray(0, records.length);
    const result = new Promise<AppendResult>((resolve) => {
      this.log.append({ records: view, owner: frame, leaderEpoch, origin, ...rest }, resolve);
    });
    frame.release();
    return result;
  }

  append(records: Buffer, options: AppendOptions = {}): Promise<AppendResult> {
    return this.settle(this.start(records, options));
  }

  appendAtOffsets(records: Buffer): Promise<AppendResult> {
    return this.settle(new Promise((resolve) => this.log.appendAtOffsets({ records, owner: undefined }, resolve)));
  }

  read(request: Partial<ReadRequest> & { offset: number }): Promise<ReadResult> {
    const whole = { bytesMax: 1024 * 1024, minOneBatch: true, upTo: Number.MAX_SAFE_INTEGER, ...request };
    return this.settle(new Promise((resolve) => this.log.read(whole, resolve)));
  }

  /** Returns the values of all records from `offset` on as "offset:value". */
  async values(offset = this.log.logStartOffset): Promise<string[]> {
    const values: string[] = [];
    for (let next = offset; next < this.log.logEndOffset;) {
      const result = await this.read({ offset: next });
      assert.strictEqual(result.error, 0);
      if (result.sizeInBytes === 0) break;
      for (const part of result.parts) {
        for (let at = 0; at < part.length; at += recordBatch.sizeInBytes(part, at)) {
          for (const record of readRecords(part, at, { decompressedBytesMax: 1024 * 1024 })) {
            if (record.offset >= next) values.push(`${record.offset}:${record.value?.toString() ?? "null"}`);
          }
          next = Math.max(next, recordBatch.lastOffset(part, at) + 1);
        }
      }
      result.release();
    }
    return values;
  }

  offsetFor(timestamp: Parameters<PartitionLog["offsetForTimestamp"]>[0]): Promise<OffsetForTimestampResult> {
    return this.settle(new Promise((resolve) => this.log.offsetForTimestamp(timestamp, resolve)));
  }

  flush(): Promise<unknown> {
    return this.settle(new Promise((resolve) => this.log.flush(resolve)));
  }

  files(): Promise<string[]> {
    return this.settle(this.world.files.list("/data/t-0"));
  }
}
