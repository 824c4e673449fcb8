/**
 * `POST /samsa/live`: the live queries and one-off reads of `samsa/live`.
 * `GET /samsa/live/statements`: their costs on this server. `GET /samsa/live/queries`: their measurements on all.
 */
import { randomUUID } from "node:crypto";
import { setImmediate } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import {
  decodeRequest,
  encodeRowsInPieces,
  eventStreamHeaders,
  failureOf,
  failureStatus,
  lengthOf,
  OpenStreams,
  RetainedRows,
  realTimers,
  streamHeader,
} from "@samsa/sql/live-internals";
import type { FastifyInstance, FastifyReply } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { RequestRefused } from "../request-refused.ts";
import type { StreamingResponse } from "../streaming-response.ts";

/** The largest result that the memory of queries allows fits. */
const heldRowsHeapShare = 1 / 6;
const wholeResultLengthMax = 256 * 1024;
const timers = { ...realTimers, defer: (callback: () => void): void => void setImmediate().then(callback) };

export function serveLive(server: FastifyInstance, { callerOf, responses, textOf }: SqlServerContext): void {
  /** A user cannot change the streams of another one. */
  const streamsByUser = new WeakMap<object, OpenStreams>();
  const retainedRows = new RetainedRows(heldRowsHeapShare * getHeapStatistics().heap_size_limit);
  server.get("/samsa/live/statements", async (request) => callerOf(request).engine.live?.reports.statements() ?? []);
  server.get(
    "/samsa/live/queries",
    async (request) => callerOf(request).engine.live?.reports.queries() ?? { queries: [], missingServers: [] },
  );
  server.post("/samsa/live", async (request, reply) => {
    const { live } = callerOf(request).engine;
    if (live === undefined) throw new RequestRefused(404, "This server has no live queries.");
    const body = await refusingFailures(async () => decodeRequest(JSON.parse(textOf(request) || "{}")));
    if ("read" in body) {
      const response = responses.open(request, reply);
      const result = await refusingFailures(() => live.read(body.read, body.fresh, response.signal));
      return sendResult(result, reply, response, retainedRows);
    }
    if ("freshEpochs" in body) {
      const { signal } = responses.open(request, reply);
      const epochs = await refusingFailures(() => live.freshEpochs(body.freshEpochs, signal));
      return reply.type("application/json").send(JSON.stringify(epochs));
    }
    const streams = streamsByUser.getOrInsertComputed(live, () => new OpenStreams(live, timers, retainedRows));
    const changed = streams.change(body);
    if (changed !== undefined) return reply.code(204).header(streamHeader, changed).send();
    // The client has disconnected during the login, so no event would end its stream.
    if (reply.raw.destroyed) return reply.hijack();
    const [id, response] = [randomUUID(), responses.open(request, reply)];
    const stream = streams.open(id, body, AbortSignal.any([response.signal, live.ended]));
    reply.hijack();
    reply.raw.writeHead(200, { ...eventStreamHeaders, [streamHeader]: id });
    for (let piece = await stream.next(); piece !== undefined; piece = await stream.next())
      await sendPiece(response, piece);
    return response.end("");
  });
}

/** Its query no longer counts the rows. */
async function sendResult(
  result: Parameters<typeof encodeRowsInPieces>[0],
  reply: FastifyReply,
  response: StreamingResponse,
  retainedRows: RetainedRows,
): Promise<unknown> {
  const pieces = encodeRowsInPieces(result);
  const length = lengthOf(result.rows);
  if (length <= wholeResultLengthMax) return reply.type("application/json").send([...pieces].join(""));
  const release = (): void => {
    const { retainedLength } = holder;
    holder.retainedLength = 0;
    retainedRows.add(holder, -retainedLength);
  };
  const abandon = (): void => {
    release();
    response.stop("The server keeps too many rows for slow clients.");
  };
  const holder = { retainedLength: length, abandon };
  reply.hijack();
  reply.raw.writeHead(200, { "content-type": "application/json; charset=utf-8" });
  retainedRows.add(holder, length);
  for (const piece of pieces) await sendPiece(response, piece);
  release();
  // A response that lacks rows must not look complete.
  return response.signal.aborted ? reply.raw.destroy() : response.end("");
}

/** A write that fits the socket's buffer ends at once, so a large result would keep the event loop from other work. */
async function sendPiece(response: StreamingResponse, piece: string): Promise<void> {
  await response.send(piece);
  if (!piece.endsWith("\n")) await setImmediate();
}

function refusingFailures<Result>(work: () => Promise<Result>): Promise<Result> {
  return work().catch((thrown: unknown) => {
    const { error, message } = failureOf(thrown);
    throw new RequestRefused(failureStatus[error], message);
  });
}
