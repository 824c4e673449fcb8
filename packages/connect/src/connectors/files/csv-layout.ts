/**
 * What a CSV file looks like: its delimiter, and the names of its columns. Spreadsheets write semicolons or tabs in some
 * countries, users add a title above the header, and Excel may have a line `sep=;`.
 */
import { parse } from "csv-parse/sync";
import { csvRowEndPositions } from "./record-ends.ts";
import { withoutByteOrderMark } from "./text-encoding.ts";

export interface CsvLayout {
  readonly delimiter: string;
  readonly columns: readonly string[];
  /** The characters up to the first row of data. */
  readonly start: number;
  /** Rows above the header are skipped, although the first of them may be the real header. */
  readonly hasUnclearTitle: boolean;
  /** The header has gaps, and is followed by a row of texts above numbers. It may name groups of columns. */
  readonly mayHaveSecondHeader: boolean;
  /** The characters that were examined, if they have so few rows that further ones could change the result. */
  readonly sampleLength: number | undefined;
}

const delimiters = [",", ";", "\t", "|"] as const;
const rowsSeen = 10;
/** So many rows of a single column are searched for a table. */
const titleRowsMax = 200;

/** Each row as a list of cells. Rows without any text are left out. Throws if text follows quotes within a cell. */
export function parseCsvRows(text: string, delimiter: string): string[][] {
  const rows = parse(withoutByteOrderMark(text), {
    delimiter,
    record_delimiter: ["\r\n", "\n", "\r"],
    relax_column_count: true,
    relax_quotes: true,
    trim: true,
  }) as string[][];
  return rows.filter((row) => row.some((cell) => cell !== ""));
}

/** Empty if the row is blank, or not written with this delimiter. */
function cellsIn(row: string, delimiter: string): string[] {
  try {
    return parseCsvRows(row, delimiter)[0] ?? [];
  } catch {
    return [];
  }
}

interface DetectionOptions {
  readonly isWhole: boolean;
  readonly delimiter: string | undefined;
  readonly hasHeader: boolean;
  /** Gets a row with its line break. Such a row is never the header. */
  readonly isTitle?: ((row: string) => boolean) | undefined;
}

function mayBeData(cells: readonly string[]): boolean {
  return cells.some((cell) => /^\P{L}*\d/u.test(cell));
}

/** The first rows that are no title. */
function sampleRows(
  text: string,
  delimiter: string,
  { isWhole, isTitle }: DetectionOptions,
): { readonly row: string; readonly end: number }[] {
  const rows = [];
  let start = 0;
  for (const end of csvRowEndPositions(text, delimiter, isWhole)) {
    const row = text.slice(start, end);
    start = end;
    if (isTitle?.(row) !== true && rows.push({ row, end }) === rowsSeen) break;
  }
  return rows;
}

/** `head`: the beginning of the file. Returns undefined if its header is not complete yet. */
export function detectCsvLayout(head: string, options: DetectionOptions): CsvLayout | undefined {
  const { delimiter: given, hasHeader } = options;
  const declared = /^\uFEFF?sep=(.)(?:\r\n|\r|\n)/i.exec(head);
  const offset = declared?.[0].length ?? 0;
  const text = head.slice(offset);
  const delimiter = given ?? declared?.[1] ?? likelyDelimiter(text, options);
  const rows = sampleRows(text, delimiter, options).map(({ row, end }) => {
    const cells = cellsIn(row, delimiter);
    return { row, cells, end, filled: cells.filter((cell) => cell !== "").length };
  });
  const widest = Math.max(0, ...rows.map(({ filled }) => filled));
  const header = rows.find(
    // pandas writes no name for its index, so its header for one column has only one name.
    ({ cells, filled }) => filled > (widest > 1 ? 1 : 0) || (widest === 2 && cells.length === 2 && cells[0] === ""),
  );
  if (header === undefined) return undefined;
  // A logger can write its comments long before its header.
  const hasOnlyComments = rows.every(
    ({ cells, filled }) => filled === 0 || (filled === 1 && cells[0]?.startsWith("#")),
  );
  const sampleLength = rows.length < rowsSeen && !hasOnlyComments ? offset + (rows.at(-1)?.end ?? 0) : undefined;
  const common = { delimiter, hasUnclearTitle: false, mayHaveSecondHeader: false, sampleLength };
  if (!hasHeader) {
    const first = rows.find(({ filled }) => filled > 0) ?? header;
    const titleLength = options.isTitle === undefined ? 0 : first.end - first.row.length;
    return { ...common, columns: columnNames(header.cells.map(() => "")), start: offset + titleLength };
  }
  const title = rows.find(({ end, filled }) => filled > 0 && end < header.end);
  const below = rows.filter(({ end, filled }) => filled > 0 && end > header.end);
  // Single cells below a table are its footer.
  const isTable = below[0]?.cells.length === header.cells.length;
  const isSingleColumn =
    !isTable && title?.cells.length === 1 && below.filter(({ cells }) => cells.length === 1).length > below.length / 2;
  if (isSingleColumn) {
    const own = given ?? declared?.[1] ?? ",";
    return { ...common, delimiter: own, columns: title.cells, start: offset + title.end };
  }
  // A spreadsheet gives a title as many cells as the header has. pandas leaves the first names empty.
  const hasUnclearTitle =
    title !== undefined && (title.cells.length <= 2 || title.cells[0] === "" || mayBeData(header.cells));
  const [second = [], third = []] = below.map(({ cells }) => cells);
  const mayHaveSecondHeader =
    isTable && header.cells.includes("", 1) && !second.includes("") && !mayBeData(second) && mayBeData(third);
  const columns = columnNames(header.cells);
  return { ...common, columns, start: offset + header.end, hasUnclearTitle, mayHaveSecondHeader };
}

/** For a detected delimiter: returns a warning if another one fits too. */
export function unclearDelimiterWarning(
  path: string,
  head: string,
  layout: CsvLayout,
  isWhole: boolean,
): string | undefined {
  if (/^\uFEFF?sep=/i.test(head)) return undefined;
  const isSingleColumn = layout.columns.length === 1;
  const rows: string[] = [];
  let start = 0;
  for (const end of csvRowEndPositions(head, layout.delimiter, isWhole)) {
    const unquoted = head.slice(start, end).replace(/"[^"]*"/g, "");
    start = end;
    if (end < layout.start || unquoted.trim() === "") continue;
    if (rows.push(unquoted) === (isSingleColumn ? titleRowsMax : rowsSeen)) break;
  }
  const settingOf = (delimiter: string): string => (delimiter === "\t" ? "tab" : `'${delimiter}'`);
  const own = settingOf(layout.delimiter);
  const alsoFits = (other: string): string =>
    `The rows of ${path} are split at ${own}, but another delimiter fits as well. Set delimiter=${settingOf(other)} or delimiter=${own}.`;
  if (isSingleColumn && /[;|]/.test(layout.delimiter) && !head.slice(0, layout.start).includes(layout.delimiter))
    return alsoFits(",");
  for (const other of delimiters.filter((each) => each !== layout.delimiter)) {
    // Commas between digits do not count, because numbers have them.
    if (other === "," && !rows.every((row) => /(?<!\d),|,(?!\d)/.test(row))) continue;
    const counts = rows.map((row) => row.split(other).length);
    if (layout.start === 0 && rows.length === 1 && counts[0] !== 1) return alsoFits(other);
    const fits = counts.slice(1).map((count, index) => count > 1 && count === counts[index]);
    if (!fits.includes(true)) continue;
    if (isSingleColumn)
      return `${path} is read as a single column, but some rows look like a table with the delimiter ${settingOf(other)}. If they are one, remove the rows above its header. Otherwise set delimiter=','.`;
    if (!fits.includes(false)) return alsoFits(other);
  }
  return undefined;
}

/** Many programs write tab-separated cells without quoting, so a cell can begin with a quote that belongs to its text. */
export function joinedRowsWarning(path: string, text: string, { delimiter }: CsvLayout): string | undefined {
  if (delimiter !== "\t" || !text.includes('"')) return undefined;
  const ends = [...csvRowEndPositions(text, delimiter, true)];
  const isJoined = (row: string): boolean =>
    /[\r\n]./.test(row) && cellsIn(row, delimiter).some((cell) => cell.includes("\t") && /[\r\n]/.test(cell));
  return ends.some((end, index) => isJoined(text.slice(ends[index - 1] ?? 0, end)))
    ? `A cell of ${path} has tabs and line breaks between quotes, so several rows may have become one. If the file has no quoting, read it with format=lines.`
    : undefined;
}

/** The one that most rows have equally often. */
function likelyDelimiter(text: string, options: DetectionOptions): string {
  const scores = delimiters.map((delimiter) => {
    const counts = new Map<number, number>();
    for (const { row } of sampleRows(text, delimiter, options)) {
      const count = cellsIn(row, delimiter).length - 1;
      if (count > 0) counts.set(count, (counts.get(count) ?? 0) + 1);
    }
    return { delimiter, score: Math.max(0, ...Array.from(counts, ([count, rowsWithIt]) => rowsWithIt * 1000 + count)) };
  });
  return scores.toSorted((a, b) => b.score - a.score)[0]?.delimiter ?? ",";
}

/** Columns without a name are called by their number, and a second one of the same name gets a number, too. */
function columnNames(cells: readonly string[]): string[] {
  const names = new Set<string>();
  const last = cells.findLastIndex((cell) => cell !== "");
  const named = last < 0 ? cells : cells.slice(0, last + 1);
  for (const [index, cell] of named.entries()) {
    const requested = cell === "" ? `column_${index + 1}` : cell;
    let name = requested;
    for (let number = 2; names.has(name); number++) name = `${requested}_${number}`;
    names.add(name);
  }
  return [...names];
}
