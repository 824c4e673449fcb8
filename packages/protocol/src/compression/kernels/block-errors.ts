/** The results of a kernel for a block that it refuses. */
import type { i32 } from "./primitives.ts";

export const truncatedBlock: i32 = -1;
export const invalidDistance: i32 = -2;
export const outputExceeded: i32 = -3;
