/**
 * Makes the newest batches of many logs durable with one sync (docs/internals/power-failures.md#the-journal). A round
 * copies what the waiting logs have appended into one frame, and syncs only the journal. Logs that ask meanwhile share
 * the next round.
 *
 * Two files take turns. When the current file is full or old, rounds continue in the other, while the logs of the
 * first are flushed in the background to free it.
 *
 * Invariants: one round runs at a time; an entry stays valid until its log is flushed or has released the entry; the
 * older file is freed before the newer file, which may have its releases; a disk error fails the
 * directory, and leaves the files for the next start.
 */
import type { FileSystemError, Timer } from "@samsa/env";
import { journalFileNames } from "../files/file-names.ts";
import { asFileSystemError, isDiskFull } from "../files/storage-error.ts";
import { type JournalContext, JournalFile } from "./journal-file.ts";
import { entryBytes, frameHeaderBytes, type JournalEntry, writeEntryHeader } from "./journal-format.ts";
import type { LogSyncer } from "./log-syncer.ts";
import { copyBatches, type UnsyncedBatches } from "./unsynced-batches.ts";

/** Each change of files costs a sync for each log, so a file should last for most of a second under full load. */
export const defaultJournalFileBytesMax: number = 64 * 1024 * 1024;
/** For more bytes, a sync of the log's own file costs less than writing them twice. */
export const journaledBytesMax: number = 512 * 1024;
/** Of the disk's reserve, so that both files together take about a quarter of it on a small disk. */
const reserveShares = { file: 1 / 8, entry: 1 / 32 };
/** Further logs wait for the next round, so that copying does not block the event loop. */
const frameBytesMax = 4 * 1024 * 1024;
/** A deleted record is gone from both files after three times this age. */
export const journalFileAgeMsMax = 60_000;

interface Release {
  readonly log: LogSyncer;
  readonly entry: JournalEntry;
  readonly done: PromiseWithResolvers<void>;
}

export class Journal {
  readonly #context: JournalContext;
  readonly #fileBytesMax: number;
  #current: JournalFile;
  #previous: JournalFile;
  #generation = 0;
  /** Of `#previous`. Never rejects. */
  #freeing: Promise<void> = Promise.resolve();
  #waiting: LogSyncer[] = [];
  #releases: Release[] = [];
  #ageTimer: Timer | undefined;
  #isOld = false;
  /** Undefined while there is nothing to do. */
  #running: Promise<void> | undefined;
  #isClosing = false;
  #failure: FileSystemError | undefined;

  constructor(context: JournalContext, directory: string, fileBytesMax = defaultJournalFileBytesMax) {
    this.#context = context;
    this.#fileBytesMax = fileBytesMax;
    this.#current = new JournalFile(context, `${directory}/${journalFileNames[0]}`);
    this.#previous = new JournalFile(context, `${directory}/${journalFileNames[1]}`);
  }

  /** Otherwise logs must sync their own files. */
  get takesBatches(): boolean {
    return !this.#isClosing && this.#failure === undefined;
  }

  /** The next round calls `takeBatches` of the log. */
  request(log: LogSyncer): void {
    this.#waiting.push(log);
    this.#start();
  }

  hasEntriesOf(log: LogSyncer): boolean {
    return this.#current.logs.has(log) || this.#previous.logs.has(log);
  }

  /**
   * Resolves when no start will replay the log's entries for the segments below `belowOffset`. Without that bound, the
   * log must add no entries meanwhile. Rejects with `FileSystemError`.
   */
  async release(log: LogSyncer, belowOffset = Number.POSITIVE_INFINITY): Promise<void> {
    if (!this.hasEntriesOf(log)) return;
    const entry = { kind: "release", name: log.name, baseOffset: belowOffset, position: 0, sizeInBytes: 0 } as const;
    const done = Promise.withResolvers<void>();
    this.#releases.push({ log, entry, done });
    this.#start();
    await done.promise;
  }

  /** Waits for the end of the turn, so that the logs of one request share a round. */
  #start(): void {
    this.#running ??= new Promise<void>((resolve) => this.#context.world.clock.defer(resolve)).then(() => this.#run());
  }

  async #run(): Promise<void> {
    while (this.#waiting.length > 0 || this.#releases.length > 0 || this.#isOld) {
      if (this.#isOld || this.#current.usedBytes >= this.#bytesMax) await this.#changeFiles();
      await this.#round();
    }
    this.#running = undefined;
  }

  get #bytesMax(): number {
    return Math.min(this.#fileBytesMax, this.#reserveBytes * reserveShares.file);
  }

  get entryBytesMax(): number {
    return Math.min(journaledBytesMax, this.#reserveBytes * reserveShares.entry);
  }

  /** Infinite without a reserve, which then limits nothing. */
  get #reserveBytes(): number {
    return this.#context.reserve.reserveBytes || Number.POSITIVE_INFINITY;
  }

  async #round(): Promise<void> {
    const taken = this.#takeBatches();
    const releases = this.#releases.splice(0);
    if (taken.length === 0 && releases.length === 0) return;
    if (this.#failure === undefined) await this.#write(taken, releases).catch((error) => this.#writeFailed(error));
    const failure = this.#failure;
    for (const { log, entry, done } of releases) {
      if (failure !== undefined) done.reject(failure);
      else done.resolve();
      if (failure === undefined && entry.baseOffset === Number.POSITIVE_INFINITY)
        for (const { logs } of [this.#current, this.#previous]) logs.delete(log);
    }
    for (const batches of taken) batches.log.roundEnded(batches, failure);
  }

  #takeBatches(): UnsyncedBatches[] {
    const taken: UnsyncedBatches[] = [];
    let bytesLeft = Math.min(frameBytesMax, this.#bytesMax - this.#current.usedBytes);
    let count = 0;
    while (count < this.#waiting.length && (count === 0 || bytesLeft > 0)) {
      const batches = this.#waiting[count++]?.takeBatches(this);
      if (batches === undefined) continue;
      taken.push(batches);
      bytesLeft -= entryBytes(batches);
      this.#current.logs.set(batches.log, batches.endOffset);
    }
    this.#waiting = this.#waiting.slice(count);
    return taken;
  }

  async #write(taken: readonly UnsyncedBatches[], releases: readonly Release[]): Promise<void> {
    let bytes = frameHeaderBytes;
    for (const batches of taken) bytes += entryBytes(batches);
    for (const { entry } of releases) bytes += entryBytes(entry);
    const buffer = this.#context.pool.take(bytes);
    try {
      const frame = buffer.bytes.subarray(0, bytes);
      let at = frameHeaderBytes;
      for (const { entry } of releases) at = writeEntryHeader(frame, at, entry);
      await copyBatches(this.#context.disk, taken, frame.subarray(at));
      this.#watchAge();
      await this.#current.append(frame, this.#generation);
    } finally {
      buffer.release();
    }
  }

  /** Without room for the frame or a free descriptor, flushing all logs and emptying both files has the same effect. */
  async #writeFailed(error: unknown): Promise<void> {
    const failure = asFileSystemError(error);
    if (isDiskFull(failure) || failure.code === "EMFILE") await this.#empty();
    else this.#fail(failure);
  }

  async #empty(): Promise<void> {
    await this.#freeing;
    for (const file of [this.#previous, this.#current]) await this.#free(file, { keepsSpace: false });
  }

  async #changeFiles(): Promise<void> {
    const keepsSpace = !this.#isOld;
    this.#stopWatchingAge();
    await this.#freeing;
    [this.#current, this.#previous] = [this.#previous, this.#current];
    this.#generation++;
    this.#freeing = this.#free(this.#previous, { keepsSpace });
    if (keepsSpace || this.#current.sizeInBytes > 0) this.#watchAge();
  }

  async #free(file: JournalFile, options: { readonly keepsSpace: boolean }): Promise<void> {
    if (this.#failure === undefined) await file.free(options).catch((error) => this.#fail(asFileSystemError(error)));
  }

  #watchAge(): void {
    if (this.#ageTimer !== undefined || !this.takesBatches) return;
    const due = (): void => {
      this.#isOld = true;
      this.#start();
    };
    this.#ageTimer = this.#context.world.clock.setTimer(journalFileAgeMsMax, due, { background: true });
  }

  #stopWatchingAge(): void {
    this.#ageTimer?.cancel();
    this.#ageTimer = undefined;
    this.#isOld = false;
  }

  #fail(error: FileSystemError): void {
    this.#failure ??= error;
    this.#context.directoryFailed(error);
  }

  /** Flushes the logs and removes the files. After a failure they stay. Never rejects. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#stopWatchingAge();
    while (this.#running !== undefined) await this.#running;
    // Releases wait until the files are empty, and then need no entry.
    this.#running = this.#empty();
    await this.#running;
    for (const { done } of this.#releases.splice(0)) {
      if (this.#failure === undefined) done.resolve();
      else done.reject(this.#failure);
    }
    this.#running = undefined;
    for (const file of [this.#previous, this.#current])
      await file.close({ removes: this.#failure === undefined }).catch((error) => this.#fail(asFileSystemError(error)));
  }
}
