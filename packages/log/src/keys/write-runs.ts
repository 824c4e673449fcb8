/**
 * Writes new runs: from the entries in memory, or by merging runs, so that their number is logarithmic in the number of
 * records. Pages are handled as words of the machine; a big-endian one could not read them.
 */
import { completed } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import type { CachedFileHandle } from "../files/file-cache.ts";
import { keyRunSuffix, offsetFileName } from "../files/file-names.ts";
import type { PartitionLogState } from "../partition-state.ts";
import type { StorageContext } from "../storage-context.ts";
import {
  entriesPerPage,
  KeyRun,
  pageBytes,
  pageCrcAt,
  pagesFor,
  type RunDescription,
  readPages,
  runFormatVersion,
} from "./key-run.ts";

const pageWords = pageBytes / 4;
/** The pages of one read or write. Merging them takes about 0.2 ms. */
const chunkPages = 32;
const chunkBytes = chunkPages * pageBytes;
const mergedRuns = { min: 4, max: 16 };
/** 1 GiB. Retention deletes whole runs, and a merge needs as much free space. */
const runEntriesMax = 2 ** 26;

/** Pages in memory, with the position of an entry. */
class Chunk {
  readonly words: Uint32Array;
  readonly offsets: Float64Array;
  readonly bytes: Buffer;
  /** In words. */
  at = 0;

  constructor(pages: number) {
    this.words = new Uint32Array(Math.min(chunkPages, pages) * pageWords);
    this.offsets = new Float64Array(this.words.buffer);
    this.bytes = Buffer.from(this.words.buffer);
  }

  advance(): void {
    this.at += (this.at & (pageWords - 1)) === 4 * (entriesPerPage - 1) ? 8 : 4;
  }
}

class RunWriter {
  count = 0;
  readonly #state: PartitionLogState;
  readonly #file: CachedFileHandle;
  readonly #chunk: Chunk;
  readonly #fences: number[] = [];
  #pagesWritten = 0;

  constructor(state: PartitionLogState, file: CachedFileHandle, entriesMax: number) {
    this.#state = state;
    this.#file = file;
    this.#chunk = new Chunk(pagesFor(entriesMax) + 1);
  }

  get isFull(): boolean {
    return this.#chunk.at === this.#chunk.words.length;
  }

  /** Adds the entry at `at`. The writer must not be full. */
  add(source: Uint32Array, at: number): void {
    const chunk = this.#chunk;
    const { words, at: to } = chunk;
    if ((to & (pageWords - 1)) === 0) this.#fences.push(...source.subarray(at, at + 4));
    words[to] = source[at] as number;
    words[to + 1] = source[at + 1] as number;
    words[to + 2] = source[at + 2] as number;
    words[to + 3] = source[at + 3] as number;
    chunk.advance();
    this.count++;
  }

  async addAll(source: Uint32Array): Promise<void> {
    for (let at = 0; at < source.length; await this.write())
      for (; at < source.length && !this.isFull; at += 4) this.add(source, at);
  }

  /** Writes the pages that have entries. The next entry begins a new page. */
  async write(): Promise<void> {
    const { context } = this.#state;
    const pages = Math.ceil(this.#chunk.at / pageWords);
    if (pages === 0) return;
    const bytes = this.#chunk.bytes.subarray(0, pages * pageBytes);
    for (let page = 0, at = 0; page < pages; page++, at += pageBytes)
      bytes.writeUInt32LE(crc32c(bytes.subarray(at, at + pageCrcAt), this.#pagesWritten + page), at + pageCrcAt);
    context.reserve.take(bytes.length, this.#state);
    const position = this.#pagesWritten * pageBytes;
    if (!context.disk.isQuick(bytes.length)) await this.#file.write([bytes], position);
    else context.disk.timed(bytes.length, () => this.#file.now().writeNow([bytes], position));
    this.#pagesWritten += pages;
    this.#chunk.at = 0;
    await context.turnBudget.spendAndWait(bytes.length, pages * 0.005);
  }

  async finish(about: NewRun): Promise<RunDescription> {
    const description = { ...about, version: runFormatVersion, count: this.count };
    await this.write();
    await this.addAll(Uint32Array.from(this.#fences));
    this.#chunk.bytes.fill(" ", 0, pageBytes).write(JSON.stringify(description), "latin1");
    this.#chunk.at = pageWords;
    await this.write();
    return description;
  }
}

export type NewRun = Omit<RunDescription, "version" | "count">;

/** A file gets its final name at once, because it is not a run until its last page is written. */
async function createRun(
  state: PartitionLogState,
  about: NewRun,
  entriesMax: number,
  fill: (writer: RunWriter) => Promise<void>,
): Promise<KeyRun> {
  const { context, directory } = state;
  const unique = context.world.random.bytes(6).toString("hex");
  const file = context.fileCache.file(directory, `${offsetFileName(about.fromOffset, `.${unique}`)}${keyRunSuffix}`);
  try {
    const writer = new RunWriter(state, file, entriesMax);
    await fill(writer);
    return new KeyRun(context, file, await writer.finish(about));
  } catch (error) {
    await removeRunFile(context, file);
    throw error;
  }
}

/** Never rejects: the next start removes a file that is left over. */
export async function removeRunFile({ world }: StorageContext, file: CachedFileHandle): Promise<void> {
  await file.close();
  await world.files.remove(file.path).catch(() => {});
}

/** The run is not synced: after a power failure its CRCs show what is missing. Rejects with `FileSystemError`. */
export function writeRun(state: PartitionLogState, about: NewRun, sorted: Uint32Array): Promise<KeyRun> {
  return createRun(state, about, sorted.length / 4, (writer) => writer.addAll(sorted));
}

/** Returns consecutive runs whose first has at most a quarter of their entries; none if no merge is due. */
export function chooseRunsToMerge(runs: readonly KeyRun[]): KeyRun[] {
  for (const [first, { description }] of runs.entries()) {
    let total = 0;
    const chosen = runs.slice(first, first + mergedRuns.max).filter((run) => {
      total += run.description.count + 1;
      return total <= runEntriesMax;
    });
    // Runs from memory differ a little in size.
    const isDue = (mergedRuns.min - 0.5) * description.count <= entriesOf(chosen);
    if (chosen.length >= mergedRuns.min && isDue) return chosen;
  }
  return [];
}

export const entriesOf = (runs: readonly KeyRun[]): number => runs.reduce((sum, run) => sum + run.description.count, 0);

class RunReader extends Chunk {
  readonly #run: KeyRun;
  #nextPage = 0;
  /** The entries from `at` to the end of the chunk, and those behind it. */
  left = 0;
  unread: number;

  constructor(run: KeyRun) {
    super(pagesFor(run.description.count));
    this.#run = run;
    this.unread = run.description.count;
  }

  async read(context: StorageContext): Promise<void> {
    this.left = Math.min(this.unread, chunkPages * entriesPerPage);
    this.unread -= this.left;
    this.at = 0;
    const pages = pagesFor(this.left);
    await readPages(context, this.#run.file, this.bytes.subarray(0, pages * pageBytes), this.#nextPage);
    this.#nextPage += pages;
  }
}

/**
 * Merges consecutive runs into a durable one, without the entries below the log start offset. Closing one of them
 * cancels the merge. Rejects with `FileSystemError` or `DamagedRunError`.
 */
export async function mergeRuns(state: PartitionLogState, runs: readonly KeyRun[]): Promise<KeyRun> {
  const { context } = state;
  const { topicId, seed, toOffset, leaderEpoch } = (runs.at(-1) as KeyRun).description;
  const fromOffset = Math.min(toOffset, Math.max((runs[0] as KeyRun).description.fromOffset, state.logStartOffset));
  const about = { topicId, seed, fromOffset, toOffset, leaderEpoch };
  const merged = await createRun(state, about, entriesOf(runs), async (writer) => {
    let readers = runs.map((run) => new RunReader(run));
    for (;;) {
      for (const reader of readers) if (reader.left === 0 && reader.unread > 0) await reader.read(context);
      readers = readers.filter(({ left }) => left > 0);
      if (readers.length === 0) return;
      mergeChunks(readers, writer, fromOffset);
      if (writer.isFull) await writer.write();
      else await context.turnBudget.spendAndWait(chunkBytes, 0.05);
    }
  });
  try {
    await completed((done) => merged.file.pin().sync(done)).finally(() => merged.file.unpin());
    await context.world.files.syncDirectory(state.directory);
    return merged;
  } catch (error) {
    await removeRunFile(context, merged.file);
    throw error;
  }
}

/** Ends when a reader is empty, or the writer is full. Of equal hashes, that of the older run comes first. */
function mergeChunks(readers: readonly RunReader[], writer: RunWriter, fromOffset: number): void {
  while (!writer.isFull) {
    let next = readers[0] as RunReader;
    let hash = next.words[next.at] as number;
    for (let index = 1; index < readers.length; index++) {
      const other = readers[index] as RunReader;
      if ((other.words[other.at] as number) >= hash) continue;
      next = other;
      hash = other.words[other.at] as number;
    }
    do {
      if ((next.offsets[(next.at >> 1) + 1] as number) >= fromOffset) writer.add(next.words, next.at);
      next.advance();
      if (--next.left === 0) return;
    } while (next.words[next.at] === hash && !writer.isFull);
  }
}
