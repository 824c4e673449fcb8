/** Reads Iceberg tables for verifications, through the tables server of the same node. */

import type { ComparedTable, CopiedColumn, StoredRow, TopicTableOpener } from "@samsa/connect";
import type { World } from "@samsa/env";
import type { ComparedPage, ComparedState } from "@samsa/lake";
import { isPlainObject, parseExactJson, printUnquotedJson } from "@samsa/values";
import type { SiblingServer } from "../server-setup/setup.ts";
import type { ComparisonRequest } from "../tables-server/compared-tables.ts";

const responseBytesMax = 64 * 1024 * 1024;
const timeoutMs = 60_000;

type Page = ComparedPage & { readonly cursor?: string };
type Column = ComparedPage["columns"][number];

const categoriesByType: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(?:int|long|float|double|decimal)/, ["number"]],
  [/^(?:date|timestamp)/, ["date"]],
  // Iceberg has no JSON, and no decimals with more than 38 digits.
  [/^string/, ["string", "uuid", "bytes", "json", "list", "map", "struct", "decimal", "numeric"]],
  [/^boolean/, ["boolean"]],
];

const describe = ({ type }: Column): CopiedColumn =>
  typeof type === "string"
    ? { type, categories: categoriesByType.find(([types]) => types.test(type))?.[1] }
    : { type: type.type, categories: undefined };

/** Engines ignore the case of names. */
const counterpartsOf = (table: ComparedTable, columns: readonly Column[]): (Column | undefined)[] =>
  table.columns.map(({ name, alias }) =>
    [name, alias].flatMap((wanted) => columns.filter((each) => each.name.toLowerCase() === wanted.toLowerCase())).at(0),
  );

/** The source can have bytes in another notation than base64. */
function withBytes(text: string | null, type: Column["type"] | undefined): unknown {
  if (text === null) return null;
  if (typeof type === "object" && type.type === "list" && type.element === "binary")
    return (JSON.parse(text) as (string | null)[]).map((item) => withBytes(item, "binary"));
  return type === "binary" ? Buffer.from(text, "base64") : text;
}

function rowsOf({ columns, rows }: Page, table: ComparedTable): StoredRow[] {
  const positions = counterpartsOf(table, columns).map((column) => (column ? columns.indexOf(column) : -1));
  return rows.map((texts) => ({
    values: positions.map((at) => withBytes(texts[at] ?? null, columns[at]?.type)),
    keyTexts: keyValuesOf(texts.at(-2) ?? ""),
    isUnfit: texts.at(-1) !== null,
  }));
}

/** Returns undefined for a key that is not JSON. */
function keyValuesOf(name: string): string[] | undefined {
  if (!name.startsWith("{")) return undefined;
  const key = parseExactJson(name);
  const fields = isPlainObject(key) && "schema" in key && isPlainObject(key.payload) ? key.payload : key;
  return Object.values(fields as object).map((value) => printUnquotedJson(value));
}

export function createTopicTableOpener(server: SiblingServer, { http }: Pick<World, "http">): TopicTableOpener {
  return (name) => {
    const request = async <Response>(step: string, body: ComparisonRequest): Promise<Response> => {
      const url = new URL(`/samsa/tables/${encodeURIComponent(name)}/comparison/${step}`, server.url);
      const response = await http.request({
        method: "POST",
        url,
        headers: { "content-type": "application/json", authorization: `Bearer ${server.token}` },
        body: JSON.stringify(body),
        responseBytesMax,
        timeoutMs,
        tls: { ca: server.tls()?.ca, checksHost: false },
        pool: "process",
      });
      if (response.status !== 200)
        throw new Error(`The tables server responds: ${response.body.toString("utf8", 0, 500)}`);
      return JSON.parse(response.body.toString()) as Response;
    };
    const state = (): Promise<ComparedState> => request("state", {});
    return {
      offsets: async () => new Map((await state()).offsets),
      async open(table) {
        const { isLatest, hasRowColumns } = await state();
        if (!isLatest) return "It has each change, not the latest rows.";
        if (!hasRowColumns) return "An earlier release has created it with the columns of the envelope.";
        return {
          form: "column",
          columns: async () => counterpartsOf(table, (await state()).columns).map((each) => each && describe(each)),
          async *stored() {
            let page: Page | undefined;
            do {
              page = await request<Page>("stored", { cursor: page?.cursor });
              yield rowsOf(page, table);
            } while (page.cursor !== undefined);
          },
        };
      },
    };
  };
}
