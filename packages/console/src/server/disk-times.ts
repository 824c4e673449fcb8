/**
 * Measures how long this machine's disk takes for the same bytes in sequential and in random order, with a temporary
 * file of 32 MB. The synchronous calls are made in short turns, so that other requests are served meanwhile.
 */
import { randomInt } from "node:crypto";
import { closeSync, fdatasync, openSync, readSync, writeSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Clock } from "@samsa/env";

const measuredBytes = 33_554_432;
/** Sequential access uses large pieces, random access single blocks. */
const pieceBytes = 131_072;
const blockBytes = 4096;
const bytesOfTurn = 1_048_576;

export interface DiskBenchmarkResult {
  readonly writeInOrderMs: number;
  readonly writeAtRandomMs: number;
  readonly readInOrderMs: number;
  readonly readAtRandomMs: number;
}

type Call = (file: number, bytes: Buffer, offset: number, length: number, position: number) => number;

export async function runDiskBenchmark(clock: Clock): Promise<DiskBenchmarkResult> {
  const directory = await mkdtemp(join(tmpdir(), "samsa-disk-"));
  try {
    const file = openSync(join(directory, "blocks"), "wx+");
    return await measureFile(file, clock).finally(() => closeSync(file));
  } finally {
    await rm(directory, { recursive: true });
  }
}

async function measureFile(file: number, clock: Clock): Promise<DiskBenchmarkResult> {
  const turn = (): Promise<void> => new Promise((resolve) => clock.defer(resolve));
  const sync = promisify(fdatasync);

  /** The faster of two runs, because the machine also does other work. */
  async function quicker(...call: Parameters<typeof take>): Promise<number> {
    return Math.min(await take(...call), await take(...call));
  }

  /** The time that the calls take for all these positions. */
  async function take(call: Call, positions: readonly number[], sizeInBytes: number): Promise<number> {
    const bytes = Buffer.alloc(sizeInBytes, 1);
    const beganMs = clock.monotonicMs();
    for (const [count, slot] of positions.entries()) {
      call(file, bytes, 0, sizeInBytes, slot);
      if ((count * sizeInBytes) % bytesOfTurn === 0) await turn();
    }
    if (call === writeSync) await sync(file);
    return clock.monotonicMs() - beganMs;
  }

  const inOrder = slotsOf(pieceBytes);
  const atRandom = shuffled(slotsOf(blockBytes));
  // The first write also allocates the file's blocks, which is not part of the comparison.
  await take(writeSync, inOrder, pieceBytes);
  return {
    writeInOrderMs: await quicker(writeSync, inOrder, pieceBytes),
    writeAtRandomMs: await quicker(writeSync, atRandom, blockBytes),
    readInOrderMs: await quicker(readSync, inOrder, pieceBytes),
    readAtRandomMs: await quicker(readSync, atRandom, blockBytes),
  };
}

function slotsOf(sizeInBytes: number): number[] {
  return Array.from({ length: measuredBytes / sizeInBytes }, (_, at) => at * sizeInBytes);
}

function shuffled(positions: readonly number[]): number[] {
  return positions
    .map((slot) => ({ slot, rank: randomInt(2 ** 32) }))
    .sort((one, other) => one.rank - other.rank)
    .map(({ slot }) => slot);
}
