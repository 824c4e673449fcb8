/** Hints for the errors of COPY FROM: a wrong delimiter, a header among the rows, or a formatted number. */
import type { CopyFormat } from "./copy-format.ts";
import { splitFields } from "./split-rows.ts";

const delimiters: ReadonlyMap<string, string> = new Map([
  [",", "','"],
  [";", "';'"],
  ["\t", "E'\\t'"],
  ["|", "'|'"],
]);

/** Compares names as people write them: `Unit Price` is `unit_price`. */
const plainName = (name: string | null): string => (name ?? "").toLowerCase().replaceAll(/[\s_-]/g, "");

/** For each field, the position of the column with that name. Undefined unless they are the names of all columns. */
export function columnsNamedBy(fields: readonly (string | null)[], columns: readonly string[]): number[] | undefined {
  if (fields.length !== columns.length) return undefined;
  const names = columns.map(plainName);
  const positions = fields.map((field) => names.indexOf(plainName(field)));
  return positions.includes(-1) || new Set(positions).size < names.length ? undefined : positions;
}

export function misplacedHeaderHint({ header }: CopyFormat, line: number): string {
  return line === 1 && !header
    ? "It has the names of the columns. Add the option HEADER."
    : "It has the names of the columns, which can only be in the first line, with the option HEADER.";
}

/** For a row that has failed. The result is empty, or begins with a space. */
export function layoutHint(text: string, line: number, format: CopyFormat, columns: readonly string[]): string {
  const fields = splitFields(text, format);
  if (columnsNamedBy(fields, columns)) return ` ${misplacedHeaderHint(format, line)}`;
  if (fields.every((field) => !field?.trim())) return " The row is empty. Remove it.";
  if (fields.length === columns.length) return "";
  for (const [delimiter, literal] of delimiters)
    if (splitFields(text, { ...format, name: "csv", delimiter }).length === columns.length && columns.length > 1)
      return ` It fits the options FORMAT csv, DELIMITER ${literal}.`;
  if (fields.length < columns.length) return line === 1 ? " Remove any title above the rows." : "";
  if (fields.slice(columns.length).every((field) => !field)) return " Remove the empty columns at its end.";
  return format.name === "csv"
    ? ` A value with ${delimiters.get(format.delimiter) ?? "the delimiter"} needs quotes.`
    : "";
}

/** For a text that is no number. */
export function numberHint(text: string): string {
  return /^\s*[-+(]?\p{Sc}?\s*\d[\d\s.,'’]*[\p{Sc}%)]?\s*$/u.test(text) && /[^-+\d.\s]|\d\s\d|\..*\./.test(text)
    ? " A number needs a decimal point, and no separator of thousands or unit."
    : "";
}
