/** The results of statements: texts, warnings, and the rows of a query, which can be saved. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { useRef } from "react";
import type { SqlRunState } from "../../../../server/live/run-sql.ts";
import { formatCount } from "../../../look/format.ts";
import { formatResultCell, formatSqlResultFile, type SqlResultFileFormat, sqlResultFileName } from "./result-file.ts";

const formats = { csv: "CSV", jsonl: "JSON Lines" } as const;
const rowHeight = 33;
/** The saved file has the whole value. */
const cellLengthMax = 1000;

export function SqlResult({ result }: { readonly result: SqlRunState }) {
  const { texts, warnings, columns, error, status } = result;
  return (
    <>
      {texts.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by the keyboard
        <section className="scroll panel" aria-label="Results of the statements" tabIndex={0}>
          <pre className="sql-texts">{texts.join("\n\n")}</pre>
        </section>
      )}
      {error !== null && (
        <pre className="notice trouble sql-message" role="alert">
          {error}
        </pre>
      )}
      {warnings.length > 0 && <pre className="notice warning sql-message">{warnings.join("\n")}</pre>}
      {columns === null && (status === "running" || status === "stopped") && (
        <p className="quiet" role="status">
          {status === "running" ? "Running …" : "Stopped. The server may still execute the last statement."}
        </p>
      )}
      {columns !== null && (
        <>
          <div className="find-line sql-status">
            <p role="status" aria-live={status === "running" ? "off" : "polite"}>
              {formatStatus(result)}
            </p>
            <div className="actions">
              {(["csv", "jsonl"] as const).map((format) => (
                <button key={format} type="button" className="button" onClick={() => save(result, format)}>
                  Save as {formats[format]}
                </button>
              ))}
            </div>
          </div>
          <Rows result={result} />
        </>
      )}
    </>
  );
}

function formatStatus({ status, rows, rowCount, isPush }: SqlRunState): string {
  const count = `${formatCount(rowCount)} row${rowCount === 1 ? "" : "s"}`;
  if (status === "limit") return `Only the first ${count} are shown and saved. samsa sql returns all of them.`;
  const state = { running: "Running: ", stopped: "Stopped after ", failed: "Failed after ", done: "" }[status];
  const cut = rows.length < rowCount ? ` Only the newest ${formatCount(rows.length)} are shown and saved.` : "";
  return `${state}${count}${isPush && rowCount > 1 ? ", the newest first" : ""}.${cut}`;
}

function save(result: SqlRunState, format: SqlResultFileFormat): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(
    new Blob([formatSqlResultFile(result, format)], { type: "application/octet-stream" }),
  );
  link.download = sqlResultFileName(result, format);
  link.click();
  URL.revokeObjectURL(link.href);
}

function Rows({ result: { columns, rows, rowCount, isPush } }: { readonly result: SqlRunState }) {
  const scrolled = useRef<HTMLElement>(null);
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => scrolled.current,
    estimateSize: () => rowHeight,
    overscan: 10,
  });
  const items = virtual.getVirtualItems();
  const gaps = [items[0]?.start ?? 0, virtual.getTotalSize() - (items.at(-1)?.end ?? 0)];
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by the keyboard
    <section ref={scrolled} className="sql-rows panel" aria-label="Rows" tabIndex={0}>
      <table aria-rowcount={rows.length + 1}>
        <thead>
          <tr>
            <th className="amount">Row</th>
            {columns?.map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {gaps[0] !== 0 && <tr style={{ height: gaps[0] }} />}
          {items.map(({ index }) => {
            const at = isPush ? rows.length - 1 - index : index;
            const { values = [], isDeletion = false } = rows[at] ?? {};
            const number = rowCount - rows.length + at + 1;
            return (
              <tr key={number} aria-rowindex={index + 2} style={{ height: rowHeight }}>
                <td className="amount quiet">
                  {isDeletion && !values.includes("null") && "deleted "}
                  {formatCount(number)}
                </td>
                {columns?.map((name, column) => (
                  <Cell key={name} json={values[column] ?? "null"} isDeletion={isDeletion} />
                ))}
              </tr>
            );
          })}
          {gaps[1] !== 0 && <tr style={{ height: gaps[1] }} />}
        </tbody>
      </table>
    </section>
  );
}

function Cell({ json, isDeletion }: { readonly json: string; readonly isDeletion: boolean }) {
  if (json === "null") return <td className="quiet sql-null">{isDeletion ? "deleted" : "NULL"}</td>;
  const text = formatResultCell(json);
  const shown = text.length > cellLengthMax ? `${text.slice(0, cellLengthMax)}…` : text;
  // All rows have one line, because their places are computed from their height.
  return <td title={shown}>{shown.replaceAll(/\r\n?|\n/g, "↵")}</td>;
}
