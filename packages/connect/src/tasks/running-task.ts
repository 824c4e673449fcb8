/** Keeps a task running: after a failure it starts again by itself, for as long as the failure lasts. */
import { KafkaError } from "@samsa/client";
import { backoffMs, type Clock, sleep, type Timer } from "@samsa/env";
import { type Problem, stalledMsMin } from "@samsa/health/problems";
import { messageWithCauses } from "../connect-error.ts";
import { ConfigurationRefused } from "../connector/index.ts";
import { TaskFailure } from "../problems/task-failure.ts";
import type { ConnectorState } from "../storage/statuses.ts";
import { type TaskProgressListener, TaskStopped, taskStopTimeoutMs, whenAborted } from "./task-context.ts";

/** By what the failed run has done. */
const pauseMsAfter = {
  /** The next run continues at the committed offsets, so it is cheap. */
  records: { min: 1000, max: 8000 },
  /** It has failed in a snapshot or right after one, and the next run may read whole tables again. */
  snapshot: { min: 1000, max: 300_000 },
};
const trialMs = 10_000;
/** More than a source or a sink waits for its connector. */
const stopMsMax = 2 * taskStopTimeoutMs;

/**
 * Whoever has fenced the task is usually the rightful one, and a new start would take the id back from it. But it can also
 * be a worker that was frozen and does not know yet that it was replaced.
 */
const fenced: ReadonlySet<string> = new Set(["PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH", "FENCED_INSTANCE_ID"]);

export interface RunningTaskOptions {
  readonly clock: Clock;
  readonly run: (signal: AbortSignal, progress: TaskProgressListener) => Promise<void>;
  /** `sinceMs`: when the failures of a restarting task began. `problem`: that of a `TaskFailure`. */
  readonly report: (state: ConnectorState, trace?: string, sinceMs?: number, problem?: Problem) => void;
  /**
   * Called when the task is fenced. Resolves when the group has confirmed that it belongs to this worker, or when the
   * signal is aborted.
   */
  readonly confirmed: (signal: AbortSignal) => Promise<void>;
  /** Called with the reason when the task goes on although it was stopped. */
  readonly left: (reason: string) => void;
}

export class RunningTask {
  readonly #options: RunningTaskOptions;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  #hasFailed = false;
  #failingSinceMs = 0;
  /** When it last recovered; undefined while it fails. */
  #recoveredMs: number | undefined = Number.NEGATIVE_INFINITY;

  constructor(options: RunningTaskOptions) {
    this.#options = options;
    this.#running = this.#run();
  }

  /** True between a failure and the next successful start. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** Resolves when the task has ended. One that does not end in time is left alone, so that others need not wait. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    const late = Promise.withResolvers<void>();
    const timer = this.#options.clock.setTimer(stopMsMax, () => {
      this.#options.left(`The task has not stopped within ${stopMsMax / 1000} s, and is abandoned.`);
      late.resolve();
    });
    await Promise.race([this.#running, late.promise]);
    timer.cancel();
  }

  async #run(): Promise<void> {
    const { clock, run, report, confirmed } = this.#options;
    const { signal } = this.#stopping;
    const retries = { records: 0, snapshot: 0 };
    while (!signal.aborted) {
      const sinceMs = clock.monotonicMs();
      const progress = this.#progress(signal);
      let snapshotEndMs = Number.NEGATIVE_INFINITY;
      const readsSnapshot = (isReading: boolean): void => {
        snapshotEndMs = isReading ? Number.POSITIVE_INFINITY : clock.monotonicMs();
      };
      try {
        await run(signal, { ...progress, readsSnapshot });
        return;
      } catch (error) {
        progress.working();
        if (signal.aborted) return;
        if (KafkaError.is(error) && fenced.has(error.code)) {
          await confirmed(signal);
          if (signal.aborted) return;
        }
        this.#hasFailed = true;
        if (isFinal(error)) {
          report("FAILED", traceOf(error));
          await whenAborted(signal);
          return;
        }
        for (const each of ["records", "snapshot"] as const)
          if (clock.monotonicMs() - sinceMs > pauseMsAfter[each].max) retries[each] = 0;
        const kind = clock.monotonicMs() < snapshotEndMs + trialMs ? "snapshot" : "records";
        const pauseMs = backoffMs(pauseMsAfter[kind], retries[kind]++);
        const problem = error instanceof TaskFailure ? error.problem : undefined;
        this.#reportRetry(`${traceOf(error)}\nThe task starts again in ${Math.round(pauseMs / 1000)} s.`, problem);
        await sleep(clock, pauseMs, { signal });
      }
    }
  }

  /** A task that fails again soon after each start has not recovered. */
  #reportRetry(reason: string, problem?: Problem): void {
    const { clock } = this.#options;
    const hasRecovered = this.#recoveredMs !== undefined && clock.monotonicMs() - this.#recoveredMs >= stalledMsMin;
    if (hasRecovered) this.#failingSinceMs = clock.nowMs();
    this.#recoveredMs = undefined;
    this.#options.report("RESTARTING", reason, this.#failingSinceMs, problem);
  }

  /** The reports of one run. */
  #progress(signal: AbortSignal): Omit<TaskProgressListener, "readsSnapshot"> {
    const { clock, report } = this.#options;
    let isRunning = false;
    let trial: Timer | undefined;
    let retryReason: string | undefined;
    const worked = (): void => {
      if (isRunning || signal.aborted) return;
      isRunning = true;
      retryReason = undefined;
      this.#hasFailed = false;
      this.#recoveredMs ??= clock.monotonicMs();
      report("RUNNING");
    };
    return {
      worked,
      // After a failure it must first show that it works, or have nothing to do for a while.
      started: () => {
        if (this.#hasFailed) trial = clock.setTimer(trialMs, worked);
        else worked();
      },
      working: () => trial?.cancel(),
      retrying: (reason) => {
        if (reason === retryReason || signal.aborted) return;
        trial?.cancel();
        retryReason = reason;
        isRunning = false;
        this.#hasFailed = true;
        this.#reportRetry(reason);
      },
    };
  }
}

function isFinal(error: unknown): boolean {
  return ConfigurationRefused.is(error) || error instanceof TaskStopped;
}

function traceOf(error: unknown): string {
  if (KafkaError.is(error) && fenced.has(error.code))
    return `Another worker has run this task, too, and has fenced this one: ${error.message}`;
  return messageWithCauses(error);
}
