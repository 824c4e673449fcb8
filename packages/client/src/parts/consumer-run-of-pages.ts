/** The same name as in `consumer-run.ts`, for web pages: only those that call `run` load it. */
import { importClientModule } from "../import-client-module.ts";
import type * as running from "./consumer-run.ts";

export const loadRunParts: typeof running.loadRunParts = async () =>
  (await importClientModule(() => import("./consumer-run.ts"))).loadRunParts();
