/**
 * `GET /export?input=<JSON>`: the chosen records as a file, the oldest first. It is streamed while the records are read,
 * so it may have any length. If reading fails, the download is aborted, which the browser reports.
 */
import { foregroundSliceMs, TimeSlice } from "@samsa/env";
import type { FastifyInstance } from "fastify";
import { type Static, Type } from "typebox";
import { Value } from "typebox/value";
import type { ConsoleContext } from "../context.ts";
import { httpStatusForError, toErrorDto } from "../failure.ts";
import { findSourceWithNextRecord } from "../records/read-page.ts";
import { prefetchRecordSchemas } from "../records/record-schemas.ts";
import type { RecordSource } from "../records/record-source.ts";
import type { ConsoleContextResolver } from "../sign-in/access.ts";
import { type ExportFormat, exportContentTypes, formatExportLine } from "./export-format.ts";
import { heartbeatMs, streamLines } from "./export-stream.ts";
import { openSelectedRecords, recordSelectionSchema } from "./selected-records.ts";

const exportInput = Type.Object({
  ...recordSelectionSchema,
  format: Type.Enum(["jsonl", "csv"]),
  /** Only so many of them, the oldest first. All by default. */
  limit: Type.Optional(Type.Integer({ minimum: 1 })),
});
export type ExportInput = Static<typeof exportInput>;

export function registerExportRoutes(server: FastifyInstance, contextOf: ConsoleContextResolver): void {
  server.get<{ Querystring: { input?: string } }>("/export", async (request, reply) => {
    const input = inputOf(request.query.input);
    const context = contextOf(request);
    if (input === undefined) return reply.code(400).type("text/plain").send("The export URL is invalid.");
    const { topic, format, limit = Number.POSITIVE_INFINITY } = input;
    const ending = new AbortController();
    reply.raw.once("close", () => ending.abort());
    try {
      // A missing permission only shows in the first fetch, and the status cannot change once the download is sent.
      const opening = openSelectedRecords(context, input, ending.signal).then(async ({ sources }) => {
        await findSourceWithNextRecord(sources, "newer");
        return sources;
      });
      const { promise: isSlow, resolve } = Promise.withResolvers<void>();
      const timer = context.clock.setTimer(heartbeatMs, resolve);
      await Promise.race([opening, isSlow]).finally(() => timer.cancel());
      const name = topic.replaceAll(/[^\w.-]/g, "_");
      return reply
        .header("content-disposition", `attachment; filename="${name}.${format}"`)
        .type(`${exportContentTypes[format]}; charset=utf-8`)
        .send(streamLines(linesOf(format, opening, limit, context), format, context.clock));
    } catch (error) {
      return reply.code(httpStatusForError(error)).type("text/plain").send(toErrorDto(error).message);
    }
  });
}

function inputOf(text: string | undefined): ExportInput | undefined {
  try {
    const input: unknown = JSON.parse(text ?? "");
    return Value.Check(exportInput, input) ? input : undefined;
  } catch {
    return undefined;
  }
}

async function* linesOf(
  format: ExportFormat,
  opening: Promise<readonly RecordSource[]>,
  limit: number,
  context: ConsoleContext,
): AsyncGenerator<string> {
  const turns = new TimeSlice(context.clock, foregroundSliceMs);
  const sources = await opening;
  for (let count = 0; count < limit; count++) {
    const source = await findSourceWithNextRecord(sources, "newer");
    if (source?.head === undefined) break;
    await prefetchRecordSchemas(context, [source.head]);
    yield formatExportLine(format, { partition: source.partition, record: source.head }, context.schemas);
    source.take();
    if (turns.isOver) await turns.pause();
  }
}
