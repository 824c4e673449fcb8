/** Applies the factor by which buffers and caches shrink in a small container. */
import type { World } from "../world.ts";

/**
 * Returns the size of a buffer or cache in this process. Only for limits above which work waits or is repeated: what
 * is accepted must not depend on the memory.
 */
export function scaledBudget({ memoryScale = 1 }: Pick<World, "memoryScale">, defaultBytes: number): number {
  return Math.ceil(defaultBytes * memoryScale);
}
