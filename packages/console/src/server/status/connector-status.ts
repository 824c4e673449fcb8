/** The connectors with their statuses. */
import { readableDuration } from "@samsa/env";
import { type Problem, problemKinds } from "@samsa/health/problems";
import type { ConnectorSummary, ConnectWorker, ConsoleContext } from "../context.ts";
import { readConnectorProblems } from "./known-problems.ts";
import {
  currentMsMax,
  type KnownProblems,
  notCurrent,
  type Status,
  statusesOfOwner,
  statusOf,
  worstStatus,
} from "./status.ts";

export interface ConnectorWithStatus extends ConnectorSummary {
  readonly status: Status;
}

export async function readConnectors(context: ConsoleContext, worker: ConnectWorker): Promise<ConnectorWithStatus[]> {
  const [connectors, problems] = await Promise.all([worker.list(), readConnectorProblems(context)]);
  const nowMs = context.clock.nowMs();
  const all = connectors.map((connector) => ({ ...connector, status: connectorStatus(connector, problems, nowMs) }));
  // A source whose database is frozen still publishes its progress, so its sinks have no problem of their own.
  const late = all.filter(({ type, status }) => type === "source" && status.label === notCurrent);
  return all.map((sink) => {
    const source =
      sink.type === "sink" && late.find(({ topics }) => topics.some((topic) => sink.topics.includes(topic)));
    if (!source) return sink;
    const waiting = statusOf("warning", notCurrent, `It waits for the connector ${source.name}.`);
    return { ...sink, status: worstStatus(sink.status, waiting) };
  });
}

const idle = "It copies nothing until it is resumed.";

export function connectorStatus(connector: ConnectorSummary, problems: KnownProblems, nowMs: number): Status {
  const { name, state, reasons, progress } = connector;
  if (state === "FAILED") return statusOf("failure", "Failed", ...reasons);
  if (state === "RESTARTING") return statusOf("failure", "Retrying", ...reasons);
  if (state === "STOPPED") return statusOf("warning", "Stopped", idle);
  if (state === "PAUSED") return statusOf("warning", "Paused", idle);
  if (state === "UNASSIGNED") return statusOf("warning", "Starting", "No worker runs it yet.");
  if (state !== "RUNNING") return statusOf("warning", state, ...reasons);
  // The state is newer than the problems, which are shared for a while.
  const current: KnownProblems =
    "failure" in problems ? problems : { of: (owner) => problems.of(owner).filter((each) => !isOfState(each)) };
  const isRepairing = progress?.snapshot !== undefined && "of" in current && current.of(name).some(endsWithSnapshot);
  return worstStatus(
    isRepairing
      ? statusOf("warning", "Repairing", "It reads tables again, whose copies can differ until then.")
      : progressStatus(connector, nowMs),
    ...statusesOfOwner(current, name),
  );
}

const isOfState = ({ code }: Problem): boolean => code === "connector-failed" || code === "connector-retrying";

const endsWithSnapshot = ({ code }: Problem): boolean => ["snapshot", "truncation"].includes(problemKinds[code].ends);

function progressStatus({ type, isStalled, completeMs, progress }: ConnectorSummary, nowMs: number): Status {
  if (isStalled) return statusOf("warning", "Behind", "Records have been waiting for its target system.");
  const ageMs = type === "source" && progress?.snapshot === undefined ? nowMs - (completeMs ?? nowMs) : 0;
  if (ageMs < currentMsMax) return statusOf("ok", "Running");
  const reason = `It has what its database had committed ${readableDuration(ageMs)} ago. The database does not respond, or the connector is behind.`;
  return statusOf("warning", notCurrent, reason);
}
