/** Topics into files: lines of text, JSON Lines and CSV. Records are appended. */
import type { File, FileSystem } from "@samsa/env";
import { stringify } from "csv-stringify/sync";
import type { OpenSink, SinkConnector, SinkRecord } from "../../connector/index.ts";
import { RecordRefused, sink } from "../../connector/index.ts";
import { toJsonValue } from "../../converters/json-values.ts";
import { textOf } from "../../converters/simple-converters.ts";
import { layoutOf } from "./csv-layout.ts";
import { delimiterIn, type FileFormat, fileFormats, formatOf, wrongDelimiter } from "./file-formats.ts";
import { FollowedFile } from "./followed-file.ts";
import { originalCell, safeCell } from "./safe-cell.ts";

export const fileSink: SinkConnector = fileSinkFor("auto");
/** Kafka's FileStreamSink, which knows only lines. */
export const fileStreamSink: SinkConnector = fileSinkFor("lines");

function fileSinkFor(usualFormat: "auto" | FileFormat): SinkConnector {
  return sink({
    version: "1",
    doc: "Topics into a file.",
    config: {
      file: { type: "string", importance: "high", doc: "The file, in a folder that --files has named." },
      format: {
        type: "string",
        default: usualFormat,
        values: ["auto", ...fileFormats],
        importance: "medium",
        doc: "auto: by the name of the file.",
      },
      columns: {
        type: "list",
        default: [],
        importance: "medium",
        doc: "The columns of a CSV file; without it the fields of the first record.",
      },
      delimiter: {
        type: "string",
        default: "auto",
        importance: "low",
        doc: "The delimiter of CSV files: by default that of the existing file, or a comma.",
        check: wrongDelimiter,
      },
    },
    async check({ config, allowedPath }) {
      try {
        await allowedPath(config.file);
        return [];
      } catch (error) {
        return [{ setting: "file", message: Error.isError(error) ? error.message : String(error) }];
      }
    },
    async open({ config, files, allowedPath }) {
      const path = await allowedPath(config.file);
      const format = formatOf(config.format, path);
      if (format === "csv") return openCsv(files, path, config.columns, delimiterIn(config.delimiter));
      const lineOf = format === "json" ? jsonLine : textLine;
      const file = new AppendedFile(await files.open(path, "write"));
      return { write: (records) => file.append(records.map(lineOf).join("")), close: () => file.close() };
    },
  });
}

function textLine({ value: { schema, value } }: SinkRecord): string {
  return `${value === null ? "null" : textOf(schema, value)}\n`;
}

function jsonLine({ value: { schema, value } }: SinkRecord): string {
  return `${JSON.stringify(toJsonValue(schema, value, "NUMERIC") ?? null)}\n`;
}

/** A failed write leaves nothing behind, so it can be tried again. */
class AppendedFile {
  readonly #file: File;

  constructor(file: File) {
    this.#file = file;
  }

  append(text: string): void {
    const size = this.#file.sizeNow();
    const last = Buffer.alloc(1);
    const isUnfinished = size > 0 && this.#file.readNow(last, size - 1) === 1 && last.toString() !== "\n";
    try {
      this.#file.writeNow([Buffer.from(isUnfinished ? `\n${text}` : text)], size);
    } catch (error) {
      this.#file.truncateNow(size);
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}

async function openCsv(
  files: FileSystem,
  path: string,
  wanted: readonly string[],
  delimiter: string | undefined,
): Promise<OpenSink> {
  const existing = await FollowedFile.open(files, path, "auto");
  const head = (await existing?.text(0))?.text ?? "";
  await existing?.close();
  const layout = layoutOf(head, { isWhole: true, delimiter, hasHeader: true });
  const file = new AppendedFile(await files.open(path, "write"));
  const used = layout?.delimiter ?? delimiter ?? ",";
  let columns = layout?.columns.map(originalCell) ?? wanted;
  let isHeaderWritten = layout !== undefined;
  return {
    write(records) {
      let names = columns;
      const rows = records.map((record) => {
        const fields = record.value.value;
        if (typeof fields !== "object" || fields === null || Array.isArray(fields))
          throw new RecordRefused(record, "The record has no fields for the columns of a CSV file.");
        if (names.length === 0) names = Object.keys(fields);
        const other = Object.keys(fields).find((name) => !names.includes(name));
        if (other !== undefined && wanted.length === 0)
          throw new RecordRefused(
            record,
            `The record has the field ${other}, and ${path} has the columns ${names.join(", ")}. columns=… chooses those that are written.`,
          );
        const { schema } = record.value;
        return names.map((name) => {
          const value = (fields as Record<string, unknown>)[name] ?? null;
          const cell =
            value === null
              ? ""
              : textOf(
                  schema?.fields?.find(({ field }) => field === name),
                  value,
                );
          return typeof value === "string" ? safeCell(cell) : cell;
        });
      });
      const header = isHeaderWritten ? [] : [names.map(safeCell)];
      file.append(stringify([...header, ...rows], { delimiter: used }));
      columns = names;
      isHeaderWritten = true;
    },
    close: () => file.close(),
  };
}
