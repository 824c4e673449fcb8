/** Topics into files: lines of text, JSON Lines and CSV. Records are appended, also by several workers at once. */
import { completed, type File, FileSystemError, messageOf } from "@samsa/env";
import { createProblem } from "@samsa/health/problems";
import {
  getOwnField,
  isPlainObject,
  isUtf8,
  type PlainObject,
  printJson,
  printUnquotedJson,
  UnconvertibleValue,
} from "@samsa/values";
import { stringify } from "csv-stringify/sync";
import type { OpenSink, SettingDefinitions, SinkConnector, SinkContext, SinkRecord } from "../../connector/index.ts";
import { ConfigurationRefused, RecordRefused, sink } from "../../connector/index.ts";
import { requireWellFormedText } from "../../connector/values/well-formed-text.ts";
import { toJsonValue } from "../../converters/json-values.ts";
import { valueToTextBytes } from "../../converters/value-text.ts";
import { problemReporterOf } from "../../problems/problem-reporter.ts";
import { serializeOrRefuse } from "../serialize-or-refuse.ts";
import { type AppendingContext, announceAppend, offsetsAfterAppends } from "./announced-appends.ts";
import { escapeCsvFormula, unescapeCsvFormula } from "./csv-formulas.ts";
import { type CsvLayout, detectCsvLayout } from "./csv-layout.ts";
import {
  type FileFormat,
  fileFormats,
  parseDelimiter,
  resolveFileFormat,
  validateDelimiterSetting,
} from "./file-formats.ts";
import { fileChunkBytes } from "./followed-file.ts";
import { endsInQuotedCell } from "./record-ends.ts";
import { decodeText, detectTextEncoding, invalidEncodingErrorText } from "./text-encoding.ts";

/** A CSV file that begins with the same bytes as before has the same header. */
const comparedBytes = 4096;
const lineEnd = Buffer.from("\n");
/** A last line without a line end may be one that another worker is writing, unless the file keeps its size so long. */
const unfinishedLineMs = 200;
/** So many bytes at the end of a CSV file are searched for an open quote. */
const searchedBytes = 16 * 1024 * 1024;
const quotedCellEnd = Buffer.from('"\n');

type FileContext = Pick<SinkContext<SettingDefinitions>, "sleep"> & AppendingContext;
type Append = (bytes: Buffer, records: readonly SinkRecord[]) => Promise<void>;

export const fileSink: SinkConnector = fileSinkFor("auto");
/** Kafka's FileStreamSink, which knows only lines. */
export const fileStreamSink: SinkConnector = fileSinkFor("lines");

function fileSinkFor(defaultFormat: "auto" | FileFormat): SinkConnector {
  return sink({
    version: "1",
    doc: "Writes topics to a file.",
    config: {
      file: { type: "string", importance: "high", doc: "The file, in a folder that --files has named." },
      format: {
        type: "string",
        default: defaultFormat,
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
        check: validateDelimiterSetting,
      },
    },
    async check({ config, allowedPath }) {
      try {
        await allowedPath(config.file);
        return [];
      } catch (error) {
        return [{ setting: "file", message: messageOf(error) }];
      }
    },
    async open(context) {
      const { config, files, allowedPath } = context;
      const path = await allowedPath(config.file);
      const format = resolveFileFormat(config.format, path);
      await (await files.open(path, "write", { isForOtherPrograms: true })).close();
      const offsets = () => offsetsAfterAppends(context, path);
      if (format === "csv")
        return { ...openCsv(context, path, config.columns, parseDelimiter(config.delimiter)), offsets };
      const serialize = format === "json" ? jsonLine : textLine;
      const lineOf = (record: SinkRecord): Buffer => serializeOrRefuse(record, () => serialize(record));
      return {
        write: (records) => withFile(context, path, (append) => append(Buffer.concat(records.map(lineOf)), records)),
        offsets,
      };
    },
  });
}

function textLine(record: SinkRecord): Buffer {
  const { schema, value } = record.value;
  if (typeof value === "string") requireWellFormedText(record, value);
  return Buffer.concat([valueToTextBytes(schema, value ?? "null"), lineEnd]);
}

function jsonLine({ value: { schema, value } }: SinkRecord): Buffer {
  return Buffer.from(`${printJson(toJsonValue(schema, value, "NUMERIC"))}\n`);
}

/**
 * The file is opened for each write, because it may have been rotated or deleted since the last one. It is synced, because
 * the offsets are committed next. `missingEndOf` returns the bytes that finish the file's last line, if it needs any.
 */
async function withFile(
  context: FileContext,
  path: string,
  use: (append: Append, file: File) => Promise<void>,
  missingEndOf = missingLineEnd,
): Promise<void> {
  const { files, sleep } = context;
  const file = files.openNow(path, "append", { isForOtherPrograms: true });
  try {
    let size = file.sizeNow();
    for (let end = missingEndOf(file, size); end !== undefined; end = missingEndOf(file, size)) {
      await sleep(unfinishedLineMs);
      if (file.sizeNow() !== size) {
        size = file.sizeNow();
        continue;
      }
      appendBytes(file, end);
      if (end === quotedCellEnd)
        problemReporterOf(context).raise(
          createProblem(
            "file-malformed",
            path,
            `${path} ended within a quoted cell at byte ${size}, as after a power loss. The quote is closed now. Remove that incomplete row.`,
          ),
        );
      break;
    }
    await use(async (bytes, records) => {
      // Another task could append equal lines at the announced place.
      if (context.isOnlyTask) await announceAppend(context, file, records, bytes);
      appendBytes(file, bytes);
    }, file);
    await completed((done) => file.sync(done));
    // A folder that cannot be read, or that is on some network drives, cannot be synced.
    if (size === 0) await files.syncDirectory(path.replace(/[^/\\]*$/, "")).catch(() => {});
  } finally {
    file.closeNow();
  }
}

function missingLineEnd(file: File, size: number): Buffer | undefined {
  const last = Buffer.alloc(1);
  return size > 0 && file.readNow(last, size - 1) === 1 && !last.equals(lineEnd) ? lineEnd : undefined;
}

/** A failed write is removed so that it can be tried again, unless another worker has appended meanwhile. */
function appendBytes(file: File, bytes: Buffer): void {
  const size = file.sizeNow();
  try {
    file.writeNow([bytes], size);
  } catch (error) {
    if (error instanceof FileSystemError && file.sizeNow() === size + error.written) file.truncateNow(size);
    throw error;
  }
}

function headOf(file: File, size: number): Buffer {
  const head = Buffer.alloc(size);
  return head.subarray(0, file.readNow(head, 0));
}

/** Returns undefined if the file has no header yet. */
function layoutIn(file: File, delimiter: string | undefined): Header | undefined {
  const bytes = headOf(file, fileChunkBytes);
  const head = decodeText(bytes, detectTextEncoding(bytes));
  if (!head.text.isWellFormed())
    throw new ConfigurationRefused(
      invalidEncodingErrorText(file.path, 0, head, "Correct that, or choose another file."),
    );
  if (head.label !== "utf-8")
    throw new ConfigurationRefused(`${file.path} is in ${head.label}, but the sink writes UTF-8. Choose another file.`);
  const layout = detectCsvLayout(head.text, { isWhole: true, delimiter, hasHeader: true });
  return layout && { delimiter: layout.delimiter, columns: layout.columns.map(unescapeCsvFormula) };
}

type Header = Pick<CsvLayout, "delimiter" | "columns">;

function openCsv(
  context: FileContext,
  path: string,
  chosen: readonly string[],
  delimiter: string | undefined,
): OpenSink {
  let written: { readonly head: Buffer; readonly header: Header } | undefined;
  const write = async (append: Append, file: File, records: readonly SinkRecord[]): Promise<void> => {
    const size = file.sizeNow();
    const isSame = written?.head.equals(headOf(file, written.head.length));
    const header = isSame ? written?.header : layoutIn(file, delimiter);
    // The file after a rotation has the layout of the one before.
    const former = header ?? written?.header;
    let columns = former?.columns ?? chosen;
    const rows = records.map((record) => {
      const fields = record.value.value;
      if (!isPlainObject(fields))
        throw new RecordRefused(record, "The record has no fields for the columns of a CSV file.");
      if (columns.length === 0) columns = Object.keys(fields).map((name) => requireWellFormedText(record, name));
      const isChosen = (name: string): boolean => chosen.length === 0 || chosen.includes(name);
      const other = Object.keys(fields).find((name) => isChosen(name) && !columns.includes(name));
      if (other !== undefined)
        throw new RecordRefused(
          record,
          `The record has the field ${other}, but ${path} has only the columns ${columns.join(", ")}. Set columns to some of these, or choose another file.`,
        );
      return serializeOrRefuse(record, () => columns.map((name) => cellOf(record, name)));
    });
    // Records without fields have no text, and cannot give the file its header.
    if (columns.length === 0) return;
    const used = former?.delimiter ?? delimiter ?? ",";
    const text = stringify([...(header === undefined ? [columns.map(escapeCsvFormula)] : []), ...rows], {
      delimiter: used,
      // Readers skip blank lines.
      quoted_empty: columns.length === 1,
      // Readers trim cells without quotes, and a single column does not show them the delimiter.
      quoted_match: columns.length === 1 ? /^\s|\s$|[,;|\t]/ : /^\s|\s$/,
    });
    const bytes = Buffer.from(text);
    // Another worker may have written the header meanwhile.
    if (header === undefined && file.sizeNow() !== size) return await write(append, file, records);
    await append(bytes, records);
    if (header === undefined && columns.some((name, index) => name === "" || (index === 0 && /^sep=.?$/i.test(name))))
      problemReporterOf(context).raise(
        createProblem(
          "file-malformed",
          path,
          `A column of ${path} has an empty name, or one like sep=x, so readers can take another row for the header. Rename the field.`,
        ),
      );
    if (header === undefined && size === 0 && !headOf(file, bytes.length).equals(bytes))
      problemReporterOf(context).raise(
        createProblem(
          "file-malformed",
          path,
          `Two workers began ${path} at the same time, so it has a second header line. Remove it. If it differs from the first, also correct the columns of the ${rows.length} rows after it.`,
        ),
      );
    else written = { head: headOf(file, comparedBytes), header: { delimiter: used, columns } };
  };
  const missingEndOf = (file: File, size: number): Buffer | undefined => {
    const end = missingLineEnd(file, size);
    // Before the first write, a last line break may also be one within a cell.
    if (end === undefined && written !== undefined) return undefined;
    const used = layoutIn(file, delimiter)?.delimiter ?? delimiter ?? ",";
    const tail = Buffer.alloc(Math.min(size, searchedBytes));
    file.readNow(tail, size - tail.length);
    return endsInQuotedCell(tail.toString(), used, tail.length === size) ? quotedCellEnd : end;
  };
  return { write: (records) => withFile(context, path, (append, file) => write(append, file, records), missingEndOf) };
}

function cellOf(record: SinkRecord, name: string): string {
  const { schema, value: fields } = record.value;
  const value = getOwnField(fields as PlainObject, name) ?? null;
  if (value === null) return "";
  if (typeof value === "string") return escapeCsvFormula(requireWellFormedText(record, value));
  if (Buffer.isBuffer(value) && !isUtf8(value))
    throw new RecordRefused(
      record,
      new UnconvertibleValue(value, "is not UTF-8, which a CSV file needs", name).message,
    );
  if (Buffer.isBuffer(value)) return escapeCsvFormula(value.toString());
  const fieldSchema = schema?.fields?.find(({ field }) => field === name);
  return printUnquotedJson(typeof value === "object" ? toJsonValue(fieldSchema, value, "NUMERIC") : value);
}
