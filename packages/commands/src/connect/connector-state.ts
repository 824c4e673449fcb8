/** Summarizes the state and the progress of a connector for users. */
import type { ListedConnector } from "./connect-service.ts";

/** The state of the connector, unless one of its tasks is worse off. */
export function mostSevereConnectorState({ status: { connector, tasks } }: ListedConnector): string {
  const worst = ["FAILED", "RESTARTING", "UNASSIGNED"].find((state) => tasks.some((task) => task.state === state));
  return connector.state === "RUNNING" ? (worst ?? connector.state) : connector.state;
}

/** How long the oldest record waits that is not written yet. Returns undefined if the worker does not know. */
export function oldestUnwrittenRecordAgeMs({ progress }: ListedConnector, nowMs: number): number | undefined {
  if (progress === undefined) return undefined;
  const { behind_ms: waitingMs, behind_records: records, behind_bytes: bytes, newest_change_ms: newestMs } = progress;
  if (waitingMs !== null) return waitingMs;
  if ((records ?? bytes) === 0) return 0;
  return newestMs === null ? undefined : Math.max(0, nowMs - newestMs);
}

/** Why the connector or its tasks do not run. */
export function connectorFailureReasons({ status: { connector, tasks } }: ListedConnector): readonly string[] {
  return [...new Set([connector, ...tasks].flatMap(({ trace }) => trace ?? []))];
}

/** How many tasks each worker runs, by its address. */
export function countTasksByWorker({ status: { tasks } }: ListedConnector): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { worker_id: worker } of tasks) counts.set(worker, (counts.get(worker) ?? 0) + 1);
  return new Map([...counts].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
