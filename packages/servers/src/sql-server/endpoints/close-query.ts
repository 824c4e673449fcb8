/** `POST /close-query`: ends a push query of any client. */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { type JsonBody, requireStringField } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";

export function serveCloseQuery(server: FastifyInstance, { callerOf }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/close-query", async (request, reply) => {
    const queryId = requireStringField(request.body, "queryId");
    if (!callerOf(request).engine.closeQuery(queryId))
      throw new RequestRefused(400, `Query ${queryId} is not running.`);
    return reply.send({});
  });
}
