/**
 * Lets the stored tables of a shared task publish steps from memory, and decides when they need a checkpoint. A
 * transaction for each small step would be slow, so a busy table commits only about once a second.
 *
 * Each commit of the shared task is a checkpoint. The group accepts a commit only from the owner, so a checkpoint also
 * renews a short lease. Invariant: a step is published from memory only while that lease is valid. If other servers
 * run, the step's progress record is appended first. See `docs/internals/agreement.md`.
 */

import { Deadline } from "@samsa/client/internals";
import { type Clock, sleep } from "@samsa/env";
import type { WholeTaskContext } from "@samsa/streams/internals";
import { Lease } from "../../../common/lease.ts";
import type { Audience } from "./step-reservation.ts";
import type { ViewTask } from "./view-task.ts";

const groupCheckMs = 1000;
/** If a step's record takes longer to append, a checkpoint publishes the step instead. */
const recordTimeoutMs = 1000;

export class Checkpoints {
  audience: Audience = "all servers";
  /** Whether a step in memory or a reservation needs a checkpoint. */
  isDue = false;
  /** Steps may be published from memory only while this lease is valid. */
  readonly lease: Lease;
  readonly #context: WholeTaskContext;
  readonly #clock: Clock;
  readonly #reservedTables: () => readonly ViewTask[];
  #preparedMs = 0;
  #watching: Promise<void> | undefined;

  constructor(context: WholeTaskContext, reservedTables: () => readonly ViewTask[]) {
    this.#context = context;
    this.#clock = context.kafka.cluster.world.clock;
    this.lease = new Lease(this.#clock);
    this.#reservedTables = reservedTables;
  }

  /** True while `#watchGroup` runs, which then requests each checkpoint. */
  get isWatching(): boolean {
    return this.#watching !== undefined;
  }

  /** Called before the group is asked to accept the commit. */
  prepared(): void {
    this.#preparedMs = this.#clock.monotonicMs();
  }

  committed(): void {
    this.lease.extendFrom(this.#preparedMs);
    this.isDue = false;
    if (this.#watching === undefined && this.#reservedTables().length > 0) this.#watching = this.#watchGroup();
  }

  /** Publishes the step that the table has ended in memory. Returns false if only a checkpoint can publish the step. */
  async publish(table: ViewTask, append: (record: string) => Promise<number>): Promise<boolean> {
    if (!this.lease.isValid) return false;
    const record = table.prepareProgressRecord(this.audience);
    let offset: number | undefined;
    if (record !== undefined) {
      const deadline = new Deadline(this.#clock, recordTimeoutMs);
      offset = await deadline.within(append(record), "a step was not listed").catch(() => undefined);
      if (offset === undefined) return false;
    }
    table.publishStep(offset);
    return true;
  }

  /** Requests a checkpoint only after the group has responded, because a commit during an outage restarts the task. */
  async #watchGroup(): Promise<void> {
    const { countMembers, signal, wake } = this.#context;
    do {
      const count = await countMembers().catch(() => undefined);
      if (this.audience === "leaving") return;
      this.audience = count === 1 ? "this server" : "all servers";
      const isOld = this.#clock.monotonicMs() - this.#preparedMs >= groupCheckMs / 2;
      const isDue = (table: ViewTask): boolean =>
        (isOld && table.hasUnsavedStep) || table.needsCheckpoint(this.audience);
      if (count !== undefined && this.#reservedTables().some(isDue)) {
        this.isDue = true;
        wake();
      }
      await sleep(this.#clock, groupCheckMs, { signal, background: true });
    } while (!signal.aborted && this.#reservedTables().length > 0);
    if (this.audience === "this server") this.audience = "all servers";
    this.#watching = undefined;
    wake();
  }
}
