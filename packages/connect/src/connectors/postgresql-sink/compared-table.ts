/** Reads a table for a verification, as the texts that any client gets. */
import { quoteIdentifier } from "@samsa/env";
import type { Schema } from "../../connector/index.ts";
import type { ComparedTable, CopiedRows, StoredRow } from "../../connector/rows/comparable.ts";
import { quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { CopyTextRow } from "../postgresql/connections/copy-rows.ts";
import type { PostgresSession } from "../postgresql/connections/session.ts";
import { bitsCodec, parseBytea, pointCodec } from "../postgresql/values/binary.ts";
import type { ValueHandlingModes } from "../postgresql/values/codec.ts";
import { arrayCodec, hstoreCodec } from "../postgresql/values/composed.ts";
import { parseMoney } from "../postgresql/values/numeric.ts";
import { intervalCodec } from "../postgresql/values/times.ts";
import { truncatePostgresIdentifier } from "./stored-names.ts";
import { readTargetColumns } from "./target-columns.ts";

const pageLimits = { rowsMax: 2000, bytesMax: 4 * 1024 * 1024 };

const categoriesByType: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(?:int[248]|float[48]|numeric)$/, ["number"]],
  [/^(?:text|varchar|bpchar)$/, ["string", "uuid", "bytes"]],
  [/^(?:date|timestamp|timestamptz)$/, ["date"]],
  [/^jsonb?$/, ["json", "list", "map", "struct"]],
  // MySQL's booleans are numbers.
  [/^bool$/, ["boolean", "number"]],
];

/** Parses the notations that only PostgreSQL has. `schema` is that of the source's column. */
function parserOf(type: string, schema: Schema): (text: string) => unknown {
  if (type.startsWith("_")) {
    const items = schema.items ?? schema;
    return arrayCodec({ schema, read: parserOf(items.items ? type : type.slice(1), items) }).read;
  }
  const isText = schema.type === "string";
  switch (type) {
    case "bool":
      return (text) => (schema.type.startsWith("int") ? Number(text === "t") : String(text === "t"));
    case "bytea":
      return parseBytea;
    case "money":
      return parseMoney;
    case "bit":
    case "varbit":
      return isText ? String : bitsCodec(schema.type === "boolean" ? 1 : 0, true).read;
    case "point":
      return isText ? String : pointCodec.read;
    case "hstore":
      return hstoreCodec({ "hstore.handling.mode": "json" } as ValueHandlingModes).read;
    case "interval":
      return intervalCodec({ "interval.handling.mode": isText ? "string" : "numeric" } as ValueHandlingModes).read;
    default:
      // The source has the text of an unknown type as bytes.
      return schema.type === "bytes" && schema.name === undefined ? (text) => Buffer.from(text) : String;
  }
}

export async function* readTexts(session: PostgresSession, query: string): AsyncGenerator<CopyTextRow[]> {
  using transaction = await session.begin({ mode: "READ ONLY" });
  yield* transaction.copy(query, pageLimits);
  await transaction.commit();
}

export function openComparedTable(sql: PostgresSession, name: TableName, table: ComparedTable): CopiedRows {
  const findColumns = async () => {
    const existing = await readTargetColumns(sql, name);
    if (existing.size === 0) return undefined;
    return table.columns.map(({ name, alias, schema }) => {
      const stored = [name, alias].map(truncatePostgresIdentifier).find((each) => existing.has(each)) ?? "";
      const column = existing.get(stored);
      if (column === undefined) return undefined;
      const categories = categoriesByType.find(([types]) => types.test(column.name))?.[1];
      return {
        quoted: quoteIdentifier(stored),
        type: column.typeText,
        categories,
        parse: parserOf(column.name, schema),
      };
    });
  };
  const keyPositions = table.key.map((column) => table.columns.indexOf(column));
  return {
    form: "column",
    columns: findColumns,
    async *stored() {
      const columns = await findColumns();
      if (columns === undefined) return;
      // A cast to text has another notation for some types, such as inet and char.
      const texts = columns.map((each) =>
        each ? `CASE WHEN num_nulls(${each.quoted}) = 0 THEN concat(${each.quoted}) END` : "NULL",
      );
      const keys = keyPositions.map((at) => `to_json(${columns[at]?.quoted ?? "NULL::text"}) #>> '{}'`);
      for await (const rows of readTexts(sql, `SELECT ${[...texts, ...keys]} FROM ${quoteTableName(name)}`))
        yield rows.map(
          (row): StoredRow => ({
            values: columns.map((column, at) => (typeof row[at] === "string" ? column?.parse(row[at]) : null)),
            keyTexts: keys.length > 0 ? row.slice(columns.length).map(String) : undefined,
          }),
        );
    },
  };
}
