/** The tables of a database source, their copies, and the results of a verification. */

import { type CopyResult, describeCopyResult, type TableCopies } from "@samsa/health/verification";
import { useState, useTransition } from "react";
import { Link } from "wouter";
import { formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { StatusBadge } from "../../parts/status.tsx";
import { useApi } from "../../reading.ts";
import type { Connector } from "./format-connector.ts";

/** The worker opens the database for each list, except during a snapshot. */
const refreshMs = { snapshot: 2000, idle: 30_000, verification: 500 };

/** The worst first. */
const looks: Readonly<Record<CopyResult["state"], readonly [name: string, style: string]>> = {
  different: ["Different", "mark bad"],
  failed: ["Failed", "mark bad"],
  "not compared": ["Not compared", "mark warn"],
  skipped: ["Skipped", "mark"],
  repaired: ["Repaired", "mark good"],
  equal: ["Equal", "mark good"],
};

interface Row extends TableCopies {
  /** Empty if the table has none. */
  readonly copy: string;
  readonly hasFailed: boolean;
  readonly sink: Connector | undefined;
  readonly result: CopyResult | undefined;
}

const rankOf = ({ result, hasFailed }: Row): number =>
  Object.keys(looks).indexOf(result?.state ?? (hasFailed ? "failed" : "skipped"));

const columns: readonly TableColumn<Row>[] = [
  {
    title: "Table",
    width: "minmax(0, 2fr)",
    cell: ({ table, topic }) => <Link href={`/topics/${nameToPathSegment(topic)}`}>{table}</Link>,
  },
  {
    title: "Copy",
    width: "minmax(0, 2fr)",
    cell: ({ copy, sink }) =>
      sink ? (
        <Link href={`/connectors/${nameToPathSegment(copy)}`}>{copy}</Link>
      ) : copy === "tables" ? (
        "Iceberg table"
      ) : (
        copy || "None"
      ),
  },
  {
    title: "State",
    width: "minmax(0, 1.5fr)",
    cell({ is_snapshot_done: isDone, sink, hasFailed }) {
      if (hasFailed) return <span className="mark bad">Failed</span>;
      if (!isDone) return <span className="mark warn">Snapshot</span>;
      return sink && <StatusBadge status={sink.status} />;
    },
  },
  {
    title: "Rows",
    width: "6rem",
    isAmount: true,
    cell: ({ result }) => result?.rows !== undefined && formatCount(result.rows),
  },
  {
    title: "Verification",
    width: "minmax(0, 3.5fr)",
    cell: ({ result }) =>
      result && (
        <>
          <span className={looks[result.state][1]}>{looks[result.state][0]}</span>
          {describeCopyResult(result).map((line) => (
            <p key={line} className="reason">
              {line}
            </p>
          ))}
        </>
      ),
  },
];

function useVerification(connector: string) {
  const [started, setStarted] = useState<{ readonly report?: ApiResult<"verifyCopies">; readonly error?: Error }>({});
  const [isStarting, startTransition] = useTransition();
  const id = started.report?.id;
  const polled = useApi("verifyCopies", id === undefined ? undefined : { connector, id }, {
    refreshMs: (last) => !last?.is_done && refreshMs.verification,
    // The worker ends a verification that nobody polls.
    refreshesWhenHidden: true,
  });
  const report = polled.data ?? started.report;
  const error = started.error ?? polled.error ?? (report?.error === undefined ? null : new Error(report.error));
  const start = (): void => {
    setStarted({});
    startTransition(() =>
      callApi("verifyCopies", { connector }).then(
        (first) => setStarted({ report: first }),
        (failure: Error) => setStarted({ error: failure }),
      ),
    );
  };
  return { start, report, error, isRunning: isStarting || (report?.is_done === false && !error) };
}

function summaryOf(results: readonly CopyResult[]): string {
  const counts = Array.from(
    Map.groupBy(results, ({ state }) => state),
    ([state, all]) => `${formatCount(all.length)} ${state}`,
  );
  return counts.length === 0 ? "Compares each row of the database with its copies." : `Copies: ${counts.join(", ")}.`;
}

/** Shows nothing for a source without tables. */
export function SourceCopies({ connector, all }: { readonly connector: string; readonly all: readonly Connector[] }) {
  // A copy that repairs itself begins a snapshot without a request.
  const isReading = all.some(({ name, progress }) => name === connector && progress?.snapshot !== undefined);
  const reading = useApi(
    "listCopies",
    { connector },
    {
      refreshMs: (last) =>
        isReading || last?.some((each) => !each.is_snapshot_done) ? refreshMs.snapshot : refreshMs.idle,
    },
  );
  const { data: tables = [] } = reading;
  const notice = reading.error && <ReadingNotice of={reading} what="the tables" />;
  const { start, report, error, isRunning } = useVerification(connector);
  const mayChange = useCanModifyCluster();
  if (tables.length === 0) return notice;
  const results = report?.results ?? [];
  const byTable = Map.groupBy(results, ({ table }) => table);
  const rows = tables.flatMap((table) =>
    (table.copies.length > 0 ? table.copies : [{ name: "", has_failed: false }]).map(
      ({ name: copy, has_failed: hasFailed }): Row => ({
        ...table,
        copy,
        hasFailed,
        sink: all.find(({ name }) => name === copy),
        result: byTable.get(table.table)?.find((each) => each.copy === copy || each.copy === ""),
      }),
    ),
  );
  return (
    <section className="stack" aria-label="Tables and copies">
      <h2>Tables and copies</h2>
      {notice}
      {mayChange && (
        <div className="actions verification">
          <button type="button" className="button main" disabled={isRunning} onClick={start}>
            Verify the copies
          </button>
          <p role="status" className="quiet">
            {isRunning
              ? `${formatCount(report?.rows ?? 0)} rows read, ${report?.activity ?? "starting"}. Keep this page open.`
              : summaryOf(results)}
          </p>
        </div>
      )}
      {error !== null && <ErrorNotice error={error} />}
      {results.some(({ state }) => state === "different") && (
        <div>
          <p>This command repairs the copies. It also deletes rows that other programs have added to them.</p>
          <ClusterCommandSnippet words={["connect", "verify", connector, "--repair"]} />
        </div>
      )}
      <VirtualizedTable
        label="Copies"
        rows={rows.sort((a, b) => rankOf(a) - rankOf(b))}
        columns={columns}
        keyOf={({ table, copy }) => `${table} ${copy}`}
      />
    </section>
  );
}
