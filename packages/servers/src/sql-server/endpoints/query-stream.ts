/**
 * `POST /query-stream`: the columns of a query, then its rows, either one per line or all as one JSON array. This
 * format cannot represent deletions, so they are left out.
 */
import { type QueryResult, rowJson, typeText } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { errorResponseOf } from "../failure.ts";
import { acceptedMediaType, delimited, json } from "../media-types.ts";
import { printTopicFormat } from "../printed-lines.ts";
import { type Body, sessionOf, textField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { type RowsFormat, sendItems, sendRows } from "../send-items.ts";

export function serveQueryStream(server: FastifyInstance, { callerOf, responses }: SqlServerContext): void {
  server.post<{ Body: Body }>("/query-stream", async (request, reply) => {
    const mediaType = acceptedMediaType(request, [delimited, json]);
    const text = textField(request.body, "sql");
    const session = sessionOf(request.body);
    const response = responses.open(request, reply);
    const result = await callerOf(request).engine.query(text, session, response);
    if (result.type === "rows") {
      const form = mediaType === json ? rowsInArray(result) : rowsInLines(result);
      await sendRows(reply, response, result, form);
    } else if (mediaType === delimited)
      await sendItems(reply, response, { items: result.lines, form: printTopicFormat });
    else {
      response.stop("PRINT returns lines.");
      throw new RequestRefused(406, `PRINT returns lines: the response can be ${delimited}, not ${mediaType}.`);
    }
  });
}

function rowsInLines(result: QueryResult): RowsFormat {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: delimited,
    begin: `${headerOf(result)}\n`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `${rowJson(columns, types)}\n`),
    message: (object) => `${object}\n`,
    end: () => "",
    failure: (error) => `${JSON.stringify(errorResponseOf(error))}\n`,
  };
}

function rowsInArray(result: QueryResult): RowsFormat {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: json,
    begin: `[${headerOf(result)}`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `,\n${rowJson(columns, types)}`),
    message: (object) => `,\n${object}`,
    end: () => "]\n",
    failure: (error) => `,\n${JSON.stringify(errorResponseOf(error))}]\n`,
  };
}

function headerOf({ queryId, columns }: QueryResult): string {
  const columnNames = columns.map(({ name }) => name);
  const columnTypes = columns.map(({ type }) => typeText(type));
  return JSON.stringify({ queryId, columnNames, columnTypes });
}
