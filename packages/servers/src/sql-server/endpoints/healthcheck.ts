/**
 * `GET /healthcheck`: whether the service is healthy. The status is 503 if it is not, for load balancers that only
 * check the status.
 */
import type { FastifyInstance } from "fastify";
import type { SqlServerContext } from "../context.ts";
import { resolvesWithin } from "../resolves-within.ts";

export function serveHealthcheck(server: FastifyInstance, { engine, limits }: SqlServerContext): void {
  server.get("/healthcheck", async (_, reply) => {
    const [metastore, kafka] = await Promise.all([responses("SHOW STREAMS;"), responses("SHOW TOPICS;")]);
    const isHealthy = metastore && kafka;
    return reply.code(isHealthy ? 200 : 503).send({
      isHealthy,
      details: { metastore: { isHealthy: metastore }, kafka: { isHealthy: kafka } },
    });
  });

  async function responses(statement: string): Promise<boolean> {
    try {
      return await resolvesWithin(
        limits.healthMs,
        engine.execute(statement, { properties: new Map(), variables: new Map() }),
      );
    } catch {
      return false;
    }
  }
}
