/** Shows the result of a SELECT: rows in a table as they arrive, or one JSON object per line. */
import { parseStatements } from "@samsa/sql/statements";
import { printUnquotedJson } from "@samsa/values";
import { StartError } from "../../calling/start-error.ts";
import { escapeControlsKeepingLines } from "../../terminal/readable.ts";
import type { SqlPromptScreen } from "../screen.ts";
import { getJsonField } from "../sql-service.ts";
import { columnGap, columnWidthMin, layOutTable, type TableColumn, TableLayout } from "./table.ts";

/** The maximum width of each type's values. Strings and nested types share the remaining width. */
const widthsOfTypes: ReadonlyMap<string, number> = new Map([
  ["BOOLEAN", 5],
  ["INT", 11],
  ["BIGINT", 20],
  ["DOUBLE", 22],
  ["DATE", 10],
  ["TIME", 12],
  ["TIMESTAMP", 23],
  ["time", 15],
  ["timestamp", 26],
  ["timestamptz", 27],
  ["numeric", 32],
  ["uuid", 36],
]);
const numericTypes: ReadonlySet<string> = new Set(["INT", "BIGINT", "DOUBLE", "DECIMAL"]);
/** For output that is not a terminal, which is not truncated. */
const unboundedWidth = 20;
/** For a query that ends, this many rows are buffered to determine the widths of the columns. */
const measuredRows = 1000;

interface ResultColumn extends TableColumn {
  /** Undefined for a share of the remaining width. */
  readonly width: number | undefined;
}

interface ResultRow {
  readonly values: readonly unknown[];
  readonly isDeletion: boolean;
}

/** `isPush`: each row is shown at once, because the next one may take long. Returns the number of rows. */
export async function showQueryRows(
  screen: SqlPromptScreen,
  batches: AsyncIterable<readonly unknown[]>,
  isPush: boolean,
): Promise<number> {
  const rows = new RowsAsText(screen, isPush);
  const warnings: string[] = [];
  const showWarnings = (): void => {
    for (const warning of warnings.splice(0)) screen.writeMessage(`Warning: ${escapeControlsKeepingLines(warning)}`);
  };
  let text = "";
  try {
    for await (const messages of batches) {
      for (const message of messages) {
        const warning = getJsonField(message, "warning");
        if (typeof warning === "string") warnings.push(warning);
        else text += rows.next(message);
      }
      screen.write(text);
      text = "";
      if (isPush) showWarnings();
      await screen.waitForDrain();
    }
  } finally {
    // Also shows the rows that arrived before an error or Ctrl-C.
    screen.write(text + rows.rest());
    showWarnings();
  }
  return rows.count;
}

class RowsAsText {
  count = 0;
  readonly #screen: SqlPromptScreen;
  readonly #isPush: boolean;
  #columns: readonly ResultColumn[] = [];
  #layout: TableLayout | undefined;
  #waiting: ResultRow[] = [];

  constructor(screen: SqlPromptScreen, isPush: boolean) {
    this.#screen = screen;
    this.#isPush = isPush;
  }

  /** Returns the text for the next message of the server. Throws `StartError` if the message is an error. */
  next(message: unknown): string {
    throwIfQueryStreamError(message);
    const schema = getJsonField(getJsonField(message, "header"), "schema");
    if (typeof schema === "string") {
      const types = getJsonField(getJsonField(message, "header"), "postgresqlTypes");
      this.#columns = parseResultColumns(schema).map((column, index) => {
        const type = Array.isArray(types) ? String(types[index]).replace(/^(time\w*)\(\d\)$/, "$1") : "";
        return { ...column, width: widthsOfTypes.get(type) ?? column.width };
      });
      return this.#isPush && !this.#screen.isJson ? this.#begin() : "";
    }
    const row = parseQueryStreamRow(message);
    if (row === undefined) return "";
    this.count++;
    if (this.#screen.isJson) return jsonOf(this.#columns, row);
    if (this.#layout !== undefined) return this.#layout.row(cellsOf(row));
    return this.#waiting.push(row) === measuredRows ? this.#begin() : "";
  }

  rest(): string {
    return this.#waiting.length === 0 ? "" : this.#begin();
  }

  #begin(): string {
    const rows = this.#waiting.map(cellsOf);
    const { width } = this.#screen;
    const layout = this.#isPush ? layoutByTypes(this.#columns, width) : layOutTable(this.#columns, rows, width);
    this.#layout = layout;
    this.#waiting = [];
    return layout.head() + rows.map((cells) => layout.row(cells)).join("");
  }
}

export function throwIfQueryStreamError(message: unknown): void {
  const error =
    getJsonField(message, "errorMessage") ?? (getJsonField(message, "error_code") === undefined ? null : message);
  if (error !== null) throw new StartError(printUnquotedJson(getJsonField(error, "message") ?? error));
}

export function parseQueryStreamRow(message: unknown): ResultRow | undefined {
  const row = getJsonField(message, "row");
  const values = getJsonField(row, "columns");
  return Array.isArray(values) ? { values, isDeletion: getJsonField(row, "tombstone") === true } : undefined;
}

/** `schema` has the syntax of CREATE STREAM, so the parser of SQL is used. */
export function parseResultColumns(schema: string): readonly ResultColumn[] {
  const [source] = parseStatements(`CREATE STREAM result (${schema})`);
  if (source?.type !== "create source") throw new TypeError("the result's schema is not a list of columns");
  return source.columns.map(({ name, dataType }) => ({
    title: name.name,
    // The width includes a sign and a decimal point.
    width: dataType.type === "DECIMAL" ? Number(dataType.precision) + 2 : widthsOfTypes.get(dataType.type),
    isNumeric: numericTypes.has(dataType.type),
  }));
}

function layoutByTypes(columns: readonly ResultColumn[], room: number): TableLayout {
  const known = columns.map(({ width }) => width);
  const taken = known.reduce<number>((sum, width = 0) => sum + width + columnGap.length, 0);
  const share = Math.floor((room - taken) / known.filter((width) => width === undefined).length);
  const ofOthers = room === Number.POSITIVE_INFINITY ? unboundedWidth : Math.max(share, columnWidthMin);
  // Numbers are aligned left here: they are mostly much shorter than the column, and would be far from the previous
  // one.
  const toTheLeft = columns.map(({ title }) => ({ title }));
  const widths = known.map((width = ofOthers) => width);
  return new TableLayout(toTheLeft, widths, room);
}

function cellsOf({ values, isDeletion }: ResultRow): readonly string[] {
  const cells = values.map((value) => (isDeletion && value === null ? "deleted" : printUnquotedJson(value)));
  // If all columns are the key, none is left to show the deletion.
  return isDeletion && !values.includes(null) ? cells.with(0, `deleted ${cells[0]}`) : cells;
}

function jsonOf(columns: readonly ResultColumn[], { values, isDeletion }: ResultRow): string {
  const fields = columns.map(({ title }, index): [string, unknown] => [title, values[index] ?? null]);
  return `${JSON.stringify(Object.fromEntries(isDeletion ? [...fields, ["@deleted", true]] : fields))}\n`;
}
