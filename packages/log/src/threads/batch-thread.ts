/** The entry file of the worker threads. */
import { serveWorkerProgram } from "@samsa/env";
import { batchProgram } from "./batch-program.ts";

serveWorkerProgram(batchProgram);
