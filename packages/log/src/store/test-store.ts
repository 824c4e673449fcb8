/** For tests: a log store on a simulated host. */
import assert from "node:assert";
import type { FileSystemError, World } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendResult } from "../partition-log-api.ts";
import {
  buildTestBatch,
  createCollectingLogger,
  type LoggedMessage,
  smallTestLogConfig,
  type TestBatchOptions,
} from "../test-log.ts";
import type { LogDirectory } from "./log-directory.ts";
import { LogStore, type LogStoreOptions } from "./log-store.ts";

export const clusterId = "vQ2leTyNSiq5v2Bf6-Ir4Q";
export const topicId = "kiRzcid2TNO3JShn3dDf-A";

export class TestStore {
  readonly simulation: Simulation;
  readonly lines: LoggedMessage[] = [];
  readonly failed: string[] = [];
  world: World;
  readonly #directories: readonly string[];
  #store: LogStore | undefined;

  constructor(directories: readonly string[], seed = 1) {
    this.simulation = createSimulation({ seed, logger: () => createCollectingLogger(this.lines) });
    this.world = this.simulation.world("disk");
    this.#directories = directories;
  }

  get store(): LogStore {
    assert(this.#store !== undefined);
    return this.#store;
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.settle(promise, { eventsMax: 100_000 });
  }

  async open(options: Partial<LogStoreOptions> = {}): Promise<LogStore> {
    const pool = createBufferPool({ bytesMax: 1 << 24, poison: true });
    const directoryFailed = (directory: LogDirectory, error: FileSystemError): void => {
      this.failed.push(`${directory.path}: ${error.code}`);
    };
    const directories = this.#directories;
    const fixed = { directories, clusterId, nodeId: 1, configFor: () => smallTestLogConfig, pool, directoryFailed };
    this.#store = await this.settle(LogStore.open(this.world, { ...fixed, ...options }));
    return this.#store;
  }

  create(topic: string, partition: number, directoryId?: string): Promise<PartitionLog> {
    const options = { topic, topicId, partition, config: smallTestLogConfig };
    return this.settle(this.store.create({ ...options, ...(directoryId !== undefined && { directoryId }) }));
  }

  append(log: PartitionLog, value: string, producer: Partial<TestBatchOptions> = {}): Promise<AppendResult> {
    const request = {
      records: buildTestBatch({ values: [value], ...producer }),
      owner: undefined,
      leaderEpoch: 0,
      origin: "client",
    } as const;
    return this.settle(new Promise((resolve) => log.append(request, resolve)));
  }

  async text(path: string): Promise<string> {
    return (await this.settle(this.world.files.readWhole(path))).toString();
  }

  list(path: string): Promise<string[]> {
    return this.settle(this.world.files.list(path));
  }
}
