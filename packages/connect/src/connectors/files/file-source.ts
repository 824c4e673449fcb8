/**
 * Files into topics: lines of text, JSON Lines and CSV. What is appended later follows.
 *
 * The position is in bytes, as that of Kafka's FileStreamSource, which can take over and be taken over.
 */
import { ConfigurationRefused, type SourceConnector, source } from "../../connector/index.ts";
import { isOwn, partsOf } from "../shared-work.ts";
import { type FileFormat, fileFormats, wrongDelimiter } from "./file-formats.ts";
import { FileReading } from "./file-reading.ts";
import { filesOf, isPattern } from "./files-of-pattern.ts";
import { encodingLabels } from "./text-encoding.ts";

/** How often the files are looked at for more. */
const pollMs = 500;

export const fileSource: SourceConnector = fileSourceFor("auto");
/** Kafka's FileStreamSource, which knows only lines. */
export const fileStreamSource: SourceConnector = fileSourceFor("lines");

function fileSourceFor(usualFormat: "auto" | FileFormat): SourceConnector {
  return source({
    version: "1",
    doc: "Files into topics.",
    config: {
      file: {
        type: "string",
        importance: "high",
        doc: "The file, in a folder that --files has named. orders-*.csv are several, which up to tasks.max tasks share.",
        check: (value) =>
          /\*.*[/\\]/s.test(value) ? "Only the file's name can have asterisks, not its folder." : undefined,
      },
      topic: { type: "string", importance: "high", doc: "The topic to write to." },
      format: {
        type: "string",
        default: usualFormat,
        values: ["auto", ...fileFormats],
        importance: "medium",
        doc: "auto: by the name of the file.",
      },
      key: { type: "string", default: "", importance: "medium", doc: "The column or field that becomes the key." },
      encoding: {
        type: "string",
        default: "auto",
        values: encodingLabels,
        importance: "low",
        doc: "auto: by the byte-order mark, or else UTF-8.",
      },
      delimiter: {
        type: "string",
        default: "auto",
        importance: "low",
        doc: "The delimiter of CSV files; tab for a tab.",
        check: wrongDelimiter,
      },
      header: {
        type: "boolean",
        default: true,
        importance: "low",
        doc: "Whether CSV files have a header with the names of the columns.",
      },
      "batch.size": {
        type: "int",
        default: 2000,
        min: 1,
        max: 100_000,
        importance: "low",
        doc: "Records read at once.",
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
    tasks: ({ config }, tasksMax) => (isPattern(config.file) ? partsOf(tasksMax) : [{}]),
    async *read({ config, task, offsetOf, signal, sleep, report, allowedPath, ...context }) {
      const waitsForLineEnd = usualFormat === "lines" && config.format.toLowerCase() === "lines";
      const options = { ...config, waitsForLineEnd, hasHeader: config.header, recordsMax: config["batch.size"] };
      const readings = new Map<string, FileReading>();
      while (!signal.aborted) {
        const found = await filesOf(config.file, allowedPath, context.files);
        const problem =
          found.length > 0
            ? null
            : `No file matches ${config.file} yet, which is ${await allowedPath(config.file)} on the worker.`;
        report({ problem });
        const own = found.filter(({ filename }) => isOwn(filename, task));
        for (const filename of readings.keys())
          if (!own.some((each) => each.filename === filename)) readings.delete(filename);
        for (const each of own) {
          const { filename } = each;
          const reading =
            readings.get(filename) ?? new FileReading(each, offsetOf({ filename }), options, { ...context, signal });
          readings.set(filename, reading);
          try {
            for await (const batch of reading.available()) {
              report({ behindBytes: behindBytes(readings) });
              yield batch;
            }
          } catch (error) {
            // One file that cannot be read does not keep the others from being read.
            if (!isPattern(config.file) || !ConfigurationRefused.is(error)) throw error;
            yield await reading.refuse(error.message);
          }
        }
        report({ behindBytes: behindBytes(readings) });
        if (!signal.aborted) await sleep(pollMs);
      }
    },
  });
}

function behindBytes(readings: ReadonlyMap<string, FileReading>): number {
  return [...readings.values()].reduce((sum, reading) => sum + reading.behindBytes, 0);
}
