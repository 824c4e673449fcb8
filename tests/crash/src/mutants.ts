/** Injected bugs, each an exact change to a source file, and the probe that must detect it. */
import type { SourceChange } from "./bundle.ts";
import type { probes } from "./probes.ts";

export interface Mutant {
  readonly name: string;
  readonly changes: readonly SourceChange[];
  readonly caughtBy: keyof typeof probes;
}

const log = "packages/log/src";

export const mutants: readonly Mutant[] = [
  {
    name: "acknowledge before the write",
    changes: [
      {
        file: `${log}/appending/append-queue.ts`,
        from: "  push(append: Append): void {",
        to: `  push(append: Append): void {
             const { source } = append;
             append.source = { ...source, owner: source.owner, done() {} };
             this.#state.context.world.clock.defer(() => source.done(append));`,
      },
      {
        file: `${log}/appending/append-coalescer.ts`,
        from: "=== 0) this.#clock.defer(this.#write);",
        to: "=== 0) this.#clock.setTimer(3, this.#write);",
      },
    ],
    caughtBy: "acknowledged records survive a kill",
  },
  {
    name: "skip the CRC check of an append",
    changes: [
      {
        file: `${log}/appending/append-validation.ts`,
        from: "if (!isCrcChecked && !recordBatch.isCrcValid(b, 0)) return errorCode.CORRUPT_MESSAGE;",
        to: "",
      },
    ],
    caughtBy: "a batch with a wrong CRC is rejected",
  },
  {
    name: "skip the CRC check at start",
    changes: [
      {
        file: `${log}/batches/batch-check.ts`,
        from: 'return recordBatch.isCrcValid(b, at) ? undefined : "CRC does not match";',
        to: "return undefined;",
      },
    ],
    caughtBy: "recovery truncates the log at a flipped bit",
  },
  {
    name: "skip the truncation at start",
    changes: [
      {
        file: `${log}/recovery/recover-segment.ts`,
        from: "await truncateLogFile(context, segment, scanned.position);",
        to: "",
      },
    ],
    caughtBy: "recovery truncates garbage at the end of the log",
  },
  {
    name: "keep the segments after a truncation",
    changes: [
      {
        file: `${log}/recovery/load-partition.ts`,
        from: "const dropped = segments.removeFrom(index + 1);",
        to: "const dropped = segments.removeFrom(segments.all.length);",
      },
    ],
    caughtBy: "recovery deletes the segments after a truncation",
  },
  {
    name: "accept decreasing offsets at start",
    changes: [
      {
        file: `${log}/batches/batch-check.ts`,
        from: "recordBatch.baseOffset(b, at) < nextOffset)",
        to: "recordBatch.baseOffset(b, at) < 0)",
      },
      {
        file: `${log}/batches/batch-check.ts`,
        from: "if (lastOffset < nextOffset)",
        to: "if (lastOffset < 0)",
      },
    ],
    caughtBy: "recovery truncates stale batches at the end of the log",
  },
  {
    name: "remember only four batches per producer",
    changes: [
      {
        file: `${log}/producers/producer-entry.ts`,
        from: "const batchesKeptMax = 5;",
        to: "const batchesKeptMax = 4;",
      },
    ],
    caughtBy: "duplicates of a producer's last five batches are detected, also after a kill",
  },
  {
    name: "skip loading the producer state at start",
    changes: [
      {
        file: `${log}/recovery/recover-segment.ts`,
        from: "return load.replay.apply(b, at);",
        to: "return undefined;",
      },
    ],
    caughtBy: "duplicates of a producer's last five batches are detected, also after a kill",
  },
  {
    name: "remove the latest record of a key in compaction",
    changes: [
      {
        file: `${log}/compaction/batch-cleaner.ts`,
        from: "if (record.offset < map.get(record.bytes, record.keyStart, record.keyLength)) return false;",
        to: "if (record.offset <= map.get(record.bytes, record.keyStart, record.keyLength)) return false;",
      },
    ],
    caughtBy: "compaction removes only superseded records and keeps transaction outcomes",
  },
  {
    name: "leave the end of a cleaned segment unwritten",
    changes: [
      {
        file: `${log}/compaction/cleaned-segment.ts`,
        from: "await this.write(throttle);\n",
        to: "",
      },
    ],
    caughtBy: "compaction removes only superseded records and keeps transaction outcomes",
  },
  {
    name: "omit aborted transactions from the index",
    changes: [
      {
        file: `${log}/producers/producer-state.ts`,
        from: "if (!marker.isAbort) return undefined;",
        to: "if (marker.offset >= 0) return undefined;",
      },
    ],
    caughtBy: "compaction removes only superseded records and keeps transaction outcomes",
  },
];
