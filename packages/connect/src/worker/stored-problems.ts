/**
 * What the targets of sinks lack, and what transforms have dropped. It is stored in `connect-offsets`, so the status still shows it after a failure, a
 * rebalance or a restart of the worker.
 */
import type { TopicPartition } from "@samsa/client";
import { messageWithCauses } from "../connect-error.ts";
import { statusLinesOf } from "../connector/status-lines.ts";
import type { StoredOffset } from "../storage/offsets.ts";
import { begunPartitionKind } from "../tasks/sink-start-offsets.ts";
import type { TaskProgressListener } from "../tasks/task-context.ts";
import type { WorkerContext } from "./connector-setup.ts";

/** The status counts further ones. */
const listedMax = 10;
/** Earlier problems are only in the log. */
const storedMax = 100;

const partitionOf = (task: number) => ({ samsa: "problems", task });

/** `task`: undefined for all tasks. The remaining tasks inherit the problems of those that no longer exist. */
function storedProblemsOf({ configurations, offsets }: WorkerContext["storage"], connector: string, task?: number) {
  const count = configurations.get(connector)?.tasks.length || Number.POSITIVE_INFINITY;
  return offsets
    .of(connector)
    .filter(({ partition }) => partition.samsa === "problems")
    .filter(({ partition }) => task === undefined || Number(partition.task) % count === task);
}

/** Returns the progress for a run of the task, whose problems add up. `hide` replaces secrets. */
export function withStoredProblems(
  { storage, logger }: WorkerContext,
  { connector, task, hide }: { readonly connector: string; readonly task: number; hide(text: string): string },
  progress: TaskProgressListener,
): TaskProgressListener {
  const readStored = (): readonly string[] => {
    const stored = storedProblemsOf(storage, connector, task).map(({ offset }) => offset.problems);
    return [...new Set(stored.flatMap((each): string[] => (typeof each === "string" ? JSON.parse(each) : [])))];
  };
  let problems = readStored();
  const show = (): void => {
    const lines = statusLinesOf(problems, listedMax);
    progress.problem([...lines, `This message remains until: samsa connect restart ${connector}`].join("\n"));
  };
  if (problems.length > 0) show();
  // An earlier run of the task, also on another worker, can store a problem after this one has begun.
  storage.offsets.setListener(connector, partitionOf(task), () => {
    const added = readStored().filter((each) => !problems.includes(each));
    problems = [...added, ...problems].slice(0, storedMax);
    if (added.length > 0) show();
  });
  return {
    ...progress,
    problem(reason) {
      if (reason === undefined || problems.includes(hide(reason))) return;
      problems = [hide(reason), ...problems].slice(0, storedMax);
      if (problems.length > listedMax)
        logger.warn(`The status of ${connector} no longer lists: ${problems[listedMax]}`);
      const stored = { problems: JSON.stringify(problems) };
      storage
        .storeOffsets(storage.offsets.recordsForAllKeys(connector, partitionOf(task), stored))
        .catch((error) => logger.warn(`A problem report could not be stored: ${messageWithCauses(error)}`));
      show();
    },
  };
}

/** A source replaces its own problem with each report. Those of `reportLoss` are stored, and shown beside it. */
export function withStoredDataLossProblems(
  setup: WorkerContext,
  own: Parameters<typeof withStoredProblems>[1],
  progress: TaskProgressListener,
): { readonly progress: TaskProgressListener; readonly reportLoss: (reason: string) => void } {
  const reasons: (string | undefined)[] = [];
  const at = (index: number): TaskProgressListener => ({
    ...progress,
    problem(reason) {
      reasons[index] = reason;
      progress.problem(reasons.filter((each) => each !== undefined).join("\n") || undefined);
    },
  });
  return { progress: at(0), reportLoss: withStoredProblems(setup, own, at(1)).problem };
}

/** `task`: undefined for all tasks. Never rejects. */
export function clearStoredProblems(setup: WorkerContext, connector: string, task?: number): Promise<void> {
  return deleteStored(setup, connector, storedProblemsOf(setup.storage, connector, task));
}

/** A sink then does not report that these partitions, or all, have lost their offsets. Never rejects. */
export function forgetBegunPartitions(
  setup: WorkerContext,
  connector: string,
  partitions?: readonly TopicPartition[],
): Promise<void> {
  const isNamed = ({ topic, partition }: StoredOffset["partition"]): boolean =>
    partitions?.some((each) => each.topic === topic && each.partition === partition) ?? true;
  const notes = setup.storage.offsets
    .of(connector)
    .filter(({ partition }) => partition.samsa === begunPartitionKind && isNamed(partition));
  return deleteStored(setup, connector, notes);
}

/** A sink that is added again continues at its group's offsets, so the notes of its written partitions stay. Never rejects. */
export function forgetRemovedSink(setup: WorkerContext, connector: string): Promise<void> {
  const notes = setup.storage.offsets
    .of(connector)
    .filter(({ partition }) => partition.samsa === begunPartitionKind && partition.written !== true);
  return deleteStored(setup, connector, notes);
}

async function deleteStored(
  { storage, logger }: WorkerContext,
  connector: string,
  stored: readonly StoredOffset[],
): Promise<void> {
  const records = stored.flatMap(({ partition }) => storage.offsets.recordsForAllKeys(connector, partition, undefined));
  if (records.length === 0) return;
  await storage
    .storeOffsets(records)
    .catch((error) => logger.warn(`The state of ${connector} could not be cleared: ${messageWithCauses(error)}`));
}
