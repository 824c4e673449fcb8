/** Decides which operations on a simulated disk fail or are slow, by a test's rules, which are tried in order. */
import type { DiskSeekTime } from "./disk-head.ts";
import type { FaultKind } from "./faults.ts";
import type { IntegerRange, SeededPrng } from "./prng.ts";

/** The operations of the file system interface, including their synchronous forms. */
export type FileOperation =
  | "open"
  | "size"
  | "write"
  | "read"
  | "sync"
  | "truncate"
  | "status"
  | "list"
  | "makeDirectory"
  | "rename"
  | "remove"
  | "removeTree"
  | "syncDirectory"
  | "space"
  | "lock";

export interface FileFault {
  /** All operations if undefined. */
  readonly operations?: readonly FileOperation[];
  /** The prefix of the affected paths; all paths if undefined. */
  readonly under?: string;
  /** The probability for each matching operation; 1 if undefined. */
  readonly probability?: number;
  /** The rule ends after this many failures. */
  readonly times?: number;
  /** EIO if undefined. */
  readonly code?: string;
}

export interface ActiveFileFault {
  readonly hits: number;
  remove(): void;
}

/** Makes the asynchronous calls below one directory slow, as if it were on a disk of its own. */
export interface FileDelay {
  /** The prefix of the affected paths. */
  readonly under: string;
  /** All operations if undefined. */
  readonly operations?: readonly FileOperation[];
  /** Added to the disk's latency. The call holds its thread meanwhile. */
  readonly latencyMs: number;
}

/** May be changed at any time. */
export interface DiskConditions {
  /** The delay of operations in the thread pool; synchronous ones take no time. */
  latencyUs: IntegerRange;
  /** If set, reads and writes also take the seek time of the disk's head. */
  seek?: DiskSeekTime;
  slowProbability: number;
  slowMs: IntegerRange;
}

export function faultlessDiskConditions(): DiskConditions {
  return { latencyUs: { min: 20, max: 200 }, slowProbability: 0, slowMs: { min: 5, max: 1000 } };
}

interface FileCall {
  readonly operation: FileOperation;
  readonly path: string;
  /** Whether the file exists. */
  readonly isThere: boolean;
}

class Rule implements ActiveFileFault {
  hits = 0;
  readonly fault: FileFault;
  readonly #rules: Set<Rule>;

  constructor(fault: FileFault, rules: Set<Rule>) {
    this.fault = fault;
    this.#rules = rules;
  }

  fits({ operation, path, isThere }: FileCall, prng: SeededPrng): boolean {
    const { operations, under, probability, code } = this.fault;
    // Opening an existing file needs no space.
    if (code === "ENOSPC" && operation === "open" && isThere) return false;
    if (operations !== undefined && !operations.includes(operation)) return false;
    if (under !== undefined && !path.startsWith(under)) return false;
    return prng.chance(probability ?? 1);
  }

  hit(): string {
    this.hits++;
    if (this.hits === this.fault.times) this.remove();
    return this.fault.code ?? "EIO";
  }

  remove(): void {
    this.#rules.delete(this);
  }
}

export class FileFaults {
  readonly #rules = new Set<Rule>();
  readonly #delays = new Set<FileDelay>();

  addDelay(delay: FileDelay): { remove(): void } {
    this.#delays.add(delay);
    return { remove: () => void this.#delays.delete(delay) };
  }

  delayMs(operation: FileOperation, path: string): number {
    let totalMs = 0;
    for (const { under, operations, latencyMs } of this.#delays)
      if (path.startsWith(under) && (operations?.includes(operation) ?? true)) totalMs += latencyMs;
    return totalMs;
  }

  add(fault: FileFault): ActiveFileFault {
    const rule = new Rule(fault, this.#rules);
    this.#rules.add(rule);
    return rule;
  }

  /** Returns the error code if this operation must fail. */
  draw(call: FileCall, prng: SeededPrng): string | undefined {
    for (const rule of this.#rules) if (rule.fits(call, prng)) return rule.hit();
    return undefined;
  }
}

export function classifyFileFault(operation: FileOperation, code: string): FaultKind {
  if (code === "ENOSPC") return "file-no-space";
  if (operation === "write") return "file-write-failed";
  if (operation === "read") return "file-read-failed";
  return operation === "sync" || operation === "syncDirectory" ? "file-sync-failed" : "file-call-failed";
}
