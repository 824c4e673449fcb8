/** A worker program for the tests, which is also its own entry file. */
import { isMainThread } from "node:worker_threads";
import type { WorkerProgram } from "../../worker-threads.ts";
import { serveWorkerProgram } from "./worker-thread.ts";

export const testProgram: WorkerProgram<"echo" | "throw" | "exit", string> = {
  name: "test-program",
  moduleUrl: import.meta.url,
  handle(input, request) {
    if (request === "throw") throw new Error("broken");
    if (request === "exit") process.exit(3);
    return input.toString();
  },
};

if (!isMainThread) serveWorkerProgram(testProgram);
