/** The page's texts for connectors. */
import { advisesRepair } from "@samsa/health/finding-command";
import { formatBytes, formatCount, formatDuration, formatRecordCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";

export type Connector = ApiResult<"listConnectors">[number];

export const isConnectorIdle = ({ state }: Connector): boolean => state === "STOPPED" || state === "PAUSED";

/** Frames of a Java stack trace, which Kafka's workers report. */
const stackFrame = /^\s+(at [\w$.<>/@]+\(|\.\.\. \d+ (more|common))/;

/** The messages in the trace of a failed connector, without the frames of its stack. */
export function extractTraceMessages(trace: string): string {
  const lines = trace.split("\n").filter((line) => !stackFrame.test(line));
  return lines.join("\n").trim();
}

/** How far a connector is behind, such as `1,204 records, 3 minutes`, or how far its snapshot is. */
export function formatConnectorLag({ progress, state, status }: Connector): string {
  if (progress === null) return "";
  const { behindRecords, behindBytes, waitingMs, snapshot } = progress;
  if (snapshot !== undefined) {
    const { rows, estimatedRows, leftMs } = snapshot;
    const done = estimatedRows === null ? formatRecordCount(rows) : `${Math.floor((100 * rows) / estimatedRows)} %`;
    return `snapshot: ${done}${leftMs === null ? "" : `, ${formatDuration(Math.ceil(leftMs / 1000) * 1000)} left`}`;
  }
  if (behindRecords === null && behindBytes === null) return "unknown";
  const isNothing = behindRecords === 0 || (behindRecords === null && behindBytes === 0);
  // A source that does not hear from its database knows of no changes.
  const isGuess = state === "RESTARTING" || status.label === "Not current";
  if (isNothing) return isGuess ? "unknown" : "nothing";
  const amount =
    behindRecords === null
      ? behindBytes !== null && formatBytes(behindBytes)
      : `${formatCount(behindRecords)} record${behindRecords === 1 ? "" : "s"}`;
  return [amount, waitingMs !== null && formatDuration(waitingMs)].filter(Boolean).join(", ");
}

export function needsRepair({ status, reasons }: Connector): boolean {
  return [...status.reasons, ...reasons].some(advisesRepair);
}
