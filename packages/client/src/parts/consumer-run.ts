/** What only `consumer.run` needs, under the name `#consumer-run`. */

import { ConsumerRun } from "../consumer/running/consumer-run.ts";
import { backlogMsMaxOf, withExpectedArguments } from "../consumer/running/run-defaults.ts";

interface RunParts {
  readonly ConsumerRun: typeof ConsumerRun;
  readonly backlogMsMaxOf: typeof backlogMsMaxOf;
  readonly withExpectedArguments: typeof withExpectedArguments;
}

export const loadRunParts = async (): Promise<RunParts> => ({ ConsumerRun, backlogMsMaxOf, withExpectedArguments });
