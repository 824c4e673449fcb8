/** Publishes the status of a task: its state, and its problems while it runs. */

import type { Clock } from "@samsa/env";
import { createProblem, type Problem, problemKinds, stalledMsMin } from "@samsa/health/problems";
import { TaskProblems, type TaskProblemsOptions } from "../problems/task-problems.ts";
import type { ConnectorOrTaskStatus, ConnectorState } from "../storage/statuses.ts";

export type ReportedStatus = Omit<ConnectorOrTaskStatus, "workerId" | "version">;

interface TaskStatusOptions extends Omit<TaskProblemsOptions, "onChange"> {
  readonly clock: Clock;
  readonly publish: (status: ReportedStatus) => void;
}

export class TaskStatus {
  readonly problems: TaskProblems;
  readonly #options: TaskStatusOptions;
  #isRunning = false;
  readonly #stalled = new Set<Problem>();
  #published = "";

  constructor(options: TaskStatusOptions) {
    this.#options = options;
    this.problems = new TaskProblems({ ...options, onChange: () => this.#publishRunning() });
  }

  setState(state: ConnectorState, reason?: string, sinceMs?: number, problem?: Problem): void {
    const { logger, hide, task, publish } = this.#options;
    const trace = reason && hide(reason);
    this.#isRunning = state === "RUNNING";
    this.#published = "";
    if (trace !== undefined) logger[state === "FAILED" ? "error" : "warn"](trace, { task, state });
    if (this.#isRunning) this.#publishRunning();
    else publish({ state, trace, sinceMs, problems: problem && [{ ...problem, details: problem.details.map(hide) }] });
  }

  async watch<Result>(work: Promise<Result>, detail = "A batch is not written yet."): Promise<Result> {
    const problem = createProblem("connector-stalled", "", detail);
    const timer = this.#options.clock.setTimer(stalledMsMin, () => this.#addStalled(problem), { background: true });
    try {
      return await work;
    } finally {
      timer.cancel();
      if (this.#stalled.delete(problem)) this.#publishRunning();
    }
  }

  close(): void {
    this.#isRunning = false;
    this.problems.close();
  }

  #addStalled(problem: Problem): void {
    const { code } = problem;
    if (this.#isRunning) this.#options.logger.warn(problemKinds[code].text, { code });
    this.#stalled.add(problem);
    this.#publishRunning();
  }

  #publishRunning(): void {
    if (!this.#isRunning) return;
    const { trace, current } = this.problems;
    const problems = [...this.#stalled, ...current];
    const status: ReportedStatus = { state: "RUNNING", trace, ...(problems.length > 0 && { problems }) };
    const text = JSON.stringify(status);
    if (text !== this.#published) this.#options.publish(status);
    this.#published = text;
  }
}
