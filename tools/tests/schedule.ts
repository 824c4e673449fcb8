/**
 * Decides when each step starts. A fixed number of steps run side by side, taken from the front of the list.
 *
 * Many steps mostly wait, for an election or a timeout. While they leave a core idle, further steps start from the end
 * of the list. The shortest steps are there, so the machine is overloaded only briefly if all steps get busy at once.
 */
import { availableParallelism, cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

export interface Schedule<T> {
  /** With 1, each step runs alone. */
  readonly concurrency: number;
  /** Other steps overtake a step that is not ready. It must become ready by itself. */
  readonly isReady?: (step: T) => boolean;
  /** Resolves after a while, with the number of cores that were idle meanwhile. */
  readonly idleCores?: () => Promise<number>;
}

const pollMs = 200;
const idleCoresMin = 0.5;
const extraStepsMax = 2;

export async function runScheduled<T>(
  steps: readonly T[],
  run: (step: T) => Promise<void>,
  { concurrency, isReady = () => true, idleCores = measureIdleCores }: Schedule<T>,
): Promise<void> {
  const waiting = [...steps];
  const take = (index: number): T | undefined => (index < 0 ? undefined : waiting.splice(index, 1)[0]);

  async function runFromFront(): Promise<void> {
    while (waiting.length > 0) {
      const step = take(waiting.findIndex(isReady));
      await (step === undefined ? sleep(pollMs) : run(step));
    }
  }

  async function runOnIdleCores(): Promise<void> {
    const running = new Set<Promise<void>>();
    while (waiting.length > 0) {
      if ((await idleCores()) < idleCoresMin || running.size >= extraStepsMax) continue;
      const step = take(waiting.findLastIndex(isReady));
      if (step === undefined) continue;
      const ended: Promise<void> = run(step).then(() => void running.delete(ended));
      running.add(ended);
    }
    await Promise.all(running);
  }

  await Promise.all([...Array.from({ length: concurrency }, runFromFront), concurrency > 1 && runOnIdleCores()]);
}

/** A container sees all cores of its host, so those that it may not use are subtracted. */
async function measureIdleCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const [idleBeforeMs, startedMs] = [idleMs(), performance.now()];
  await sleep(pollMs);
  return (idleMs() - idleBeforeMs) / (performance.now() - startedMs) - (cpus().length - availableParallelism());
}
