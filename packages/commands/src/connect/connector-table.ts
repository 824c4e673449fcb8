/** Connectors as a table, and below it their snapshots, and why some of them do not run. */
import { formatCount } from "@samsa/health";
import { readableDuration, readableSize } from "../terminal/readable.ts";
import { formatTable, type TableColumns } from "../terminal/table.ts";
import type { ListedConnector, SnapshotProgress } from "./connect-service.ts";
import {
  connectorFailureReasons,
  countTasksByWorker,
  mostSevereConnectorState,
  oldestUnwrittenRecordAgeMs,
} from "./connector-state.ts";

export function formatConnectorTable(connectors: readonly ListedConnector[], nowMs: number): string {
  const states: TableColumns<ListedConnector> = {
    NAME: ({ status }) => status.name,
    TYPE: ({ status }) => status.type,
    STATE: mostSevereConnectorState,
    TASKS: ({ status }) => status.tasks.length,
  };
  // Kafka's workers do not report it.
  const isKnown = connectors.some(({ progress }) => progress !== undefined);
  const hasSeveralWorkers = new Set(connectors.flatMap((each) => [...countTasksByWorker(each).keys()])).size > 1;
  const shown = formatTable(connectors, {
    ...states,
    ...(isKnown ? progressColumns(nowMs) : {}),
    ...(hasSeveralWorkers ? { "TASKS AT": workersInWords } : {}),
  });
  const reasons = connectors.flatMap((each) =>
    connectorFailureReasons(each).map((reason) => `\n${each.status.name}: ${reason}\n`),
  );
  const snapshots = connectors.map(({ status, progress }) =>
    progress?.snapshot ? `\nSnapshot of ${status.name}: ${formatSnapshotProgress(progress.snapshot)}.\n` : "",
  );
  return shown + snapshots.join("") + reasons.join("");
}

/** Such as `1 of 4 tables, 250,000 of about 1,000,000 rows, about 30 s left`. */
export function formatSnapshotProgress(snapshot: SnapshotProgress): string {
  const { tables, tables_done: tablesDone, rows, estimated_rows: estimatedRows, left_ms: leftMs } = snapshot;
  const read = estimatedRows === null ? "" : `${rows.toLocaleString("en")} of about `;
  const left = leftMs === null ? "" : `, about ${readableDuration(Math.ceil(leftMs / 1000) * 1000)} left`;
  return `${tablesDone} of ${formatCount(tables, "table", "en")}, ${read}${formatCount(estimatedRows ?? rows, "row", "en")}${left}`;
}

function progressColumns(nowMs: number): TableColumns<ListedConnector> {
  return {
    RECORDS: ({ progress }) => progress?.records ?? "-",
    SKIPPED: ({ progress }) => progress?.skipped ?? "-",
    BEHIND: ({ progress }) => {
      if (progress === undefined) return "-";
      if (progress.behind_records !== null) return progress.behind_records;
      return progress.behind_bytes === null ? "unknown" : readableSize(progress.behind_bytes);
    },
    AGE: (connector) => {
      const waitingMs = oldestUnwrittenRecordAgeMs(connector, nowMs);
      return waitingMs === undefined ? "-" : readableDuration(waitingMs);
    },
  };
}

/** Such as `connect-1:8083 (2), connect-2:8083`. */
function workersInWords(connector: ListedConnector): string {
  const workers = [...countTasksByWorker(connector)];
  return workers.map(([worker, tasks]) => (tasks === 1 ? worker : `${worker} (${tasks})`)).join(", ");
}
