/**
 * Generates the tables for decoding the records of the coordinators' logs: the key and value codecs by record type.
 */
import { lowercaseFirstLetter, type MessageSchema, toKebabCase } from "./schema.ts";

/** The name of each table and the facts file it is generated from. */
const logs: readonly (readonly [table: string, source: string])[] = [
  ["groupRecords", "group-coordinator-records.jsonl"],
  ["transactionRecords", "transaction-coordinator-records.jsonl"],
  ["shareRecords", "share-coordinator-records.jsonl"],
];

export function generateCoordinatorRecordsFile(messages: readonly MessageSchema[]): string {
  const records = messages.filter(({ type }) => type === "coordinator-key" || type === "coordinator-value");
  return [
    "// Generated from facts/*-coordinator-records.jsonl by packages/protocol/generator; do not edit.",
    'import type { MessageCodec } from "../codec.ts";',
    ...records.map(
      ({ name }) => `import { ${lowercaseFirstLetter(name)} } from "../messages/${toKebabCase(name)}.ts";`,
    ),
    "",
    "export interface CoordinatorRecordCodecs {",
    "  readonly key: MessageCodec<object>;",
    "  readonly value: MessageCodec<object>;",
    "}",
    "",
    "/** By the number of a record's type, which its key begins with. */",
    "export type CoordinatorRecords = ReadonlyMap<number, CoordinatorRecordCodecs>;",
    ...logs.flatMap(([table, source]) => tableOf(table, source, records)),
    "",
  ].join("\n");
}

function tableOf(table: string, source: string, records: readonly MessageSchema[]): string[] {
  const ofLog = records.filter((record) => record.source === source);
  const rows = ofLog
    .filter(({ type }) => type === "coordinator-key")
    .map((key) => {
      const value = ofLog.find(({ type, apiKey }) => type === "coordinator-value" && apiKey === key.apiKey);
      if (value === undefined) throw new Error(`the coordinator record key ${key.name} has no value schema`);
      return `  [${key.apiKey}, { key: ${lowercaseFirstLetter(key.name)}, value: ${lowercaseFirstLetter(value.name)} }],`;
    });
  return ["", `export const ${table}: CoordinatorRecords = new Map([`, ...rows, "]);"];
}
