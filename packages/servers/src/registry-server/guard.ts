/**
 * Rejects requests that web pages of other origins send from a user's browser. They could change schemas (CSRF), or read
 * them by pointing a domain of theirs to this machine (DNS rebinding).
 */
import { isIP } from "node:net";
import { RegistryError } from "@samsa/registry/server";
import type { FastifyInstance } from "fastify";

/** `ownNames`: the host names that this registry accepts in addition to IP addresses; undefined accepts all. */
export function refuseForeignPages(server: FastifyInstance, ownNames: readonly string[] | undefined): void {
  const names = ownNames && new Set(["localhost", ...ownNames.map((name) => name.toLowerCase())]);
  server.addHook("onRequest", async ({ method, headers: { origin, host = "" } }) => {
    if (origin !== undefined && method !== "GET" && method !== "HEAD")
      throw new RegistryError(403, `This request comes from a web page (${origin}). Pages may not change schemas.`);
    const name = host.toLowerCase().replace(/:\d+$/, "");
    if (names === undefined || names.has(name) || isIP(name.replace(/^\[|\]$/g, "")) !== 0 || name === "") return;
    throw new RegistryError(403, `This registry does not answer to the name ${name}. --endpoint sets its name.`);
  });
}
