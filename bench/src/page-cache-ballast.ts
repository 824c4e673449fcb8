/**
 * Avoids an effect of the virtual machine's host. If free pages are reported to it (virtio-balloon), it takes them away
 * after two seconds, and writing to the page cache then costs 2 CPU-s/GB instead of 0.3, about as much as everything
 * else that a broker does. So a file fills the free memory before each broker's turn: new data then replaces the file's
 * pages, which the kernel evicts first.
 *
 * The file is a hole of the size of the memory, so reading it uses pages but no disk. Reading continues where it ended,
 * over the pages that were evicted longest ago. The file is kept, because filling all memory takes a minute. Its
 * first bytes say where the next run continues.
 */
import { closeSync, constants, ftruncateSync, mkdirSync, openSync, readFileSync, readSync, writeSync } from "node:fs";
import { homedir, totalmem } from "node:os";
import { join } from "node:path";

/** Stays free: the kernel starts to reclaim pages below a part of that. */
const freeBytesLeft = 400e6;
const refillMs = 50;
const block = Buffer.alloc(16 * 1024 * 1024);

export class PageCacheBallast implements Disposable {
  readonly #file: number;
  readonly #sizeBytes = Math.floor(totalmem() / block.length) * block.length;
  #at: number;

  constructor() {
    const folder = join(homedir(), ".cache", "samsa-bench");
    mkdirSync(folder, { recursive: true });
    this.#file = openSync(join(folder, "ballast"), constants.O_RDWR | constants.O_CREAT);
    ftruncateSync(this.#file, this.#sizeBytes);
    readSync(this.#file, block, 0, 8, 0);
    this.#at = block.readDoubleLE() % this.#sizeBytes;
  }

  /** Reads until hardly any memory is free, or the kernel evicts pages. With fragmented memory it does that earlier. */
  fill(): void {
    const evictedBefore = evictedPages();
    const isFull = (): boolean => freeBytes() <= freeBytesLeft || evictedPages() > evictedBefore;
    for (let read = 0; read < this.#sizeBytes && !isFull(); read += block.length) {
      readSync(this.#file, block, 0, block.length, this.#at);
      this.#at = (this.#at + block.length) % this.#sizeBytes;
    }
  }

  /** Takes the pages that `work` frees before the host does, after which the next `fill` would take seconds. */
  async fillDuring(work: Promise<void>): Promise<void> {
    const timer = setInterval(() => this.fill(), refillMs);
    await work.finally(() => clearInterval(timer));
  }

  [Symbol.dispose](): void {
    block.writeDoubleLE(this.#at);
    writeSync(this.#file, block, 0, 8, 0);
    closeSync(this.#file);
  }
}

function freeBytes(): number {
  return Number(/MemFree:\s+(\d+) kB/.exec(readFileSync("/proc/meminfo", "utf8"))?.[1]) * 1024;
}

function evictedPages(): number {
  return Number(/^pgsteal_kswapd (\d+)/m.exec(readFileSync("/proc/vmstat", "utf8"))?.[1]);
}
