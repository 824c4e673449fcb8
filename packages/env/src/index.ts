/**
 * The interfaces to the outside world, and their real implementations. The simulated ones are `@samsa/env/simulated`.
 */

export { createRealFileSystem } from "./real/file-system.ts";
export { keepHttpConnectionsAlive } from "./real/http-keep-alive.ts";
export { removedVariableError } from "./real/removed-variables.ts";
export { realNowMs, wallClockUnderFakeTimers } from "./real/timers.ts";
export { serveWorkerProgram } from "./real/workers/worker-thread.ts";
export { createRealWorld } from "./real/world.ts";
export * from "./seams.ts";
