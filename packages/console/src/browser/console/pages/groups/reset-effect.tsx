/** What new offsets make a group skip or read again: in total, and for each partition. */
import { formatCount, formatRecordCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { type TableColumn, VirtualizedTable } from "../../parts/long-table.tsx";
import { OffsetsNote } from "../../parts/offsets-note.tsx";

export type PlannedOffset = ApiResult<"planReset">["planned"][number];

export function ResetTable({ label, planned }: { readonly label: string; readonly planned: readonly PlannedOffset[] }) {
  return (
    <>
      <VirtualizedTable label={label} rows={planned} columns={columns} keyOf={keyOf} />
      <OffsetsNote figures="These numbers" />
    </>
  );
}

export function formatResetEffect(planned: readonly PlannedOffset[]): string {
  const skipped = planned.reduce((sum, each) => sum + Math.max(0, movedBy(each)), 0);
  const again = planned.reduce((sum, each) => sum + Math.max(0, -movedBy(each)), 0);
  if (again === 0 && skipped === 0) return "Skips nothing and reads nothing again.";
  if (skipped === 0) return `Reads ${formatRecordCount(again)} again.`;
  return again === 0
    ? `Skips ${formatRecordCount(skipped)}.`
    : `Reads ${formatRecordCount(again)} again and skips ${formatRecordCount(skipped)}.`;
}

/** Positive if records are skipped. */
const movedBy = ({ current, offset }: PlannedOffset): number => (current === null ? 0 : offset - current);
const keyOf = ({ topic, partition }: PlannedOffset): string => `${topic}-${partition}`;

const columns: readonly TableColumn<PlannedOffset>[] = [
  { title: "Partition", width: "minmax(0, 2fr)", cell: ({ topic, partition }) => `${topic} ${partition}` },
  {
    title: "From",
    width: "7rem",
    isAmount: true,
    cell: ({ current }) => (current === null ? "–" : formatCount(current)),
  },
  { title: "To", width: "7rem", isAmount: true, cell: ({ offset }) => <strong>{formatCount(offset)}</strong> },
  { title: "Effect", width: "minmax(0, 2fr)", cell: (planned) => meaningOf(planned) },
  {
    title: "Note",
    width: "minmax(0, 2fr)",
    cell: ({ requestedOffset, offset, startOffset, endOffset }) =>
      requestedOffset === offset ? null : (
        <span className="quiet">
          {formatCount(requestedOffset)} is outside the log, which has {formatCount(startOffset)} to{" "}
          {formatCount(endOffset)}.
        </span>
      ),
  },
];

function meaningOf(planned: PlannedOffset): string {
  const moved = movedBy(planned);
  if (planned.current === null) return "begins here";
  if (moved === 0) return "stays";
  return moved > 0 ? `skips ${formatRecordCount(moved)}` : `reads ${formatRecordCount(-moved)} again`;
}
