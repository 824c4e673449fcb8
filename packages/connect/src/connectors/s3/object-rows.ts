/** Records as the content of an object: lines of JSON, or a table with the columns of all its records. */
import { Instant } from "@js-joda/core";
import { compress, compression } from "@samsa/protocol/records";
import { getOwnField, isPlainObject, parseExactJson, printJson } from "@samsa/values";
import { stringify } from "csv-stringify/sync";
import { RecordRefused, type SinkRecord } from "../../connector/index.ts";
import { requireWellFormedText } from "../../connector/values/well-formed-text.ts";
import { toJsonValue } from "../../converters/json-values.ts";
import { escapeCsvFormula } from "../files/csv-formulas.ts";
import { serializeOrRefuse } from "../serialize-or-refuse.ts";
import { isCsvFormat, type S3Settings } from "./settings.ts";

export interface S3ObjectFormat {
  /** Of the objects' names. */
  readonly suffix: string;
  /** Throws RecordRefused if the record does not fit the format. */
  rowOf(record: SinkRecord): string;
  contentOf(rows: readonly string[]): Buffer;
}

type Fields = Readonly<Record<string, unknown>>;

/** The suffix of `key` takes precedence over the settings. */
export function createS3ObjectFormat(config: S3Settings, key?: string): S3ObjectFormat {
  const requested = config["format.output.fields"].map((name) => name.toLowerCase());
  const isCompressed = key?.endsWith(".gz") ?? config["s3.compression.type"].toLowerCase() === "gzip";
  const isTable = key === undefined ? isCsvFormat(config) : /\.csv(?:\.gz)?$/.test(key);
  const written = (record: SinkRecord): unknown => {
    const value = jsonOf(record.value);
    if (requested.join() === "value") return value;
    const all: Fields = {
      key: jsonOf(record.key),
      value,
      offset: record.offset,
      timestamp: Instant.ofEpochMilli(record.timestampMs).toString(),
      headers: record.headers.map((header) => ({ key: header.key, value: jsonOf(header) })),
    };
    return Object.fromEntries(requested.map((name) => [name, all[name]]));
  };
  return {
    suffix: `${isTable ? ".csv" : ".json"}${isCompressed ? ".gz" : ""}`,
    rowOf(record) {
      const row = serializeOrRefuse(record, () => written(record));
      if (isTable && row === null)
        throw new RecordRefused(
          record,
          "A CSV file of values cannot show a deletion. Set format.output.fields=key,value, or behavior.on.null.values=ignore.",
        );
      if (isTable && !isPlainObject(row))
        throw new RecordRefused(record, "The record has no fields for the columns of a CSV file.");
      for (const cell of isTable ? Object.entries(row as Fields).flat() : [])
        if (typeof cell === "string") requireWellFormedText(record, cell);
      return printJson(row);
    },
    contentOf(rows) {
      const text = isTable ? tableOf(rows) : rows.map((row) => `${row}\n`).join("");
      return isCompressed ? compress(compression.GZIP, undefined, [Buffer.from(text)]) : Buffer.from(text);
    },
  };
}

function jsonOf({ schema, value }: SinkRecord["value"]): unknown {
  return toJsonValue(schema, value, "NUMERIC") ?? null;
}

function tableOf(rows: readonly string[]): string {
  const all = rows.map((row) => parseExactJson(row) as Fields);
  const columns = [...new Set(all.flatMap((row) => Object.keys(row)))];
  const cells = all.map((row) => columns.map((column) => cellOf(getOwnField(row, column))));
  // Readers skip blank lines.
  return stringify([columns.map(escapeCsvFormula), ...cells], { quoted_empty: columns.length === 1 });
}

function cellOf(value: unknown): string {
  if (value === null || value === undefined) return "";
  if (typeof value === "string") return escapeCsvFormula(value);
  return printJson(value);
}
