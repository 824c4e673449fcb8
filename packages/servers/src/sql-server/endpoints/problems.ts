/** `/samsa/problems`: lists and acknowledges the problems of the queries on this server. */

import { messageOf } from "@samsa/env";
import { type ProblemFilter, problemsPath } from "@samsa/health/problems";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { RequestRefused } from "../request-refused.ts";

export function serveProblems(server: FastifyInstance, { callerOf }: SqlServerContext): void {
  server.get(problemsPath, async (request) => callerOf(request).engine.problems?.list() ?? []);
  server.delete<{ Params: { name: string }; Querystring: ProblemFilter }>(`${problemsPath}/:name`, async (request) =>
    callerOf(request)
      .engine.problems?.acknowledge(request.params.name, request.query)
      .catch((error: unknown) => {
        throw new RequestRefused(400, messageOf(error));
      }),
  );
}
