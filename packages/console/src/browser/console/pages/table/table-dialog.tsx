/** The table of a topic: how complete it is, how other programs read it, and its columns. */
import { formatBytes, formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { CopyButton } from "../../parts/copy-button.tsx";
import { Dialog } from "../../parts/dialog.tsx";
import { MetricList } from "../../parts/figures.tsx";
import { ErrorNotice, type ErrorWithHint } from "../../parts/notices.tsx";
import { buildQuerySnippets } from "./query-snippets.ts";
import "./table.css";

type Table = NonNullable<ApiResult<"describeTable">["table"]>;

interface TableDialogProps {
  readonly topic: string;
  /** Null while the catalog does not have it. */
  readonly table: Table | null;
  /** The URL of the catalog. */
  readonly address: string;
  /** Why the catalog gives no response. */
  readonly error: ErrorWithHint | null;
  readonly close: () => void;
}

export function IcebergTableDialog({ topic, table, address, error, close }: TableDialogProps) {
  return (
    <Dialog title={`The table ${table?.name ?? topic}`} close={close}>
      {error !== null && <ErrorNotice error={error} />}
      {table === null && error === null && (
        <p>The table is not ready. If that takes longer than a minute, see the node's log.</p>
      )}
      {table !== null && <TableStateBadge table={table} address={address} level={3} />}
      <div className="actions">
        <button type="button" className="button" onClick={close}>
          Close
        </button>
      </div>
    </Dialog>
  );
}

interface TableStateProps {
  readonly table: Table;
  readonly address: string;
  /** The level of its headings. */
  readonly level: 2 | 3;
}

export function TableStateBadge({ table, address, level }: TableStateProps) {
  const Title = `h${level}` as const;
  const { name, columns, rows, files, bytes, lag, unfitRows, problem, warnings = [] } = table;
  const { data: shown } = useConsoleInfo();
  const figures = {
    Rows: formatCount(rows),
    Files: formatCount(files),
    Size: formatBytes(bytes),
    Lag: lag === null ? "unknown" : formatCount(lag),
    "Rows that did not fit": formatCount(unfitRows),
  };
  return (
    <>
      {problem !== null && <ErrorNotice error={{ message: problem }} />}
      {warnings.map((message) => (
        <ErrorNotice key={message} error={{ message }} />
      ))}
      <MetricList values={figures} />
      {(lag ?? 0) > 0 && (
        <p className="quiet">The lag is what the table does not have yet. A query through the catalog adds it first.</p>
      )}
      {unfitRows > 0 && (
        <p className="quiet">
          What does not fit into its column is in <code>kafka_unfit</code>.
        </p>
      )}
      {buildQuerySnippets({ address, table: name, userName: shown?.userName ?? null }).map(({ engine, text }) => (
        <section key={engine} className="table-lines" aria-label={engine}>
          <Title>{engine}</Title>
          <CopyButton text={() => text} label={`Copy the lines for ${engine}`} />
          <code>{text}</code>
        </section>
      ))}
      <Title>Columns</Title>
      <ul className="table-columns">
        {columns.map((column) => (
          <li key={column.name}>
            <code>{column.name}</code> <span className="quiet">{column.type}</span>
          </li>
        ))}
      </ul>
    </>
  );
}
