/** The warm-up of the benchmarks: a process is warm when its CPU for the same work has stopped falling. */

/** A smaller fall is noise. */
const fallMin = 0.05;
/** A single step can be slow by chance. */
const levelSteps = 2;

/** `costs`: the CPU of each step so far. */
export function isWarm(costs: readonly number[]): boolean {
  const lowestBefore = Math.min(...costs.slice(0, -levelSteps));
  return costs.length > levelSteps && !costs.slice(-levelSteps).some((cost) => cost < lowestBefore * (1 - fallMin));
}

/**
 * Repeats `step`, which does the work that will be measured and resolves with its CPU, in any unit. A step should take
 * a JVM several seconds, because its compilers use the same CPU in each second until their queue is empty.
 */
export async function warmUp(name: string, step: (index: number) => Promise<number>): Promise<void> {
  const costs: number[] = [];
  while (!isWarm(costs)) {
    costs.push(await step(costs.length));
    console.error(`warm-up: ${name}: CPU ${costs.map((cost) => cost.toPrecision(3)).join(", ")}`);
  }
}
