/** Reads Iceberg tables for verifications, through the tables server of the same node. */

import type { RecordBytes, TopicTableOpener } from "@samsa/connect";
import type { World } from "@samsa/env";
import type { RowDigest } from "@samsa/lake";
import { isPlainObject, parseExactJson, printUnquotedJson } from "@samsa/values";
import type { SiblingServer } from "../server-setup/setup.ts";
import type { ComparisonRequest, RecordAsJson } from "../tables-server/compared-tables.ts";

/** Well below the server's limit for a body. */
const requestBytesMax = 4 * 1024 * 1024;
const responseBytesMax = 64 * 1024 * 1024;
const timeoutMs = 60_000;

type Page = { readonly rows: readonly RowDigest[]; readonly cursor?: string };
type State = { readonly isLatest: boolean; readonly offsets: readonly [number, number][] };

const textOf = (bytes: Buffer | null): string | null => bytes?.toString("base64") ?? null;
const rowsOf = ({ rows }: Page) => rows.map(([name, content]) => ({ name, content }));

const toJson = ({ key, value, headerList }: RecordBytes): RecordAsJson => [
  textOf(key),
  textOf(value),
  headerList.map((header) => [header.key, textOf(header.value)]),
];

function* inChunks(records: readonly RecordBytes[]): Generator<readonly RecordBytes[]> {
  let [start, bytes] = [0, 0];
  for (const [at, { key, value, headerList }] of records.entries()) {
    for (const part of [key, value, ...headerList.map((header) => header.value)]) bytes += part?.length ?? 0;
    if (bytes < requestBytesMax && at < records.length - 1) continue;
    yield records.slice(start, at + 1);
    [start, bytes] = [at + 1, 0];
  }
}

/** A key that is not JSON stays in base64. */
function keyValuesOf(name: string): string[] {
  if (!name.startsWith("{")) return [name];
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
    return {
      offsets: async () => new Map((await request<State>("state", {})).offsets),
      async open(first) {
        if (!(await request<State>("state", {})).isLatest) return "It has each change, not the latest rows.";
        const sample = first && toJson(first);
        return {
          async expected(records) {
            const pages: Page[] = [];
            for (const chunk of inChunks(records))
              pages.push(await request("expected", { sample, records: chunk.map(toJson) }));
            return pages.flatMap(rowsOf);
          },
          async *stored() {
            let page: Page | undefined;
            do {
              page = await request<Page>("stored", { sample, cursor: page?.cursor });
              yield rowsOf(page);
            } while (page.cursor !== undefined);
          },
          keyOf: keyValuesOf,
        };
      },
    };
  };
}
