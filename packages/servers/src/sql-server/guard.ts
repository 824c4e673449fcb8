/**
 * Rejects statements that are sent by web pages of other origins (CSRF): they would use the access of whoever has the
 * page open, without their knowledge. Browsers send an `origin` header with every POST, also after DNS rebinding. The
 * server has no web page of its own, and ksqlDB's clients do not send the header.
 */
import type { FastifyInstance } from "fastify";
import { RequestRefused } from "./request-refused.ts";

export function refuseForeignPages(server: FastifyInstance): void {
  server.addHook("onRequest", async ({ method, headers: { origin } }) => {
    if (origin !== undefined && method !== "GET" && method !== "HEAD")
      throw new RequestRefused(
        403,
        `This request comes from a web page (${origin}), which is not allowed to send statements.`,
      );
  });
}
