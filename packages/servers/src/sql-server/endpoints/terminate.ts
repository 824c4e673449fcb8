/** `POST /ksql/terminate`: resets the service; all queries, streams and tables are removed. */
import { terminateCluster } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import type { JsonBody } from "../request-body.ts";
import { RequestRefused } from "../request-refused.ts";

export function serveTerminate(server: FastifyInstance, { callerOf, auditOf }: SqlServerContext): void {
  server.post<{ Body: JsonBody }>("/ksql/terminate", async (request) => {
    const { deleteTopicList = [] } = request.body;
    if (!Array.isArray(deleteTopicList) || !deleteTopicList.every((topic) => typeof topic === "string"))
      throw new RequestRefused(400, '"deleteTopicList" must be an array of strings: topic names or patterns.');
    return terminateCluster(callerOf(request).engine, deleteTopicList, auditOf(request));
  });
}
