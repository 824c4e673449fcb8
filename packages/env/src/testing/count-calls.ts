/** Counts work that the simulation cannot see, because it needs only the CPU. The counts come from V8's coverage. */

import { Session } from "node:inspector/promises";

/** Returns how often `work` calls the functions of the files whose path contains `folder`. */
export async function countCalls(folder: string, work: () => unknown): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true });
    await work();
    const { result } = await session.post("Profiler.takePreciseCoverage");
    await session.post("Profiler.stopPreciseCoverage");
    const functions = result.filter(({ url }) => url.includes(folder)).flatMap((script) => script.functions);
    return functions.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
  } finally {
    session.disconnect();
  }
}
