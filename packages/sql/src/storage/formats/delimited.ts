/** DELIMITED: the column values on one line. An empty value is NULL. */
import { lossyPrimaryKeyWarnings } from "../../common/values/insert-losses.ts";
import { formatSqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { quoteCsvField, splitCsvLine } from "./csv.ts";
import type { FormatColumn, FormatReadOptions, RowFormat } from "./row-format.ts";
import { textValueParser, textValuePrinter } from "./text-values.ts";
import { decodeUtf8WithoutBom, reportLoneSurrogates } from "./utf8-text.ts";

const namedDelimiters = new Map([
  ["TAB", "\t"],
  ["SPACE", " "],
]);

export function delimitedFormat(
  columns: readonly FormatColumn[],
  delimiterSetting = ",",
  options: FormatReadOptions = {},
): RowFormat {
  const delimiter = namedDelimiters.get(delimiterSetting.toUpperCase()) ?? oneCharacter(delimiterSetting);
  const fields = columns.map((column) => ({ read: readerOf(column, options), write: textValuePrinter(column.type) }));
  return {
    decode(bytes, row, from) {
      const values = splitCsvLine(decodeUtf8WithoutBom(bytes, options.report), delimiter);
      if (values.length !== fields.length) {
        throw new Error(`The line has ${values.length} values, but there are ${fields.length} columns.`);
      }
      for (const [index, value] of values.entries()) row[from + index] = fields[index]?.read(value) ?? null;
    },
    encode(row, from, report) {
      if (fields.length === 1 && (row[from] ?? null) === null) return null;
      const values = fields.map(({ write }, index) => {
        const value = row[from + index] ?? null;
        if (value === null) return "";
        const text = write(value);
        if (text === "") report?.(`${columns[index]?.name} is empty, which is NULL in DELIMITED.`);
        reportLoneSurrogates(text, columns[index]?.name ?? "", report);
        return quoteCsvField(text, delimiter, index === 0);
      });
      return values.join(delimiter);
    },
  };
}

function oneCharacter(text: string): string {
  if (text.length === 1 && text.trim() !== "") return text;
  throw new Error(`The delimiter must be a single character, TAB or SPACE, not '${text}'.`);
}

function readerOf({ name, type }: FormatColumn, { check, report }: FormatReadOptions): (text: string) => SqlValue {
  if (type.kind === "ARRAY" || type.kind === "MAP" || (type.kind === "STRUCT" && type.variant !== "interval")) {
    throw new Error(`The format DELIMITED does not support ${type.kind}, the type of \`${name}\`.`);
  }
  const read = textValueParser(type);
  return (text) => {
    if (text === "") return null;
    try {
      const value = read(text);
      if (check?.part === "primaryKey")
        for (const loss of lossyPrimaryKeyWarnings(text, type, `\`${name}\``)) report?.(loss);
      return value;
    } catch {
      throw new Error(`\`${name}\` is ${formatSqlType(type)}, but the line has '${text.slice(0, 50)}'.`);
    }
  };
}
