/**
 * `POST /query-stream`: the columns of a query, then its rows, either one per line or all as one JSON array. This
 * format cannot represent deletions, so they are left out.
 */
import { formatSqlType, plainType, type QueryResult, rowToJson } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { toKsqlErrorBody } from "../failure.ts";
import { delimitedMediaType, jsonMediaType, negotiateMediaType } from "../media-types.ts";
import { printTopicResponseFormat } from "../printed-lines.ts";
import { type JsonBody, requireStringField, sessionFromRequestBody } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { type RowsResponseFormat, streamResponseItems, streamRows } from "../send-items.ts";

export function serveQueryStream(server: FastifyInstance, { callerOf, responses }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/query-stream", async (request, reply) => {
    const mediaType = negotiateMediaType(request, [delimitedMediaType, jsonMediaType]);
    const text = requireStringField(request.body, "sql");
    const session = sessionFromRequestBody(request.body);
    const response = responses.open(request, reply);
    const result = await callerOf(request).engine.query(text, session, response);
    if (result.type === "rows") {
      const form = mediaType === jsonMediaType ? rowsInArray(result) : rowsInLines(result);
      await streamRows(reply, response, result, form);
    } else if (mediaType === delimitedMediaType)
      await streamResponseItems(reply, response, { items: result.lines, form: printTopicResponseFormat });
    else {
      response.stop("PRINT returns lines.");
      throw new RequestRefused(
        406,
        `PRINT cannot respond with ${mediaType}: set the Accept header to ${delimitedMediaType}.`,
      );
    }
  });
}

function rowsInLines(result: QueryResult): RowsResponseFormat {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: delimitedMediaType,
    begin: `${headerOf(result)}\n`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `${rowToJson(columns, types)}\n`),
    message: (object) => `${object}\n`,
    // Clients fail on an empty line.
    heartbeat: " ",
    end: () => "",
    failure: (error) => `${JSON.stringify(toKsqlErrorBody(error))}\n`,
  };
}

function rowsInArray(result: QueryResult): RowsResponseFormat {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: jsonMediaType,
    begin: `[${headerOf(result)}`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `,\n${rowToJson(columns, types)}`),
    message: (object) => `,\n${object}`,
    heartbeat: " ",
    end: () => "]\n",
    failure: (error) => `,\n${JSON.stringify(toKsqlErrorBody(error))}]\n`,
  };
}

function headerOf({ queryId, columns, postgresqlTypes }: QueryResult): string {
  const columnNames = columns.map(({ name }) => name);
  const columnTypes = columns.map(({ type }) => formatSqlType(plainType(type)));
  return JSON.stringify({ queryId, columnNames, columnTypes, postgresqlTypes });
}
