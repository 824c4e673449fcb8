/** `GET /clusterStatus`: reports this server only, and not the others or where each query runs. */
import type { FastifyInstance } from "fastify";

export function serveClusterStatus(server: FastifyInstance): void {
  server.get("/clusterStatus", async ({ host }) => ({
    clusterStatus: {
      [host]: {
        hostAlive: true,
        lastStatusUpdateMs: Date.now(),
        activeStandbyPerQuery: {},
        hostStoreLags: { stateStoreLags: {}, updateTimeMs: 0 },
      },
    },
  }));
}
