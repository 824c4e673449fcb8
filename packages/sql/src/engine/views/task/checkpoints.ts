/**
 * Decides when the stored tables of a shared task may show steps from memory, and tells the other servers of these.
 * Each commit of the task is a checkpoint. It proves that this server is the owner, and so renews a short lease.
 */

import { Deadline } from "@samsa/client/internals";
import { type Clock, sleep } from "@samsa/env";
import type { WholeTaskContext } from "@samsa/streams/internals";
import { Lease } from "../../../common/lease.ts";
import type { Audience } from "./step-reservation.ts";
import type { ViewTask } from "./view-task.ts";

const groupCheckMs = 1000;
/** A step whose record takes longer is shown by a checkpoint. */
const listTimeoutMs = 1000;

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

  /** Whether it requests each checkpoint itself. */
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

  /** Shows the step that the table has ended in memory. Returns false if only a checkpoint can. */
  async show(table: ViewTask, list: (record: string) => Promise<number>): Promise<boolean> {
    if (!this.lease.isValid) return false;
    const record = table.takeRecordToList(this.audience);
    let offset: number | undefined;
    if (record !== undefined) {
      const deadline = new Deadline(this.#clock, listTimeoutMs);
      offset = await deadline.within(list(record), "a step was not listed").catch(() => undefined);
      if (offset === undefined) return false;
    }
    table.showStep(offset);
    return true;
  }

  /** It requests a checkpoint only after a response, because one during an outage would restart the task. */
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
