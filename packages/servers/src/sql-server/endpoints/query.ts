/** `POST /query`: streams the rows of a query as one JSON array, each item on its own line. */
import { backquoteIdentifier } from "@samsa/env";
import { formatSqlType, plainType, type QueryResult, type ResultRow, rowToJson } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { toKsqlErrorBody } from "../failure.ts";
import { jsonMediaType, ksqlMediaType, negotiateMediaType } from "../media-types.ts";
import { printTopicResponseFormat } from "../printed-lines.ts";
import { type JsonBody, requireStringField } from "../request-body.ts";
import { type RowsResponseFormat, streamResponseItems, streamRows } from "../send-items.ts";

export function serveQuery(server: FastifyInstance, { callerOf, responses }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/query", async (request, reply) => {
    const mediaType = negotiateMediaType(request, [ksqlMediaType, jsonMediaType]);
    const text = requireStringField(request.body, "ksql");
    const { engine, sessions } = callerOf(request);
    using used = await sessions.use(request.body);
    const response = responses.open(request, reply);
    const result = await engine.query(text, used.session, response);
    const isComplete = await (result.type === "lines"
      ? streamResponseItems(reply, response, { items: result.lines, form: printTopicResponseFormat })
      : streamRows(reply, response, result, (isLookUp(result) ? rowsAlone : rowsWithMessage)(result, mediaType)));
    if (isComplete) used.succeed();
  });
}

/** ksqlDB formats the result of a pull query on a table differently: clients treat each item as a row. */
function isLookUp({ kind, isTable }: QueryResult): boolean {
  return kind === "pull" && isTable;
}

function rowsAlone(result: QueryResult, mediaType: string): RowsResponseFormat {
  const itemOf = rowWriter(result);
  return {
    mediaType,
    begin: `[${headerOf(result)}`,
    item: (row) => `,\n${itemOf(row)}`,
    message: (object) => `,\n${object}`,
    heartbeat: " ",
    end: () => "]\n",
    failure: (error) => `,\n${JSON.stringify({ errorMessage: toKsqlErrorBody(error) })}]\n`,
  };
}

/** Each item ends with its comma, so that clients can parse each line at once. The last item is always a message. */
function rowsWithMessage(result: QueryResult, mediaType: string): RowsResponseFormat {
  const itemOf = rowWriter(result);
  const { limit = Number.POSITIVE_INFINITY } = result;
  let count = 0;
  return {
    mediaType,
    begin: `[${headerOf(result)},\n`,
    item(row) {
      count++;
      return `${itemOf(row)},\n`;
    },
    message: (object) => `${object},\n`,
    // As in ksqlDB.
    heartbeat: "\n",
    end: () => `${JSON.stringify({ finalMessage: count < limit ? "Query Completed" : "Limit Reached" })}]\n`,
    failure: (error) => `${JSON.stringify({ errorMessage: toKsqlErrorBody(error) })}]\n`,
  };
}

function headerOf(result: QueryResult): string {
  const schema = result.columns.map(({ name, type, isKey }) => {
    return `${backquoteIdentifier(name)} ${formatSqlType(plainType(type))}${isKey && isLookUp(result) ? " KEY" : ""}`;
  });
  return JSON.stringify({
    header: { queryId: result.queryId, schema: schema.join(", "), postgresqlTypes: result.postgresqlTypes },
  });
}

function rowWriter({ columns }: QueryResult): (row: ResultRow) => string {
  const types = columns.map(({ type }) => type);
  return ({ columns: row, isDeletion }) =>
    `{"row":{"columns":${rowToJson(row, types)}${isDeletion ? ',"tombstone":true' : ""}}}`;
}
