/** `GET /info`: the version and the id of the service. `GET /` redirects there. */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";

/** The release of ksqlDB whose API this server implements: clients use it to detect features. */
const version = "0.29.0";

export function serveInfo(server: FastifyInstance, { engine }: SqlServerContext): void {
  server.get("/", (_, reply) => reply.redirect("/info", 307));
  server.get("/info", async () => ({
    KsqlServerInfo: {
      version,
      kafkaClusterId: engine.clusterId,
      ksqlServiceId: engine.serviceId,
      serverStatus: "RUNNING",
    },
  }));
}
