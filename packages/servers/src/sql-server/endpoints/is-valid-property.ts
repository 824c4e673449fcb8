/** `GET /is_valid_property/{name}`: whether a session may set that property. */
import { settingNameError } from "@samsa/sql";
import type { FastifyInstance } from "fastify";
import { RequestRefused } from "../request-refused.ts";

export function serveIsValidProperty(server: FastifyInstance): void {
  server.get<{ Params: { readonly name: string } }>("/is_valid_property/:name", async ({ params: { name } }, reply) => {
    const fault = settingNameError(name);
    if (fault !== undefined) throw new RequestRefused(400, fault);
    return reply.type("application/json").send("true");
  });
}
