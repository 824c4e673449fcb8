/** Formats aligned tables, with numbers on the right and text on the left. */
import { escapeControlCharacters } from "./readable.ts";

export type TableColumns<Row> = Readonly<Record<string, (row: Row) => string | number>>;

/** Replaces a value that a broker has not reported. The reason is printed to standard error. */
export const unknownCellText = "unknown";

const gap = "  ";
/** A number, optionally with a unit. */
const numberPattern = /^-?\d+(\.\d+)?( [A-Za-z]+)?$/;
const placeholders: ReadonlySet<string> = new Set(["-", unknownCellText]);

/** Returns the table with a header line and a final line feed; an empty string if there are no rows. */
export function formatTable<Row>(rows: readonly Row[], columns: TableColumns<Row>): string {
  if (rows.length === 0) return "";
  const all = Object.entries(columns).map(([title, cellOf]) => {
    const cells = rows.map((row) => escapeControlCharacters(String(cellOf(row))));
    const isNumeric =
      cells.some((cell) => numberPattern.test(cell)) &&
      cells.every((cell) => placeholders.has(cell) || numberPattern.test(cell));
    const width = Math.max(title.length, ...cells.map((cell) => cell.length));
    return [title, ...cells].map((cell) => (isNumeric ? cell.padStart(width) : cell.padEnd(width)));
  });
  const lineCount = rows.length + 1;
  const lines = Array.from({ length: lineCount }, (_, line) =>
    all
      .map((column) => column[line])
      .join(gap)
      .trimEnd(),
  );
  return `${lines.join("\n")}\n`;
}
