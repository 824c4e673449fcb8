/**
 * `POST /samsa/copy`: the first line of the body is that of `/ksql` with one COPY, and the data of a load follows it.
 * Each line of the response has a warning, or data in Base64. The last one has the command tag or the error.
 */
import type { StatementRun } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import { splitFirstLine } from "../body-lines.ts";
import type { SqlServerContext } from "../context.ts";
import { toKsqlErrorBody } from "../failure.ts";
import { jsonMediaType } from "../media-types.ts";
import { decodeLine, parseJsonObject, requireStringField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { type StreamingResponseFormat, streamResponseItems } from "../send-items.ts";
import { awaitEarlierStatement } from "./ksql.ts";

/** Of one line. */
const dataBytesMax = 256 * 1024;

const lineOf = (value: unknown): string => `${JSON.stringify(value)}\n`;

const form: StreamingResponseFormat<unknown> = {
  mediaType: "application/x-ndjson",
  begin: "",
  item: lineOf,
  heartbeat: "\n",
  end: () => "",
  failure: (error) => lineOf({ error: toKsqlErrorBody(error).message }),
};

export function serveCopy(server: FastifyInstance, { callerOf, responses, limits }: SqlServerContext): void {
  void server.register(async (scope) => {
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser(jsonMediaType, async () => undefined);
    scope.post("/samsa/copy", async (request, reply) => {
      try {
        // The request must survive an error, which is still sent as a response.
        const chunks = request.raw.iterator({ destroyOnReturn: false });
        const { line, rest } = await splitFirstLine(chunks, limits.bodyBytesMax);
        const body = parseJsonObject(decodeLine(line, "The first line"), "The first line");
        const { engine, sessions } = callerOf(request);
        using used = await sessions.use(body);
        await awaitEarlierStatement(body, engine, limits);
        const prepared = await engine.prepare?.(requireStringField(body, "ksql"), used.session);
        if (prepared?.copy === undefined || prepared.parameterTypes.length > 0)
          throw new RequestRefused(400, "The statement must be a COPY without parameters.");
        const response = responses.open(request, reply);
        const onNotice = (warning: string): void => void response.send(lineOf({ warning }), Number.POSITIVE_INFINITY);
        const items = eventsOf(prepared.run([], { signal: response.signal, input: rest, onNotice }));
        if (await streamResponseItems(reply, response, { items, form })) used.succeed();
      } finally {
        request.raw.on("data", () => {});
      }
    });
  });
}

async function* eventsOf(run: StatementRun): AsyncGenerator<object> {
  try {
    let next = await run.next();
    for (; !next.done; next = await run.next()) {
      const pieces = next.value.map(([piece]) =>
        typeof piece === "string" ? Buffer.from(piece) : (piece as Uint8Array),
      );
      const bytes = Buffer.concat(pieces);
      for (let start = 0; start < bytes.length; start += dataBytesMax)
        yield { data: bytes.toString("base64", start, start + dataBytesMax) };
    }
    yield { done: next.value };
  } finally {
    await run.return("");
  }
}
