/**
 * `POST /query-stream`: the columns of a query, then its rows, either one per line or all as one JSON array. This
 * format cannot represent deletions, so they are left out.
 */
import { type QueryResult, rowJson, typeText } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { failureOf } from "../failure.ts";
import { delimited, json, wantedMediaType } from "../media-types.ts";
import { printedLines } from "../printed-lines.ts";
import { type Body, sessionOf, textField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { type RowsForm, sendItems, sendRows } from "../send-items.ts";

export function serveQueryStream(server: FastifyInstance, { callerOf, answers }: SqlServerContext): void {
  server.post<{ Body: Body }>("/query-stream", async (request, reply) => {
    const mediaType = wantedMediaType(request, [delimited, json]);
    const text = textField(request.body, "sql");
    const session = sessionOf(request.body);
    const answer = answers.open(request, reply);
    const result = await callerOf(request).engine.query(text, session, answer);
    if (result.type === "rows") {
      const form = mediaType === json ? rowsInArray(result) : rowsInLines(result);
      await sendRows(reply, answer, result, form);
    } else if (mediaType === delimited) await sendItems(reply, answer, { items: result.lines, form: printedLines });
    else {
      answer.stop("PRINT returns lines.");
      throw new RequestRefused(406, `PRINT returns lines: the response can be ${delimited}, not ${mediaType}.`);
    }
  });
}

function rowsInLines(result: QueryResult): RowsForm {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: delimited,
    begin: `${headerOf(result)}\n`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `${rowJson(columns, types)}\n`),
    message: (object) => `${object}\n`,
    end: () => "",
    failure: (error) => `${JSON.stringify(failureOf(error))}\n`,
  };
}

function rowsInArray(result: QueryResult): RowsForm {
  const types = result.columns.map(({ type }) => type);
  return {
    mediaType: json,
    begin: `[${headerOf(result)}`,
    item: ({ columns, isDeletion }) => (isDeletion ? "" : `,\n${rowJson(columns, types)}`),
    message: (object) => `,\n${object}`,
    end: () => "]\n",
    failure: (error) => `,\n${JSON.stringify(failureOf(error))}]\n`,
  };
}

function headerOf({ queryId, columns }: QueryResult): string {
  const columnNames = columns.map(({ name }) => name);
  const columnTypes = columns.map(({ type }) => typeText(type));
  return JSON.stringify({ queryId, columnNames, columnTypes });
}
