/** `POST /samsa/apply`: makes the service equal to the statements. Each line is an event, and the last one the end. */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { toKsqlErrorBody } from "../failure.ts";
import { type JsonBody, requireStringField, sessionFromRequestBody } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";
import { type StreamingResponseFormat, streamResponseItems } from "../send-items.ts";

const lineOf = (value: unknown): string => `${JSON.stringify(value)}\n`;

const form: StreamingResponseFormat<unknown> = {
  mediaType: "application/x-ndjson",
  begin: "",
  item: lineOf,
  heartbeat: "\n",
  end: () => lineOf({ done: true }),
  failure: (error) => lineOf({ error: toKsqlErrorBody(error).message }),
};

export function serveApply(server: FastifyInstance, { callerOf, auditOf, responses }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/samsa/apply", async (request, reply) => {
    const text = requireStringField(request.body, "ksql");
    const session = sessionFromRequestBody(request.body);
    const { dryRun = false, drop = false } = request.body;
    if (typeof dryRun !== "boolean" || typeof drop !== "boolean")
      throw new RequestRefused(400, "dryRun and drop must be true or false.");
    const { engine } = callerOf(request);
    if (engine.apply === undefined) throw new RequestRefused(404, "This server cannot apply statements.");
    const response = responses.open(request, reply);
    const items = engine.apply(text, session, { dryRun, drop, signal: response.signal, onChange: auditOf(request) });
    await streamResponseItems(reply, response, { items, form });
  });
}
