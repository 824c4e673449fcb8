/**
 * The workers with the same `group.id`: which tasks each of them has, and which one is the leader.
 *
 * Invariant: a worker keeps its tasks until an assignment takes them away, also while it cannot reach the group. Whoever
 * gets them then fences their predecessors.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import type { GroupMember } from "@samsa/client/internals";
import { type Logger, sleep } from "@samsa/env";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import { assignTasks, type TaskNumbersByConnector } from "./assign-tasks.ts";
import {
  decodeAssignment,
  decodeJoinMetadata,
  encodeAssignment,
  encodeJoinMetadata,
  type WorkerAddress,
  type WorkerAssignment,
} from "./group-messages.ts";

/** Thrown if another worker must execute the request. */
export class NotOwnerError extends Error {
  override readonly name = "NotOwnerError";
  readonly worker: WorkerAddress;

  constructor(worker: WorkerAddress) {
    super(`The worker ${worker.workerId} is responsible for this request.`);
    this.worker = worker;
  }
}

export interface WorkerGroupOptions {
  readonly groupId: string;
  readonly sessionTimeoutMs: number;
  /** The number of tasks of each connector. */
  readonly counts: () => ReadonlyMap<string, number>;
  /** The tasks that run here, including those that are still stopping. */
  readonly running: () => TaskNumbersByConnector;
  /** Called after each assignment. */
  readonly assigned: () => void;
}

/** Undefined while the group elects one. */
export type WorkerGroupLeader = "self" | WorkerAddress | undefined;

/** Kafka's workers have the protocols `default`, `compatible` and `sessioned`. */
const protocolName = "samsa";
const lookMs = 50;
/** If the last leader was killed, an election takes as long as its session, and a little more. */
const electionMs = 4000;
const againMs = 5000;
/** That of Kafka's workers, and a little more. */
const foreignMsMax = 15_000;
const noTasks: readonly number[] = [];

export class WorkerGroup {
  readonly #kafka: Kafka;
  readonly #logger: Logger;
  readonly #options: WorkerGroupOptions;
  #own: WorkerAddress | undefined;
  #member: GroupMember | undefined;
  #assignment: WorkerAssignment | undefined;
  #memberId = "";
  #leader: WorkerGroupLeader;
  /** This worker has assigned the tasks of the next generation. */
  #hasAssigned = false;
  #changes = 0;
  #problem: string | undefined;
  #isClosed = false;

  constructor(kafka: Kafka, logger: Logger, options: WorkerGroupOptions) {
    this.#kafka = kafka;
    this.#logger = logger;
    this.#options = options;
  }

  get leader(): WorkerGroupLeader {
    // A worker that was frozen may not know yet that another one has replaced it.
    return this.#leader === "self" && !this.isHeld ? undefined : this.#leader;
  }

  /** Whether the group certainly has given none of this worker's tasks to others. */
  get isHeld(): boolean {
    return this.#kafka.cluster.world.clock.monotonicMs() < (this.#member?.heldUntilMs ?? 0);
  }

  /** It changes if the group has removed this worker, so that others may have run its tasks in between. */
  get memberId(): string {
    return this.#memberId;
  }

  /** Undefined before `join`. */
  get own(): WorkerAddress | undefined {
    return this.#own;
  }

  get workers(): readonly WorkerAddress[] {
    return this.#assignment?.workers ?? [];
  }

  /** The tasks of this worker. */
  tasksOf(connector: string): readonly number[] {
    return this.#assignment?.tasks.get(connector) ?? noTasks;
  }

  /**
   * Rejects with ConnectError if workers of Kafka Connect are in the group. One that was killed stays a member until its
   * session ends.
   */
  async checkMembers(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    const { groupId } = this.#options;
    const endMs = clock.monotonicMs() + foreignMsMax;
    for (;;) {
      const [group] = await this.#kafka.admin().groups.describe([groupId]);
      // Without permission to describe the group, joining it shows the problem.
      if (group === undefined || group.error !== undefined) return;
      if (group.members.length === 0 || group.assignor === protocolName || group.assignor === "") return;
      const hosts = group.members.map(({ host }) => host.replace(/^\//, "")).join(", ");
      if (clock.monotonicMs() > endMs) throw new ConnectError(409, foreignWorkers(groupId, ` at ${hosts}`));
      this.#logger.info(`The worker waits for the Kafka Connect workers in the group ${groupId} to stop, at ${hosts}`);
      await this.#sleep(againMs);
    }
  }

  /** `own`: the address of this worker for others. */
  join(own: WorkerAddress): void {
    this.#own = own;
    const { groupId, sessionTimeoutMs } = this.#options;
    const metadata = (): Buffer => {
      const { round = 0 } = this.#assignment ?? {};
      return encodeJoinMetadata({ ...own, round, changes: this.#changes, tasks: this.#claimed() });
    };
    this.#member = this.#kafka.groupMember({
      groupId,
      sessionTimeoutMs,
      protocol: {
        type: "connect",
        name: protocolName,
        get metadata() {
          return metadata();
        },
        assign: (members) => this.#assign(members, own),
      },
      assigned: (bytes, memberId) => this.#assigned(decodeAssignment(bytes), memberId),
      lost: () => {
        this.#leader = undefined;
        this.#hasAssigned = false;
      },
      failed: (error) => this.#failed(error, own),
    });
    this.#member.start();
  }

  /** Starts a rebalance: there are other tasks, or this worker has given some up. */
  rebalance(): void {
    this.#changes++;
    this.#member?.rejoin();
  }

  /**
   * Rejects with OtherWorker unless this worker is the leader, and with ConnectError if none is elected after the longest
   * election.
   */
  async requireLeader(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    const endMs = clock.monotonicMs() + this.#options.sessionTimeoutMs + electionMs;
    for (;;) {
      const { leader } = this;
      if (leader === "self") return;
      if (leader !== undefined) throw new NotOwnerError(leader);
      if (clock.monotonicMs() >= endMs || this.#isClosed)
        throw new ConnectError(
          503,
          this.#problem ?? "The workers have no leader at the moment. Try again in a few seconds.",
        );
      await this.#sleep(lookMs);
    }
  }

  /**
   * Resolves when the group confirms that this worker is a member. `afterMs`: by a response to a request that was sent
   * after this monotonic time; by default the last one counts until the session would have ended.
   */
  async confirmed(signal: AbortSignal, afterMs?: number): Promise<void> {
    const { sessionTimeoutMs } = this.#options;
    while (!signal.aborted) {
      const heldUntilMs = this.#member?.heldUntilMs ?? Number.NEGATIVE_INFINITY;
      if (afterMs === undefined ? this.isHeld : heldUntilMs > afterMs + sessionTimeoutMs) return;
      await this.#sleep(lookMs);
    }
  }

  async leave(): Promise<void> {
    this.#isClosed = true;
    await this.#member?.leave();
  }

  #sleep(delayMs: number): Promise<void> {
    return sleep(this.#kafka.cluster.world.clock, delayMs);
  }

  #claimed(): TaskNumbersByConnector {
    const running = this.#options.running();
    const connectors = new Set([...(this.#assignment?.tasks.keys() ?? []), ...running.keys()]);
    return new Map(
      Array.from(connectors, (name) => [name, [...new Set([...this.tasksOf(name), ...(running.get(name) ?? [])])]]),
    );
  }

  #assign(members: ReadonlyMap<string, Buffer>, own: WorkerAddress): ReadonlyMap<string, Buffer> {
    this.#hasAssigned = true;
    const workers = new Map(Array.from(members, ([id, metadata]) => [id, decodeJoinMetadata(metadata)]));
    const shares = assignTasks(workers, this.#options.counts());
    const rounds = Array.from(workers.values(), ({ round }) => round);
    const addresses = Array.from(workers.values(), ({ workerId, url }) => ({ workerId, url }));
    const common = { round: Math.max(...rounds) + 1, leader: own, workers: addresses };
    return new Map(Array.from(shares, ([id, tasks]) => [id, encodeAssignment({ ...common, tasks })]));
  }

  #assigned(assignment: WorkerAssignment, memberId: string): void {
    this.#memberId = memberId;
    this.#problem = undefined;
    this.#assignment = assignment;
    this.#leader = this.#hasAssigned ? "self" : assignment.leader;
    this.#hasAssigned = false;
    this.#options.assigned();
  }

  /** The reason may pass: somebody grants a permission, or stops Kafka's workers. */
  #failed(error: unknown, own: WorkerAddress): void {
    const { groupId } = this.#options;
    const isForeign = KafkaError.is(error) && error.code === "INCONSISTENT_GROUP_PROTOCOL";
    const problem = isForeign
      ? foreignWorkers(groupId)
      : `This worker cannot join the group ${groupId}, so it gets no tasks: ${messageWithCauses(error)}`;
    // It is tried again every few seconds.
    if (problem !== this.#problem) this.#logger.error(problem);
    this.#problem = problem;
    const again = (): void => {
      if (!this.#isClosed) this.join(own);
    };
    this.#kafka.cluster.world.clock.setTimer(againMs, again, { background: true });
  }
}

function foreignWorkers(groupId: string, location = ""): string {
  return `Workers of Kafka Connect run in the group ${groupId}${location}, and cannot share tasks with those of Samsa (INCONSISTENT_GROUP_PROTOCOL). Stop them first, or choose another group.id and other topics for this worker.`;
}
