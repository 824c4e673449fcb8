/**
 * `POST /inserts-stream`: the first line names the stream or table, each further line is a row as a JSON object. Each
 * row is acknowledged when it is stored, in the order of the rows.
 */
import { KafkaError } from "@samsa/client";
import type { RowInserter, SqlEngine } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import { readBodyLines } from "../body-lines.ts";
import type { SqlServerContext } from "../context.ts";
import { type KsqlErrorBody, toKsqlErrorBody } from "../failure.ts";
import { delimitedMediaType, jsonMediaType, negotiateMediaType } from "../media-types.ts";
import { decodeLine, parseInsertRow, parseJsonObject, requireStringField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import type { StreamingResponse } from "../streaming-response.ts";

export function serveInsertsStream(server: FastifyInstance, { callerOf, responses, limits }: SqlServerContext): void {
  void server.register(async (scope) => {
    // The body is streamed, and read line by line.
    scope.removeAllContentTypeParsers();
    scope.addContentTypeParser(jsonMediaType, async () => undefined);
    scope.post("/inserts-stream", async (request, reply) => {
      const mediaType = negotiateMediaType(request, [delimitedMediaType, jsonMediaType]);
      // The request must survive an error, which is still sent as a response.
      const lines = readBodyLines(request.raw.iterator({ destroyOnReturn: false }), limits.bodyBytesMax);
      const first = decodeLine((await lines.next()).value, "The first line");
      const target = requireStringField(parseJsonObject(first, "The first line"), "target");
      const inserter = await inserterInto(target, callerOf(request).engine);
      const response = responses.open(request, reply);
      response.begin(reply, mediaType, " ");
      const acknowledgements = new Acknowledgements(response, mediaType, limits.unreadAcknowledgementsBytesMax);
      try {
        for await (const line of lines) {
          if (response.signal.aborted) break;
          if (line.toString().trim() !== "") acknowledgements.add(insertLine(line));
          if (acknowledgements.count % limits.insertsInFlightMax === 0) await acknowledgements.sent;
        }
      } catch (error) {
        acknowledgements.add(Promise.reject(error));
      }
      await acknowledgements.sent;
      response.end(mediaType === jsonMediaType ? "]\n" : "");
      // Discards the rest of the body after a line that is too long.
      request.raw.resume();

      async function insertLine(line: Buffer): Promise<void> {
        await inserter.insert(parseInsertRow(decodeLine(line, "The row")));
      }
    });
  });

  async function inserterInto(target: string, engine: SqlEngine): Promise<RowInserter> {
    try {
      return await engine.inserter(target);
    } catch (error) {
      throw KafkaError.is(error) ? error : new RequestRefused(400, toKsqlErrorBody(error).message);
    }
  }
}

/** Sends the acknowledgements in the order of the rows, each as soon as possible, because some clients wait for it. */
class Acknowledgements {
  count = 0;
  /** Resolves when all acknowledgements have been sent, or the client has disconnected. */
  sent: Promise<void>;
  readonly #response: StreamingResponse;
  readonly #isArray: boolean;
  readonly #unreadBytesMax: number;

  constructor(response: StreamingResponse, mediaType: string, unreadBytesMax: number) {
    this.#response = response;
    this.#isArray = mediaType === jsonMediaType;
    this.#unreadBytesMax = unreadBytesMax;
    this.sent = response.send(this.#isArray ? "[" : "");
  }

  add(stored: Promise<void>): void {
    const seq = this.count++;
    const outcome = stored.then(
      () => JSON.stringify({ status: "ok", seq }),
      (error: unknown) => JSON.stringify({ status: "error", ...failureOfRow(error), seq }),
    );
    this.sent = this.sent.then(async () => {
      const text = await outcome;
      const piece = this.#isArray ? `${seq === 0 ? "" : ",\n"}${text}` : `${text}\n`;
      await this.#response.send(piece, this.#unreadBytesMax);
    });
  }
}

/**
 * An internal error that does not come from the cluster is caused by the row itself, so it is reported as status 400.
 */
function failureOfRow(error: unknown): KsqlErrorBody {
  const failure = toKsqlErrorBody(error);
  return failure.error_code >= 50_000 && !KafkaError.is(error)
    ? toKsqlErrorBody(new RequestRefused(400, failure.message))
    : failure;
}
