/** Finds the runs that still describe a log. Whatever happened to the log meanwhile, it reads one page of each file. */
import { keyRunSuffix } from "../files/file-names.ts";
import { listWithLatencyGuard } from "../files/latency-guarded-files.ts";
import type { PartitionLogState } from "../partition-state.ts";
import { KeyRun } from "./key-run.ts";
import { removeRunFile } from "./write-runs.ts";

/**
 * Returns consecutive runs from the log start offset to at most `endOffset`, and removes all other files of the index.
 * Rejects with `FileSystemError`.
 */
export async function loadRuns(state: PartitionLogState, endOffset: number): Promise<KeyRun[]> {
  const { context, directory } = state;
  const names = (await listWithLatencyGuard(context, directory)).filter((name) => name.endsWith(keyRunSuffix));
  const files = names.map((name) => context.fileCache.file(directory, name));
  const valid: KeyRun[] = [];
  try {
    for (const file of files) {
      const run = await KeyRun.open(context, file);
      if (run !== undefined && fitsLog(state, run, endOffset)) valid.push(run);
    }
  } finally {
    for (const file of files) file.closeIfIdle();
  }
  // A merged run comes before its inputs, which a crash may have left.
  valid.sort((one, other) => other.description.toOffset - one.description.toOffset);
  const runs: KeyRun[] = [];
  for (let next = nextRun(valid, state.logStartOffset); next !== undefined;) {
    runs.push(next);
    const { seed, toOffset } = next.description;
    next = valid.find(({ description: each }) => each.fromOffset === toOffset && `${each.seed}` === `${seed}`);
  }
  const unused = files.filter((file) => !runs.some((run) => run.file === file));
  for (const file of unused) await removeRunFile(context, file);
  if (unused.length > 0) await context.world.files.syncDirectory(directory);
  return runs;
}

function nextRun(runs: readonly KeyRun[], offset: number): KeyRun | undefined {
  return runs.find(({ description }) => description.fromOffset <= offset);
}

function fitsLog(state: PartitionLogState, { description }: KeyRun, endOffset: number): boolean {
  const { topicId, fromOffset, toOffset, leaderEpoch } = description;
  const isInLog = toOffset > Math.max(fromOffset, state.logStartOffset) && toOffset <= endOffset;
  return isInLog && topicId === state.topicId && state.epochs.epochOfOffset(toOffset - 1) === leaderEpoch;
}
