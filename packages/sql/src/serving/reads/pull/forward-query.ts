/**
 * Reads rows of a table from another server of the service, by the HTTP API of all servers. This package has no HTTP
 * client: the caller passes the function that sends the request.
 */

import { parseExactJson } from "@samsa/values";
import { printIdentifier } from "../../../common/parser/names.ts";
import { hasExactType } from "../../../common/values/postgresql-types.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { scaleOf } from "../../../engine/records/record-scales.ts";
import { relationOfSource } from "../../../language/planning/read-source.ts";
import { dialectSetting, variableSubstitutionSetting } from "../../../language/settings/settings.ts";
import { type DataSource, scaledColumnsOf } from "../../../language/sources/source.ts";
import { readJsonWithExactRetry } from "../../../storage/formats/json-digits.ts";
import { jsonValueReader } from "../../../storage/formats/json-readers.ts";
import type { LookupKey } from "./key-lookup.ts";
import { TableRestoring } from "./restoring-table.ts";

/** Sends `POST /query-stream` to the endpoint with this JSON body, and returns the lines of the response. */
export type QueryForwarder = (request: {
  /** `host:port`, as the other server advertises it. */
  readonly endpoint: string;
  readonly body: string;
  readonly signal: AbortSignal;
}) => AsyncIterable<string>;

export type RemoteKeyLookup = (source: DataSource, endpoint: string, key: LookupKey) => Promise<readonly Row[]>;

/** Marks a forwarded request, so that it is not forwarded again. ksqlDB uses the same name. */
const skipForwarding = "request.ksql.query.pull.skip.forwarding";

/** The body of a request that the other server answers itself, with the text as it is. */
export function forwardedBody(sql: string, dialect: string, more?: Readonly<Record<string, string>>): string {
  const properties = { [skipForwarding]: "true", [variableSubstitutionSetting]: "false", [dialectSetting]: dialect };
  return JSON.stringify({ sql, properties: { ...properties, ...more } });
}

export function isForwardedRequest(properties: ReadonlyMap<string, string>): boolean {
  return properties.get(skipForwarding) === "true";
}

/** Columns that a store does not have. */
export const recordPositionColumns: ReadonlySet<string> = new Set(["ROWPARTITION", "ROWOFFSET"]);

/** The server responds with this code if a retry may succeed. */
const unavailableCode = 50_300;

/** Whether a line of a response is a row. The first line has the columns instead. Throws if it is an error. */
export function isRowLine(endpoint: string, line: string): boolean {
  if (line.startsWith('{"queryId"')) return false;
  if (line.startsWith("[")) return true;
  const { error_code: code, message } = JSON.parse(line) as {
    readonly error_code?: unknown;
    readonly message?: unknown;
  };
  throw code === unavailableCode ? new TableRestoring(String(message)) : new Error(`${endpoint} responded: ${line}`);
}

export function createRemoteKeyLookup(send: QueryForwarder, signal: AbortSignal): RemoteKeyLookup {
  return async (source, endpoint, { condition }) => {
    const { columns } = relationOfSource(source, source.name);
    const selected = columns.filter(({ name }) => !recordPositionColumns.has(name));
    const written = (name: string): string => printIdentifier({ name });
    const names = selected.map(({ name }) => written(name)).join(", ");
    const sql = `SELECT ${names} FROM ${written(source.name)} WHERE ${condition};`;
    // Only the dialect `postgresql` returns the values of its types exactly.
    const dialect = columns.some(({ type }) => hasExactType(type)) ? "postgresql" : "auto";
    const body = forwardedBody(sql, dialect);
    const readers = new Map(selected.map(({ name, type }) => [name, jsonValueReader(type, name)]));
    const scaled = scaledColumnsOf(source).map((column) => selected.findIndex(({ name }) => name === column.name));
    const rows: Row[] = [];
    for await (const line of send({ endpoint, body, signal })) {
      if (!isRowLine(endpoint, line)) continue;
      const exact = scaled.length === 0 ? [] : (parseExactJson(line, "text") as unknown[]);
      readJsonWithExactRetry(line, true, (json) => {
        // The response has only the requested columns, which are those with a reader.
        const values = (json as unknown[]).values();
        const read = ({ name }: { readonly name: string }): SqlValue =>
          readers.get(name)?.(values.next().value) ?? null;
        rows.push([...columns.map(read), ...scaled.map((at) => scaleOf(exact[at]))]);
      });
    }
    return rows;
  };
}
