/** `samsa streams rebuild`: shows the plan, asks for a confirmation, and applies it. */
import type { Kafka } from "@samsa/client";
import { defaultStateDirectory, type RebuildPlan, rebuild } from "@samsa/streams/admin";
import { InvalidArgumentError } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { type DryRunOptions, dryRunNotice } from "../cluster-command/dry-run.ts";
import { promptForConfirmation } from "../terminal/confirm.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { formatTimestamp } from "../terminal/time.ts";
import type { StreamsOptions } from "./options.ts";

export interface RebuildOptions extends StreamsOptions, DryRunOptions {
  readonly from?: number;
  readonly fromStart?: readonly string[];
  readonly fromEnd?: readonly string[];
  readonly stateDirectory?: string;
  readonly acceptMovedKeys?: true;
  readonly acceptLostRecords?: true;
  readonly yes?: true;
}

export async function rebuildApplication(
  terminal: Terminal,
  kafka: Kafka,
  applicationId: string,
  options: RebuildOptions,
): Promise<void> {
  const { from: fromMs, fromStart, fromEnd, stateDirectory = defaultStateDirectory, timeout: timeoutMs } = options;
  const request = {
    kafka,
    applicationId,
    timeoutMs,
    fromMs,
    fromStart,
    fromEnd,
    acceptMovedKeys: options.acceptMovedKeys,
    acceptLostRecords: options.acceptLostRecords,
    stateDirectory: resolveFromCallerDirectory(stateDirectory),
  };
  const isPreview = options.dryRun === true || options.yes !== true;
  const plan = await rebuild({ ...request, dryRun: isPreview });
  printResult(terminal, options, plan, () => formatPlan(plan, fromMs));
  for (const warning of plan.warnings) terminal.writeMessage(warning);
  if (plan.instances > 0)
    terminal.writeMessage(`The group still has members. A rebuild is refused while ${applicationId} is running.`);
  if (options.dryRun === true) return terminal.writeMessage(dryRunNotice);
  if (isPreview) {
    if (!(await promptForConfirmation(terminal, `Rebuild ${applicationId}?`)))
      throw new StartError("Nothing was changed. --yes rebuilds the application without confirmation.");
    await rebuild(request);
  }
  terminal.writeMessage(`${applicationId} is reset. Start it to compute its results again.`);
}

function formatPlan({ inputs, deletedTopics, outputs }: RebuildPlan, fromMs = 0): string {
  const rows = [
    ...inputs.map(({ topic, from, records }) => ({
      topic,
      effect: `read from ${from === "time" ? formatTimestamp(fromMs) : `the ${from}`}: ${records} record${records === 1 ? "" : "s"}`,
    })),
    ...deletedTopics.map((topic) => ({ topic, effect: "deleted" })),
    ...outputs.map((topic) => ({ topic, effect: "written again, after its present records" })),
  ];
  return formatTable(rows, { TOPIC: ({ topic }) => topic, EFFECT: ({ effect }) => effect });
}

/** `Date.parse` alone accepts nearly any number, and uses the local time zone. */
export function parseTime(text: string): number {
  const [, day, time = "00:00", zone = "Z"] =
    /^(\d{4}-\d\d-\d\d)(?:[T ]([\d:.]+)(Z|[+-]\d\d:?\d\d)?)?$/.exec(text) ?? [];
  const timeMs = Date.parse(`${day}T${time}${zone}`);
  if (Number.isNaN(timeMs)) throw new InvalidArgumentError("Expected a time such as 2026-12-31T23:00.");
  return timeMs;
}
