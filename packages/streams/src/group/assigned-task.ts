/** The unit that a streams group assigns: a sub-topology with one partition number. */

/**
 * An `active` task processes records. A `standby` task keeps copies of the stores, so that it can take over quickly.
 */
export type TaskRole = "active" | "standby";

export interface AssignedTask {
  /** The number of the sub-topology as a string. */
  readonly subtopologyId: string;
  readonly partition: number;
  readonly role: TaskRole;
}

/** Returns the name as Kafka Streams writes it: `0_3`. */
export function formatTaskId({ subtopologyId, partition }: AssignedTask): string {
  return `${subtopologyId}_${partition}`;
}

type TaskList = readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[];

/** Tasks as the group's messages list them. */
export interface TaskIdLists {
  readonly activeTasks: TaskList | null;
  readonly standbyTasks: TaskList | null;
  readonly warmupTasks: TaskList | null;
}

/** Warm-up tasks are treated as standby tasks, because both copy the stores. */
export function tasksFromIdLists({ activeTasks, standbyTasks, warmupTasks }: TaskIdLists): readonly AssignedTask[] {
  const withRole = (role: TaskRole, tasks: TaskList | null): AssignedTask[] =>
    (tasks ?? []).flatMap(({ subtopologyId, partitions }) =>
      partitions.map((partition) => ({ subtopologyId, partition, role })),
    );
  return [
    ...withRole("active", activeTasks),
    ...withRole("standby", standbyTasks),
    ...withRole("standby", warmupTasks),
  ];
}
