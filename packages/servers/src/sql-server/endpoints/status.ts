/** `GET /status`: the status of statements that this server has executed. */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { RequestRefused } from "../request-refused.ts";

export function serveStatus(server: FastifyInstance, { callerOf }: SqlServerContext): void {
  server.get("/status", async (request) => ({
    commandStatuses: Object.fromEntries(
      Array.from(callerOf(request).outcomes, ([commandId, { status }]) => [commandId, status]),
    ),
  }));
  // The name of a stream may contain slashes.
  server.get<{ Params: { readonly "*": string } }>("/status/*", async (request) => {
    const { params } = request;
    const outcome = callerOf(request).outcomes.get(params["*"]);
    if (outcome !== undefined) return outcome;
    throw new RequestRefused(404, `This server has not executed ${params["*"]}, or no longer knows its status.`);
  });
}
