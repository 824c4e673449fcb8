/** Asserts how the costs of a task grow with its size. */
import assert from "node:assert";

export type Growth = "constant" | "linear";

const sizeFactor = 10;
/** Allows for longer names and numbers, and for background work such as a heartbeat. */
const tolerance = 1.5;

/**
 * Runs `task` at `size` and at ten times that size. A constant cost may grow by half plus one, and a linear cost to 15
 * times. The task returns `simulation.costs()`, or any other counts. Returns the costs of both runs.
 */
export async function assertGrowth<Counts extends { [Name in keyof Counts]: number }>(
  size: number,
  task: (size: number) => Promise<Counts>,
  expected: { readonly [Name in keyof Counts]?: Growth },
): Promise<{ small: Counts; large: Counts }> {
  const small = await task(size);
  const large = await task(size * sizeFactor);
  const failures: string[] = [];
  for (const name of Object.keys(expected) as (keyof Counts & string)[]) {
    const growth = expected[name];
    const limit = growth === "linear" ? small[name] * sizeFactor * tolerance : small[name] * tolerance + 1;
    // A linear cost of zero means that the test counts the wrong host or period.
    if (large[name] <= limit && (growth === "constant" || large[name] > 0)) continue;
    failures.push(`${name} is not ${growth}: ${small[name]} at size ${size}, ${large[name]} at ${size * sizeFactor}`);
  }
  assert(failures.length === 0, failures.join("\n"));
  return { small, large };
}
