/** `POST /samsa/wait`: responds when a view or a sink has everything that was committed before the request. */
import { KafkaError } from "@samsa/client";
import { messageOf } from "@samsa/env";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { type JsonBody, requireStringField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";

const defaultTimeoutMs = 30_000;
const waitingMax = 1000;

export function serveWait(server: FastifyInstance, { callerOf }: SqlServerContext): void {
  const waiting = new Set<AbortController>();
  server.addHook("preClose", async () => {
    for (const each of waiting) each.abort();
  });
  server.post<{ Body: JsonBody }>("/samsa/wait", async (request, reply) => {
    const name = requireStringField(request.body, "name");
    const { engine } = callerOf(request);
    if (engine.wait === undefined) throw new RequestRefused(404, "This server cannot wait.");
    if (waiting.size >= waitingMax) throw new RequestRefused(429, `${waitingMax} requests are waiting already.`);
    const ending = new AbortController();
    reply.raw.once("close", () => ending.abort());
    waiting.add(ending);
    try {
      const warnings = await engine.wait(name, {
        timeoutMs: Number(request.body?.timeoutMs ?? defaultTimeoutMs),
        signal: ending.signal,
      });
      return warnings.length === 0 ? {} : { warnings };
    } catch (error) {
      if (ending.signal.aborted) throw new RequestRefused(503, "The server is shutting down.");
      throw new RequestRefused(KafkaError.is(error) && error.code === "TIMED_OUT" ? 504 : 400, messageOf(error));
    } finally {
      waiting.delete(ending);
    }
  });
}
