/**
 * The check of directories on disk: it accepts what a broker left, finds the position of every later change, and writes
 * nothing. The end of a log that is being written, or that a killed broker left, is reported as a note.
 */
import assert from "node:assert";
import { test } from "node:test";
import type { World } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import { buildControlBatch, recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendOrigin, AppendResult } from "../partition-log-api.ts";
import { LogStore } from "../store/log-store.ts";
import { buildTestBatch, createCollectingLogger, smallTestLogConfig } from "../test-log.ts";
import type { LogVerificationFinding } from "./verification.ts";
import { type PathVerificationResult, verifyLogFilesAtPath } from "./verify-directory.ts";

const topicId = "kiRzcid2TNO3JShn3dDf-A";
const eventsMax = 200_000;
const config = { ...smallTestLogConfig, segmentBytes: 1024 };

class Directory {
  readonly simulation: Simulation;
  world: World;
  store: LogStore | undefined;

  constructor() {
    this.simulation = createSimulation({ seed: 1, logger: () => createCollectingLogger([]) });
    this.world = this.simulation.world("disk");
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.settle(promise, { eventsMax });
  }

  append(log: PartitionLog, records: Buffer, origin: AppendOrigin = "client"): Promise<AppendResult> {
    return this.settle(
      new Promise((resolve) => log.append({ records, owner: undefined, leaderEpoch: 0, origin }, resolve)),
    );
  }

  async open(): Promise<PartitionLog> {
    const options = { directories: ["/data"], clusterId: "vQ2leTyNSiq5v2Bf6-Ir4Q", nodeId: 1, configFor: () => config };
    this.store = await this.settle(
      LogStore.open(this.world, { ...options, pool: createBufferPool({ bytesMax: 1 << 24 }) }),
    );
    return this.settle(this.store.create({ topic: "a", topicId, partition: 0, config }));
  }

  /**
   * Creates plain, compressed, idempotent and transactional batches in several segments, with one aborted transaction.
   */
  static async filled(): Promise<Directory> {
    const directory = new Directory();
    const log = await directory.open();
    const value = "v".repeat(100);
    for (let index = 0; index < 20; index++) {
      const producer = { producerId: 5 + (index % 2), producerEpoch: 0, baseSequence: (index >> 1) * 2 };
      const isTransactional = index % 2 === 0;
      const compression = index % 5 === 0 ? 2 : 0;
      const batch = { values: [value, value], ...producer, isTransactional, compression, timestamp: 1000 + index };
      const { error } = await directory.append(log, buildTestBatch({ ...batch, compression: compression as 0 | 2 }));
      assert.strictEqual(error, 0);
    }
    const marker = { type: "ABORT" as const, message: { version: 0, coordinatorEpoch: 0 } };
    const end = { timestamp: 5000, producerId: 5, producerEpoch: 0, isTransactional: true };
    await directory.append(log, buildControlBatch({ records: [marker], ...end }), "coordinator");
    return directory;
  }

  static async stopped(): Promise<Directory> {
    const directory = await Directory.filled();
    await directory.settle(directory.store?.close() ?? Promise.resolve());
    return directory;
  }

  kill(): void {
    this.simulation.kill("disk");
    this.world = this.simulation.restart("disk");
  }

  async verify(path = "/data"): Promise<PathVerificationResult> {
    const pool = createBufferPool({ bytesMax: 1 << 24 });
    const result = await this.settle(verifyLogFilesAtPath({ world: this.world, pool }, path));
    assert.strictEqual(pool.outstanding, 0);
    assert(result !== undefined);
    return result;
  }

  async problems(path?: string): Promise<readonly LogVerificationFinding[]> {
    return (await this.verify(path)).found.problems;
  }

  async files(suffix: string): Promise<string[]> {
    const names = await this.settle(this.world.files.list("/data/a-0"));
    return names.filter((name) => name.endsWith(suffix)).map((name) => `/data/a-0/${name}`);
  }

  read(path: string): Promise<Buffer> {
    return this.settle(this.world.files.readWhole(path));
  }

  write(path: string, content: Buffer): Promise<void> {
    return this.settle(this.world.files.replace(path, content));
  }

  async everything(): Promise<string> {
    const top = (await this.settle(this.world.files.list("/data"))).filter((name) => name !== "a-0");
    const paths = [...top.map((name) => `/data/${name}`), ...(await this.files(""))];
    const contents: string[] = [];
    for (const path of paths) contents.push(`${path} ${(await this.read(path)).toString("hex")}`);
    return contents.join("\n");
  }
}

/** Returns the position of each batch in the log. */
function positionsIn(log: Buffer): number[] {
  const positions: number[] = [];
  for (let at = 0; at < log.length; at += recordBatch.sizeInBytes(log, at)) positions.push(at);
  return positions;
}

test("log verification accepts a cleanly closed log directory, counts its contents and changes nothing", async () => {
  const directory = await Directory.stopped();
  const before = await directory.everything();
  const { found, isStopped } = await directory.verify();
  assert.deepStrictEqual(found.problems, []);
  assert.deepStrictEqual(found.notes, []);
  assert(isStopped);
  assert.strictEqual(found.partitions, 1);
  assert.strictEqual(found.batches, 21);
  assert.strictEqual(found.records, 41);
  assert(found.segments > 3 && found.indexEntries > 10 && found.smallFiles > 5);
  const logs = await directory.files(".log");
  let bytes = 0;
  for (const path of logs) bytes += (await directory.read(path)).length;
  assert.strictEqual(found.bytes, bytes);
  assert.strictEqual(await directory.everything(), before);
  assert.deepStrictEqual(await directory.problems("/data/a-0"), []);
  assert.deepStrictEqual(await directory.problems(logs[1]), []);
});

test("log verification reports each flipped bit that a CRC covers, with the position of its batch", async () => {
  const directory = await Directory.stopped();
  const paths = await directory.files(".log");
  await fc.assert(
    fc.property(fc.nat(), fc.nat(), fc.nat(), fc.integer({ min: 0, max: 7 }), async (file, batch, byte, bit) => {
      const path = paths[file % (paths.length - 1)] ?? "";
      const content = await directory.read(path);
      const positions = positionsIn(content);
      const position = positions[batch % positions.length] ?? 0;
      const size = recordBatch.sizeInBytes(content, position);
      // A position after the start of the CRC.
      const at = position + 17 + (byte % (size - 17));
      const damaged = Buffer.from(content);
      damaged.writeUInt8(damaged.readUInt8(at) ^ (1 << bit), at);
      await directory.write(path, damaged);
      const problems = await directory.problems();
      await directory.write(path, content);
      const expected = {
        file: path,
        position,
        offset: recordBatch.baseOffset(content, position),
        what: "CRC does not match",
      };
      assert.deepStrictEqual(problems[0], expected);
    }),
    { numRuns: 60 },
  );
  assert.deepStrictEqual(await directory.problems(), []);
});

test("log verification names the file of each flipped bit in an index, a producer snapshot or an epoch checkpoint", async () => {
  const directory = await Directory.stopped();
  const paths = (await directory.files("")).filter((path) => /index$|\.snapshot$|epoch-checkpoint$/.test(path));
  const contents = new Map<string, Buffer>();
  for (const path of paths) contents.set(path, await directory.read(path));
  const filled = paths.filter((path) => (contents.get(path)?.length ?? 0) > 0);
  assert(filled.some((path) => path.endsWith(".txnindex")) && filled.some((path) => path.endsWith(".snapshot")));
  await fc.assert(
    fc.property(fc.nat(), fc.nat(), fc.integer({ min: 0, max: 7 }), async (file, byte, bit) => {
      const path = filled[file % filled.length] ?? "";
      const content = contents.get(path) ?? Buffer.alloc(0);
      const at = byte % content.length;
      // The first offset and the last stable offset of an aborted transaction cannot be verified afterwards.
      fc.pre(!path.endsWith(".txnindex") || (at % 34 < 10 && at % 34 !== 0) || (at % 34 >= 18 && at % 34 < 26));
      const damaged = Buffer.from(content);
      damaged.writeUInt8(damaged.readUInt8(at) ^ (1 << bit), at);
      // Older brokers wrote the last offset of a later batch, or an offset within a batch, which is valid.
      fc.pre(!path.endsWith(".index") || at % 8 !== 3 || bit > 3);
      fc.pre(!path.endsWith(".timeindex") || at % 12 !== 11 || bit !== 0);
      // With a different digit, the line may still be valid.
      fc.pre(!path.endsWith("epoch-checkpoint") || (at === 0 && bit === 0));
      await directory.write(path, damaged);
      const problems = await directory.problems();
      await directory.write(path, content);
      assert(
        problems.some((problem) => problem.file === path),
        `${path} byte ${at} bit ${bit}`,
      );
    }),
    { numRuns: 120 },
  );
});

test("log verification finds a missing or truncated segment, a missing index and an unindexed aborted transaction", async () => {
  for (const [damage, expected] of [
    [
      async (directory: Directory, logs: string[]) => directory.settle(directory.world.files.remove(logs[1] ?? "")),
      /offsets \d+ to \d+ are missing between two segments/,
    ],
    [
      async (directory: Directory, logs: string[]) =>
        directory.write(logs[1] ?? "", (await directory.read(logs[1] ?? "")).subarray(0, -5)),
      /incomplete batch/,
    ],
    [
      async (directory: Directory, logs: string[]) =>
        directory.settle(directory.world.files.remove((logs[1] ?? "").replace(".log", ".index"))),
      /is missing/,
    ],
    [
      async (directory: Directory) =>
        directory.settle(directory.world.files.remove((await directory.files(".txnindex"))[0] ?? "")),
      /aborted here, but has no index entry/,
    ],
    [
      async (directory: Directory, logs: string[]) => directory.write(logs.at(-1) ?? "", Buffer.alloc(0)),
      /ends here, below its recovery point/,
    ],
  ] as const) {
    const directory = await Directory.stopped();
    await damage(directory, await directory.files(".log"));
    const problems = await directory.problems();
    assert(
      problems.some(({ what }) => expected.test(what)),
      String(expected),
    );
  }
});

test("without checkpoints, log verification reports an offset gap between segments only as a note", async () => {
  const directory = await Directory.stopped();
  const segment = (await directory.files(".log"))[1] ?? "";
  for (const suffix of [".log", ".index", ".timeindex"])
    await directory.settle(directory.world.files.remove(segment.replace(".log", suffix)));
  await directory.settle(directory.world.files.remove("/data/recovery-point-offset-checkpoint"));
  const { problems, notes } = (await directory.verify()).found;
  assert.deepStrictEqual(problems, []);
  assert.match(notes[0]?.what ?? "", /^offsets \d+ to \d+ are missing between two segments: compacted, or lost$/);
});

test("log verification names unreadable files at the top level of the log directory", async () => {
  const checkpoints = ["recovery-point-offset-checkpoint", "replication-offset-checkpoint", "bootstrap.checkpoint"];
  for (const name of ["meta.properties", ...checkpoints, "a-0/quorum-state"]) {
    const directory = await Directory.stopped();
    await directory.write(`/data/${name}`, Buffer.from("what is this\n"));
    assert.deepStrictEqual(
      (await directory.problems()).map(({ file }) => file),
      [`/data/${name}`],
    );
  }
});

test("log verification accepts both versions of quorum-state and names missing fields", async () => {
  const directory = await Directory.stopped();
  const versions = [
    '{"clusterId":"","leaderId":1,"leaderEpoch":3,"votedId":-1,"appliedOffset":0,"currentVoters":[],"data_version":0}',
    '{"leaderId":1,"leaderEpoch":3,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA","data_version":1}',
  ];
  for (const text of versions) {
    await directory.write("/data/a-0/quorum-state", Buffer.from(text));
    assert.deepStrictEqual(await directory.problems(), []);
  }
  await directory.write("/data/a-0/quorum-state", Buffer.from('{"leaderId":1,"votedId":-1,"data_version":1}'));
  const [problem] = await directory.problems();
  assert.match(problem?.what ?? "", /leaderEpoch is undefined/);
});

test("log verification reports a torn tail after a kill as a note, and earlier corruption as a problem", async () => {
  const directory = await Directory.filled();
  directory.kill();
  const active = (await directory.files(".log")).at(-1) ?? "";
  const content = await directory.read(active);
  await directory.write(active, Buffer.concat([content, content.subarray(0, 70)]));
  const torn = await directory.verify();
  assert(!torn.isStopped);
  assert.deepStrictEqual(torn.found.problems, []);
  assert.deepStrictEqual(
    torn.found.notes.map(({ file, position }) => ({ file, position })),
    [{ file: active, position: content.length }],
  );
  const damaged = Buffer.concat([content, content.subarray(0, 70)]);
  damaged.writeUInt8(damaged.readUInt8(40) ^ 1, 40);
  await directory.write(active, damaged);
  assert.strictEqual((await directory.problems())[0]?.what, "CRC does not match");
});

test("log verification tolerates a running broker that appends, rolls and deletes segments", async () => {
  const directory = await Directory.filled();
  const log = directory.store?.get("a", 0);
  assert(log !== undefined);
  const verifying = directory.verify();
  let isOver = false;
  const result = verifying.finally(() => {
    isOver = true;
  });
  for (let index = 0; !isOver && index < 200; index++) {
    await directory.append(log, buildTestBatch({ values: ["w".repeat(120)], timestamp: 6000 + index }));
    if (index % 10 !== 9) continue;
    log.updateHighWatermark(log.logEndOffset);
    await directory.settle(log.incrementLogStartOffset(log.logEndOffset - 3));
  }
  const { found, isStopped } = await result;
  assert(!isStopped);
  assert.deepStrictEqual(found.problems, []);
  assert(found.batches > 0);
});
