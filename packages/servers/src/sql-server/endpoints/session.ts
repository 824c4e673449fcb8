/**
 * `POST /samsa/session` opens a session with the properties of its body, and returns its id as `samsaSession`. Requests
 * with that field share its transaction. `POST /samsa/session/check` renews it, or ends it if it has no transaction.
 */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import type { JsonBody } from "../request-body.ts";

export function serveSession(server: FastifyInstance, { callerOf }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/samsa/session", async (request, reply) =>
    reply.send({ samsaSession: callerOf(request).sessions.open(request.body) }),
  );
  server.post<{ Body: JsonBody }>("/samsa/session/check", async (request, reply) =>
    reply.send((await callerOf(request).sessions.check(request.body.samsaSession)) ?? { isInTransaction: false }),
  );
}
