/**
 * A process of the application during an assignment: its threads, which are the group's members, and the tasks that
 * each has got so far.
 */

import { javaStringHashCode, PriorityQueue, sortInJavaHashOrder } from "@samsa/protocol";

export interface TaskId {
  readonly subtopologyId: string;
  readonly partition: number;
}

export function formatTaskId({ subtopologyId, partition }: TaskId): string {
  return `${subtopologyId}_${partition}`;
}

export interface AssignedTasks {
  readonly active: TaskId[];
  readonly standby: TaskId[];
}

interface MemberLoad {
  readonly memberId: string;
  taskCount: number;
}

export class StreamsProcessTasks {
  readonly id: string;
  /** Member id → the tasks it has got. */
  readonly given = new Map<string, AssignedTasks>();
  readonly #taskNames = new Set<string>();
  #taskCount = 0;
  /** Undefined if it must be rebuilt, because a task went to a member other than the least loaded one. */
  #membersByLoad: PriorityQueue<MemberLoad> | undefined;

  constructor(id: string) {
    this.id = id;
  }

  addMember(memberId: string): void {
    this.given.set(memberId, { active: [], standby: [] });
  }

  /** Tasks per member. */
  get load(): number {
    return this.#taskCount / this.given.size;
  }

  taskCountOf(memberId: string): number {
    const { active, standby } = this.given.get(memberId) ?? { active: [], standby: [] };
    return active.length + standby.length;
  }

  has(task: TaskId): boolean {
    return this.#taskNames.has(formatTaskId(task));
  }

  /** Returns the member's new number of tasks. */
  assign(memberId: string, task: TaskId, kind: keyof AssignedTasks): number {
    this.#membersByLoad = undefined;
    return this.#add(memberId, task, kind);
  }

  /** Gives the task to the member with the fewest tasks; returns its new number of tasks. */
  assignToLeastLoaded(task: TaskId, kind: keyof AssignedTasks): number {
    this.#membersByLoad ??= new PriorityQueue(
      (one, other) => one.taskCount < other.taskCount,
      sortInJavaHashOrder(this.given.keys(), javaStringHashCode).map((memberId) => ({
        memberId,
        taskCount: this.taskCountOf(memberId),
      })),
    );
    const member = this.#membersByLoad.takeFirst() as MemberLoad;
    member.taskCount = this.#add(member.memberId, task, kind);
    this.#membersByLoad.add(member);
    return member.taskCount;
  }

  #add(memberId: string, task: TaskId, kind: keyof AssignedTasks): number {
    this.#taskCount++;
    this.#taskNames.add(formatTaskId(task));
    this.given.get(memberId)?.[kind].push(task);
    return this.taskCountOf(memberId);
  }
}
