/** Converts the text of a file to records: lines, JSON Lines or CSV rows. */

import { BoundedMap, messageOf } from "@samsa/env";
import { parseLosslessJson } from "@samsa/values";
import type { Schema, SourceRecord } from "../../connector/index.ts";
import { withKeyFromField } from "../record-key.ts";
import { type CsvLayout, parseCsvRows } from "./csv-layout.ts";
import type { FileFormat } from "./file-formats.ts";
import { csvRowEndPositions } from "./record-ends.ts";
import { withoutByteOrderMark } from "./text-encoding.ts";

const text: Schema = { type: "string", optional: false };

/** `layout`: undefined unless the file is CSV. */
export type RecordParser = (taken: string, layout: CsvLayout | undefined) => SourceRecord[];

function linesIn(taken: string): string[] {
  const lines = withoutByteOrderMark(taken).split(/\r\n|\r|\n/);
  // The last line break ends a line, and begins none.
  if (lines.at(-1) === "") lines.pop();
  return lines;
}

/** `key`: the column or field that becomes the key. */
export const recordParsersByFormat: Readonly<Record<FileFormat, (key: string) => RecordParser>> = {
  lines: () => (taken) => linesIn(taken).map((line) => ({ value: { schema: text, value: line } })),
  json: (key) => (taken) =>
    linesIn(taken)
      .filter((line) => line.trim() !== "")
      .map((line) => jsonRecord(line, key)),
  csv: (key) => (taken, layout) => (layout === undefined ? [] : csvRecords(taken, layout, key)),
};

function csvRecords(taken: string, layout: CsvLayout, key: string): SourceRecord[] {
  const { columns, delimiter } = layout;
  let rows: string[][];
  try {
    rows = parseCsvRows(taken, delimiter);
  } catch {
    const ends = [...csvRowEndPositions(taken, delimiter, true)];
    const [only, ...others] = ends.map((end, index) => taken.slice(ends[index - 1] ?? 0, end));
    if (only !== undefined && others.length > 0)
      return [only, ...others].flatMap((row) => csvRecords(row, layout, key));
    const refused = `A CSV row has text after a closing quote, or an unclosed quote: ${taken.trim().slice(0, 200)}`;
    return [{ value: { schema: text, value: taken }, refused }];
  }
  const schema = structOf(columns);
  return rows.map((row) => {
    const extra = row.slice(columns.length).find((cell) => cell !== "");
    const value = Object.fromEntries(columns.map((column, index) => [column, row[index] ?? ""]));
    if (extra !== undefined) {
      const refused = `A row has ${row.length} cells, and the header names ${columns.length} columns: ${row.join(delimiter).slice(0, 200)}`;
      return { value: { value: row }, refused };
    }
    return withKeyFromField({ value: { schema, value } }, key);
  });
}

const schemasMax = 100;
const schemas = new BoundedMap<string, Schema>(schemasMax);

/** The same object for the same columns, since converters keep what they make of a schema. */
function structOf(columns: readonly string[]): Schema {
  const id = columns.join("\n");
  const known = schemas.get(id);
  if (known !== undefined) return known;
  const schema: Schema = {
    type: "struct",
    fields: columns.map((field) => ({ type: "string", optional: true, field })),
  };
  schemas.set(id, schema);
  return schema;
}

function jsonRecord(line: string, key: string): SourceRecord {
  try {
    return withKeyFromField({ value: { value: parseLosslessJson(line) } }, key);
  } catch (error) {
    const reason = messageOf(error);
    const refused = `The line is not JSON: ${reason}. Each line must be one value: jq -c '.[]' makes lines of a list.`;
    return { value: { schema: text, value: line }, refused };
  }
}
