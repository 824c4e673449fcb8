/**
 * Files into topics: lines of text, JSON Lines and CSV. What is appended later follows.
 *
 * The position is in bytes, as that of Kafka's FileStreamSource, which can take over and be taken over.
 */
import { messageOf } from "@samsa/env";
import { type SourceConnector, source } from "../../connector/index.ts";
import { problemReporterOf } from "../../problems/problem-reporter.ts";
import { compileRegex, regexSyntaxError } from "../../transforms/patterns.ts";
import { splitIntoTasks } from "../task-split.ts";
import { type FileFormat, fileFormats, validateDelimiterSetting } from "./file-formats.ts";
import { isGlobPattern } from "./file-glob.ts";
import { lastLineModes } from "./last-line.ts";
import { RotatingFileReaders } from "./rotation/file-readers.ts";
import { encodingLabels } from "./text-encoding.ts";

/** How often the files are looked at for more. */
const pollMs = 500;

export const fileSource: SourceConnector = fileSourceFor("auto");
/** Kafka's FileStreamSource, which knows only lines. */
export const fileStreamSource: SourceConnector = fileSourceFor("lines");

function fileSourceFor(defaultFormat: "auto" | FileFormat): SourceConnector {
  return source({
    version: "1",
    doc: "Reads files into topics.",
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
        default: defaultFormat,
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
        check: validateDelimiterSetting,
      },
      header: {
        type: "boolean",
        default: true,
        importance: "low",
        doc: "Whether CSV files have a header with the names of the columns.",
      },
      "skip.rows.regex": {
        type: "string",
        default: "",
        importance: "low",
        doc: "Skips the rows or lines in which this expression is found, such as units and totals, but never a CSV header. It has the syntax of RE2.",
        check: regexSyntaxError,
      },
      "title.rows.regex": {
        type: "string",
        default: "",
        importance: "low",
        doc: "Skips the rows at the start of a CSV file in which this expression is found, so that none becomes the header. It has the syntax of RE2.",
        check: regexSyntaxError,
      },
      "last.line": {
        type: "string",
        default: "auto",
        values: lastLineModes,
        importance: "low",
        doc: "A last line without a line break: wait for the break, or read the line after 5 s. auto waits in logs and in files that grow.",
      },
      "batch.size": {
        type: "int",
        default: 2000,
        min: 1,
        max: 100_000,
        importance: "low",
        doc: "The maximum number of records in a batch.",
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
    tasks: ({ config }, tasksMax) => (isGlobPattern(config.file) ? splitIntoTasks(tasksMax) : [{}]),
    async *read({ config, ...context }) {
      const { signal, sleep, report } = context;
      const lastLine = config["last.line"].toLowerCase();
      const isLikeKafka = defaultFormat === "lines" && config.format.toLowerCase() === "lines";
      const options = {
        ...config,
        lastLine: lastLine === "auto" && isLikeKafka ? "wait" : lastLine,
        isOneOfSeveral: isGlobPattern(config.file),
        skippedRows: config["skip.rows.regex"] === "" ? undefined : compileRegex(config["skip.rows.regex"]),
        titleRows: config["title.rows.regex"] === "" ? undefined : compileRegex(config["title.rows.regex"]),
        hasHeader: config.header,
        recordsMax: config["batch.size"],
      };
      const readings = new RotatingFileReaders(config.file, options, {
        ...context,
        problems: problemReporterOf(context),
      });
      try {
        while (!signal.aborted) {
          for await (const batch of readings.available()) {
            report({ behindBytes: readings.behindBytes });
            yield batch;
          }
          report({ behindBytes: readings.behindBytes });
          if (!signal.aborted) await sleep(pollMs);
        }
      } finally {
        await readings.close();
      }
    },
  });
}
