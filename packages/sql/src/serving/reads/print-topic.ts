/**
 * PRINT: the records of a topic as lines, without a stream or table over it. The first lines name the detected formats;
 * they are repeated when later records change them.
 */
import type { Kafka } from "@samsa/client";
import { findClosestName } from "../../common/parser/nearest-name.ts";
import { StatementError } from "../../common/statement-error.ts";
import { escapeControlCharacters } from "../../common/values/readable-text.ts";
import { formatTimestamp } from "../../common/values/time-text.ts";
import { recordOriginFromHeaders } from "../../engine/records/row-reader.ts";
import { FormatDetector } from "../../engine/topics/detected-format.ts";
import { readTopicRecords, type TopicRecord } from "../../engine/topics/topic-records.ts";
import type { PrintStatement } from "../../language/statements/print-topic.ts";
import type { RecordPart } from "../../storage/formats/create-format.ts";
import { tryDecodeWithRegistry } from "../../storage/formats/registry/schema-documents.ts";
import type { SchemaRegistry } from "../../storage/formats/registry/schema-registry.ts";
import { printDocument } from "./print-document.ts";
import type { MemoryAccount } from "./query-memory.ts";

export interface PrintTopicOptions {
  readonly kafka: Kafka;
  readonly registry: SchemaRegistry | undefined;
  readonly signal: AbortSignal;
  readonly memory: MemoryAccount;
}

/** Throws StatementError if the topic is not in `names`, which are the existing topics. */
export function printTopic(
  statement: PrintStatement,
  names: readonly string[],
  options: PrintTopicOptions,
): AsyncGenerator<string, void, undefined> {
  const { topic, interval = "1", limit } = statement;
  if (!names.includes(topic.value)) {
    const isOtherCase = (name: string): boolean => name.toLowerCase() === topic.value.toLowerCase();
    const nearest = findClosestName(topic.value, names) ?? names.find(isOtherCase);
    const hint = nearest === undefined ? "SHOW TOPICS lists the existing ones." : `Did you mean ${nearest}?`;
    throw new StatementError(topic, `Topic ${topic.value} does not exist. ${hint}`);
  }
  const every = Number(interval);
  if (!Number.isSafeInteger(every) || every < 1)
    throw new StatementError(statement, "INTERVAL must be a whole number of at least 1.");
  return printedLines(statement, every, limit === undefined ? Number.POSITIVE_INFINITY : Number(limit), options);
}

/** After this many keys or values that only look as if they had a schema, the registry is no longer used. */
const failuresMax = 3;

async function* printedLines(
  { topic, isFromBeginning }: PrintStatement,
  every: number,
  limit: number,
  { kafka, registry, signal, memory }: PrintTopicOptions,
): AsyncGenerator<string, void, undefined> {
  if (limit === 0) return;
  const formats = { key: new FormatDetector("key"), value: new FormatDetector("value") };
  const starts = new Map([[topic.value, isFromBeginning ? "earliest" : "latest"] as const]);
  const failures = { key: 0, value: 0 };
  let [shownNames, read, printed] = ["", 0, 0];
  for await (const batch of readTopicRecords(kafka, starts, { endsWithLast: false, signal, memory })) {
    // The whole batch is checked first, since more records give a better guess.
    const decoded = new Map<Buffer, string>();
    for (const record of batch)
      for (const part of ["key", "value"] as const) {
        const bytes = record[part];
        if (bytes === null) continue;
        const origin = recordOriginFromHeaders(part, record.headers?.headers ?? []);
        const document =
          registry && failures[part] < failuresMax ? await tryDecodeWithRegistry(registry, bytes, origin) : undefined;
        formats[part].see(bytes, document?.format);
        failures[part] = document === undefined ? failures[part] : 0;
        if (document !== undefined) decoded.set(bytes, printDocument(document));
        // Otherwise each record could wait for a registry that is unavailable, or request another id.
        else if (bytes[0] === 0 || bytes[0] === 1) failures[part]++;
      }
    const textOf = (part: RecordPart, bytes: Buffer | null): string =>
      bytes === null ? "<null>" : escapeControlCharacters(decoded.get(bytes) ?? formats[part].read(bytes));
    const names = `Key format: ${formats.key.name}\nValue format: ${formats.value.name}`;
    if (names !== shownNames) yield* names.split("\n");
    shownNames = names;
    for (const record of batch) {
      if (read++ % every !== 0) continue;
      yield lineOf(record, textOf);
      if (++printed >= limit) return;
    }
  }
}

function lineOf(
  { key, value, timestamp, partition }: TopicRecord,
  textOf: (part: RecordPart, bytes: Buffer | null) => string,
): string {
  const time = timestamp < 0 ? "N/A" : `${formatTimestamp(timestamp).replaceAll("-", "/").replace("T", " ")} Z`;
  return `rowtime: ${time}, key: ${textOf("key", key)}, value: ${textOf("value", value)}, partition: ${partition}`;
}
