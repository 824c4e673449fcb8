/**
 * Tasks by sub-topology and partition. An active task processes records; a standby task keeps a copy of its state; a
 * warm-up task builds a copy before the active task moves.
 *
 * Invariants: no sub-topology has an empty set; immutable.
 */
import {
  type AssignmentEpochsByPartition,
  isSamePartitionEpochs,
  type PartitionsByTopicId,
} from "../groups/partition-epochs.ts";

export const taskKinds = ["active", "standby", "warmup"] as const;
export type TaskKind = (typeof taskKinds)[number];

/** Partitions by sub-topology id. */
export type TaskSet = ReadonlyMap<string, ReadonlySet<number>>;

/** The target or reported tasks of a member. */
export type TasksByKind = { readonly [Kind in TaskKind]: TaskSet };

/**
 * A member's tasks by sub-topology id and partition, with the member epoch in which active tasks were assigned; 0 for
 * the others.
 */
export type OwnedTasks = { readonly [Kind in TaskKind]: AssignmentEpochsByPartition };

export const noTasks: TasksByKind = { active: new Map(), standby: new Map(), warmup: new Map() };
export const noOwnedTasks: OwnedTasks = { active: new Map(), standby: new Map(), warmup: new Map() };

/** The tasks of one sub-topology, in the format of protocol messages. */
export interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
}

export interface TaskLists {
  readonly activeTasks: readonly TaskIds[];
  readonly standbyTasks: readonly TaskIds[];
  readonly warmupTasks: readonly TaskIds[];
}

export function tasksFromLists({ activeTasks, standbyTasks, warmupTasks }: TaskLists): TasksByKind {
  return { active: taskSet(activeTasks), standby: taskSet(standbyTasks), warmup: taskSet(warmupTasks) };
}

function taskSet(lists: readonly TaskIds[]): TaskSet {
  const tasks = new Map<string, Set<number>>();
  for (const { subtopologyId, partitions } of lists) {
    if (partitions.length === 0) continue;
    tasks.set(subtopologyId, new Set([...(tasks.get(subtopologyId) ?? []), ...partitions]));
  }
  return tasks;
}

export function tasksToLists(tasks: TasksByKind | OwnedTasks) {
  return {
    activeTasks: toTaskIdList(tasks.active),
    standbyTasks: toTaskIdList(tasks.standby),
    warmupTasks: toTaskIdList(tasks.warmup),
  };
}

export function toTaskIdList(tasks: PartitionsByTopicId): { subtopologyId: string; partitions: number[] }[] {
  return [...tasks.keys()].sort().map((subtopologyId) => ({
    subtopologyId,
    partitions: [...(tasks.get(subtopologyId)?.keys() ?? [])].sort((a, b) => a - b),
  }));
}

export function isSameTasks(a: TasksByKind | OwnedTasks, b: TasksByKind | OwnedTasks): boolean {
  return taskKinds.every(
    (kind) => a[kind].size === b[kind].size && includesAllTasks(a[kind], b[kind]) && includesAllTasks(b[kind], a[kind]),
  );
}

export function isSameOwnedTasks(a: OwnedTasks, b: OwnedTasks): boolean {
  return taskKinds.every((kind) => isSamePartitionEpochs(a[kind], b[kind]));
}

export function hasNoTasks(tasks: TasksByKind | OwnedTasks): boolean {
  return taskKinds.every((kind) => tasks[kind].size === 0);
}

/** Whether all of `others` are among `tasks`. */
export function includesAllTasks(tasks: PartitionsByTopicId, others: PartitionsByTopicId): boolean {
  return [...others].every(([subtopologyId, partitions]) => {
    const own = tasks.get(subtopologyId);
    return own !== undefined && [...partitions.keys()].every((partition) => own.has(partition));
  });
}

/** Whether any of `others` is among `tasks` as the same kind of task. */
export function includesAnyTask(tasks: TasksByKind, others: OwnedTasks): boolean {
  return taskKinds.some((kind) =>
    [...others[kind]].some(([subtopologyId, partitions]) => {
      const own = tasks[kind].get(subtopologyId);
      return own !== undefined && [...partitions.keys()].some((partition) => own.has(partition));
    }),
  );
}
