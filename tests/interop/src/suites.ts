/** The suites of `npm run interop`. The files of `suites/` have their rows. */
import { brokerSuites } from "./suites/broker.ts";
import { clientSuites } from "./suites/clients.ts";
import { connectSuites } from "./suites/connect.ts";
import { operationsSuites } from "./suites/operations.ts";
import { packageSuites } from "./suites/package.ts";
import type { Suite } from "./suites/suite.ts";

export type { Suite };

export const suites: readonly Suite[] = [
  packageSuites,
  brokerSuites,
  operationsSuites,
  clientSuites,
  connectSuites,
].flat();
