/**
 * The sticky assignor: each task goes to its previous member, else to a member with a copy of its state, else to the
 * least loaded one. No member gets more than its share, so tasks move when members join.
 *
 * Every step uses Kafka's order, and gives the same result.
 */

import { compareStrings, javaStringHashCode, PriorityQueue, sortInJavaHashOrder } from "@samsa/protocol";
import { noTasks, type TaskSet, type TasksByKind } from "../tasks.ts";
import { formatTaskId, StreamsProcessTasks, type TaskId } from "./process-tasks.ts";
import { StickyTaskLimits } from "./sticky-task-limits.ts";

export interface MemberToAssign {
  readonly id: string;
  readonly processId: string;
  /** The member's tasks in the previous target assignment. */
  readonly tasks: TasksByKind;
}

export interface SubtopologyToAssign {
  readonly id: string;
  readonly taskCount: number;
  /** Whether the sub-topology has state, which standby tasks can replicate. */
  readonly isStateful: boolean;
}

export interface GroupToAssign {
  readonly members: readonly MemberToAssign[];
  /** Sorted by id. */
  readonly subtopologies: readonly SubtopologyToAssign[];
  readonly standbyReplicas: number;
}

/** Returns the tasks of each member, by member id. */
export function assignTasksSticky(group: GroupToAssign): Map<string, TasksByKind> {
  const assignment = new StickyAssignment(group);
  assignment.assignActive();
  if (group.standbyReplicas > 0) assignment.assignStandby();
  return assignment.result();
}

/** A member and its process. */
interface Slot {
  readonly memberId: string;
  readonly process: StreamsProcessTasks;
}

class StickyAssignment {
  readonly #group: GroupToAssign;
  /** In the order of Java's hash table. */
  readonly #processes: readonly StreamsProcessTasks[];
  /** Task → the member that had it in the previous target assignment. */
  readonly #formerActive = new Map<string, Slot>();
  readonly #formerStandby = new Map<string, Slot[]>();
  readonly #shares: StickyTaskLimits;

  constructor(group: GroupToAssign) {
    this.#group = group;
    const { standbyReplicas, subtopologies } = group;
    const processes = new Map<string, StreamsProcessTasks>();
    const members = sortInJavaHashOrder(group.members, ({ id }) => javaStringHashCode(id));
    for (const { id: memberId, processId, tasks } of members) {
      const process = processes.get(processId) ?? new StreamsProcessTasks(processId);
      processes.set(processId, process);
      process.addMember(memberId);
      const slot = { memberId, process };
      for (const task of taskIdsOf(tasks.active)) this.#formerActive.set(formatTaskId(task), slot);
      for (const task of taskIdsOf(tasks.standby)) {
        this.#formerStandby.set(formatTaskId(task), [...(this.#formerStandby.get(formatTaskId(task)) ?? []), slot]);
      }
    }
    this.#processes = sortInJavaHashOrder(
      processes.values(),
      ({ id }) => javaStringHashCode(id),
      "filled",
      members.length,
    );
    const active = subtopologies.reduce((sum, { taskCount }) => sum + taskCount, 0);
    const stateful = subtopologies.reduce((sum, { taskCount, isStateful }) => sum + (isStateful ? taskCount : 0), 0);
    this.#shares = new StickyTaskLimits(members.length, { active, all: active + stateful * standbyReplicas });
  }

  assignActive(): void {
    const byPartition = sorted(
      this.#tasks(() => true),
      comparePartitions,
    );
    const withoutFormer = byPartition.filter(
      (task) => !this.#reassign(task, this.#formerActive.get(formatTaskId(task))),
    );
    const withoutCopy = withoutFormer.filter((task) => {
      return !this.#reassign(task, leastLoaded(this.#formerStandby.get(formatTaskId(task)) ?? []));
    });
    const byLoad = new PriorityQueue<StreamsProcessTasks>((one, other) => one.load < other.load, this.#processes);
    for (const task of sorted(withoutCopy, compareSubtopologies)) {
      const process = byLoad.takeFirst() as StreamsProcessTasks;
      this.#shares.activeGiven(process.assignToLeastLoaded(task, "active"));
      byLoad.add(process);
    }
  }

  assignStandby(): void {
    const { standbyReplicas } = this.#group;
    const left: { readonly task: TaskId; readonly replicas: number }[] = [];
    for (const task of sorted(
      this.#tasks(({ isStateful }) => isStateful),
      comparePartitions,
    ).reverse()) {
      let replicas = standbyReplicas;
      while (replicas > 0 && this.#reassignCopy(task)) replicas--;
      if (replicas > 0) left.push({ task, replicas });
    }
    const byLoad = new PriorityQueue<StreamsProcessTasks>((one, other) => one.load < other.load, this.#processes);
    for (const { task, replicas } of left.sort((a, b) => compareSubtopologies(b.task, a.task))) {
      // Stops when every process has the task, so that there is none for another copy.
      for (let replica = 0; replica < replicas && this.#assignCopy(task, byLoad); replica++);
    }
  }

  result(): Map<string, TasksByKind> {
    const given = this.#processes.flatMap((process) => [...process.given]);
    return new Map(
      given.map(([memberId, { active, standby }]) => {
        return [memberId, { ...noTasks, active: taskSetOf(active), standby: taskSetOf(standby) }];
      }),
    );
  }

  #tasks(isMeant: (subtopology: SubtopologyToAssign) => boolean): TaskId[] {
    return this.#group.subtopologies
      .filter(isMeant)
      .flatMap(({ id: subtopologyId, taskCount }) =>
        Array.from({ length: taskCount }, (_, partition) => ({ subtopologyId, partition })),
      );
  }

  /** Returns false if the member has no room for it. */
  #reassign(task: TaskId, slot: Slot | undefined): boolean {
    if (slot === undefined || slot.process.taskCountOf(slot.memberId) >= this.#shares.active) return false;
    this.#shares.activeGiven(slot.process.assign(slot.memberId, task, "active"));
    return true;
  }

  /** Gives the copy to a member that had the task or a copy of it before. */
  #reassignCopy(task: TaskId): boolean {
    const hasRoom = ({ process, memberId }: Slot) => process.taskCountOf(memberId) < this.#shares.all;
    const active = this.#formerActive.get(formatTaskId(task));
    const mayBeActive = active !== undefined && !active.process.has(task) && hasRoom(active);
    const slot = mayBeActive ? active : leastLoaded(this.#formerStandby.get(formatTaskId(task)) ?? [], task);
    if (slot === undefined || !hasRoom(slot)) return false;
    this.#shares.standbyGiven(slot.process.assign(slot.memberId, task, "standby"));
    return true;
  }

  /** Gives the copy to the least loaded process without the task. */
  #assignCopy(task: TaskId, byLoad: PriorityQueue<StreamsProcessTasks>): boolean {
    const passedOver: StreamsProcessTasks[] = [];
    let process = byLoad.takeFirst();
    while (process?.has(task) === true) {
      passedOver.push(process);
      process = byLoad.takeFirst();
    }
    if (process !== undefined) {
      this.#shares.standbyGiven(process.assignToLeastLoaded(task, "standby"));
      byLoad.add(process);
    }
    for (const each of passedOver.reverse()) byLoad.add(each);
    return process !== undefined;
  }
}

/**
 * Returns the least loaded of the members that had a copy of the task. If `task` is given, members whose process
 * already has it are skipped.
 */
function leastLoaded(slots: readonly Slot[], task?: TaskId): Slot | undefined {
  const [first, ...others] = slots;
  if (first === undefined) return undefined;
  let least = { slot: first, processLoad: first.process.load, memberLoad: first.process.taskCountOf(first.memberId) };
  for (const slot of others) {
    const [processLoad, memberLoad] = [slot.process.load, slot.process.taskCountOf(slot.memberId)];
    const mayHave = task === undefined || !slot.process.has(task);
    if (mayHave && processLoad < least.processLoad && memberLoad < least.memberLoad)
      least = { slot, processLoad, memberLoad };
  }
  // As in Kafka, none of them gets the task back if the first one's process has it.
  return task === undefined || !first.process.has(task) ? least.slot : undefined;
}

function taskIdsOf(tasks: TaskSet): TaskId[] {
  return [...tasks].flatMap(([subtopologyId, partitions]) =>
    Array.from(partitions, (partition) => ({ subtopologyId, partition })),
  );
}

function taskSetOf(tasks: readonly TaskId[]): TaskSet {
  const bySubtopology = Map.groupBy(tasks, ({ subtopologyId }) => subtopologyId);
  return new Map([...bySubtopology].map(([id, own]) => [id, new Set(own.map(({ partition }) => partition))]));
}

function sorted(tasks: readonly TaskId[], compare: (a: TaskId, b: TaskId) => number): TaskId[] {
  return [...tasks].sort(compare);
}

function comparePartitions(a: TaskId, b: TaskId): number {
  return a.partition - b.partition || compareStrings(a.subtopologyId, b.subtopologyId);
}

function compareSubtopologies(a: TaskId, b: TaskId): number {
  return compareStrings(a.subtopologyId, b.subtopologyId) || a.partition - b.partition;
}
