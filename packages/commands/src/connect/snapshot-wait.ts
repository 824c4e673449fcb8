/** Waits for the snapshot of a database source, and prints its progress. */
import { setTimeout as sleep } from "node:timers/promises";
import { blockedSourceDetails, type OwnedProblem, problemsPath } from "@samsa/health/problems";
import type { SourceSnapshots } from "@samsa/health/verification";
import { createProgressPrinter } from "../terminal/progress.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type ConnectRestClient, connectorPath, type ListedConnector } from "./connect-service.ts";
import { mostSevereConnectorState } from "./connector-state.ts";
import { formatSnapshotProgress } from "./connector-table.ts";

const pollIntervalMs = 1000;
/** A task finds an added table within seconds, unless it cannot read it. */
const discoveryPollsMax = 30;
/** PostgreSQL releases the slot of a machine that has vanished after `wal_sender_timeout`, which is a minute. */
const retryingPollsMax = 90;

export async function connectorsNamed(
  service: ConnectRestClient,
  names: readonly string[],
): Promise<ListedConnector[]> {
  const all = await service.request<Record<string, ListedConnector>>(
    "GET",
    "/connectors?expand=status&expand=progress",
  );
  return names.flatMap((name) => all[name] ?? []);
}

/** Returns the tables, or undefined if the source does not run. With `endsAtRetry`, that includes one that keeps failing. */
export async function waitForSnapshot(
  service: ConnectRestClient,
  name: string,
  terminal: Terminal,
  { endsAtRetry = false } = {},
): Promise<readonly string[] | undefined> {
  let retryingPolls = 0;
  const print = createProgressPrinter(terminal);
  let hasBegun = false;
  for (let poll = 0; ; poll++, await sleep(pollIntervalMs)) {
    // In this order, the snapshots are no older than the lag.
    const [source] = await connectorsNamed(service, [name]);
    const {
      tables,
      unfinished,
      unseen = [],
    } = await service.request<SourceSnapshots>("GET", `${connectorPath(name)}/snapshots`);
    const state = source && mostSevereConnectorState(source);
    if (source === undefined || state === "FAILED" || state === "STOPPED" || state === "PAUSED") return undefined;
    retryingPolls = state === "RESTARTING" ? retryingPolls + 1 : 0;
    if (endsAtRetry && retryingPolls > retryingPollsMax) return undefined;
    // A new source has the finished snapshot of a deleted one with its name, until it finds that position lost.
    hasBegun ||=
      unfinished.length > 0 || (source.progress?.behind_records ?? source.progress?.behind_bytes ?? null) !== null;
    const uncertain = hasBegun ? unseen : tables;
    const awaited = new Set([...unfinished, ...(poll < discoveryPollsMax ? uncertain : [])]);
    if (awaited.size === 0 && state === "RUNNING") return tables.filter((table) => !unseen.includes(table));
    const progress = formatSnapshotProgress({
      rows: source.progress?.records ?? 0,
      estimated_rows: null,
      left_ms: null,
      ...source.progress?.snapshot,
      // Earlier snapshots can have read some of them.
      tables: tables.length,
      tables_done: tables.length - awaited.size,
    });
    const trace = source.status.tasks[0]?.trace ?? "";
    const reasons =
      state !== "RUNNING" ? [`The source is ${state}. ${trace}`] : trace ? await findBlockers(service, name) : [];
    print(`Snapshot: ${progress}.${reasons.length === 0 ? "" : ` ${reasons.join("\n")}`}`);
  }
}

async function findBlockers(service: ConnectRestClient, name: string): Promise<string[]> {
  return blockedSourceDetails(await service.request<readonly OwnedProblem[]>("GET", problemsPath), name);
}
