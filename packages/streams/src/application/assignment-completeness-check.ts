/**
 * Finds out whether an instance has all of its tasks. The response to a heartbeat leaves out tasks that other instances
 * still have to give up, and does not report it. The description of the group does.
 */
import type { AssignedTask } from "../group/assigned-task.ts";

export interface AssignmentCompletenessCheckOptions {
  /** Returns the tasks that the group has assigned to this instance; undefined if they are not known yet. */
  readonly target: () => Promise<readonly AssignedTask[] | undefined>;
  /** Whether all of these tasks run here. */
  readonly areAtWork: (tasks: readonly AssignedTask[]) => boolean;
  readonly settled: () => void;
  readonly failed: (error: unknown) => void;
}

export class AssignmentCompletenessCheck {
  readonly #options: AssignmentCompletenessCheckOptions;
  #isSettled = false;
  #isDescribing = false;
  /** True if tasks have changed while the group was being described. */
  #mustDescribeAgain = false;

  constructor(options: AssignmentCompletenessCheckOptions) {
    this.#options = options;
  }

  get isSettled(): boolean {
    return this.#isSettled;
  }

  /** Called when tasks are missing or not running yet. */
  unsettle(): void {
    this.#isSettled = false;
  }

  /** Asks the group, unless the instance is settled. A failure is not retried: the next heartbeat calls this again. */
  async check(): Promise<void> {
    this.#mustDescribeAgain = true;
    if (this.#isDescribing) return;
    this.#isDescribing = true;
    const { target, areAtWork, settled, failed } = this.#options;
    try {
      while (this.#mustDescribeAgain && !this.#isSettled) {
        this.#mustDescribeAgain = false;
        const tasks = await target();
        this.#isSettled = tasks !== undefined && areAtWork(tasks);
      }
      if (this.#isSettled) settled();
    } catch (error) {
      failed(error);
    } finally {
      this.#isDescribing = false;
    }
  }
}
