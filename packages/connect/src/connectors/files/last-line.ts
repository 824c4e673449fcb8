/** A last line without a line break is either complete, or its writer has paused. */
import type { SourceRecord } from "../../connector/index.ts";
import { type CsvLayout, parseCsvRows } from "./csv-layout.ts";
import type { FileFormat } from "./file-formats.ts";

export const lastLineModes = ["auto", "wait", "read"] as const;

export interface UnterminatedLine {
  readonly text: string;
  readonly records: readonly SourceRecord[];
  readonly layout: CsvLayout | undefined;
  readonly format: FileFormat;
  readonly filename: string;
  /** Whether the source has seen the file grow. */
  readonly hasGrown: boolean;
}

/** For `last.line=auto`: whether the line is a record, although more of it may follow. */
export function isLineLikelyComplete({ text, records, layout, format, filename, hasGrown }: UnterminatedLine): boolean {
  if (!hasGrown && !/\.log$/i.test(filename)) return true;
  if (format === "lines" || records.some(({ refused }) => refused !== undefined)) return false;
  if (layout === undefined) return !/\d$/.test(text);
  return parseCsvRows(text, layout.delimiter).every((cells) => cells.length >= layout.columns.length);
}
