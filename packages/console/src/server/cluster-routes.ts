/** The routes that the page uses for the cluster: `POST /api/<operation>`, `/live` for updates, and downloads. */
import type { FastifyInstance } from "fastify";
import { Value } from "typebox/value";
import { addPermissionHint, httpStatusForError, type RequiredPermissions, toErrorDto } from "./failure.ts";
import { serveFeeds } from "./feeds-of-page.ts";
import { liveFeeds } from "./live/index.ts";
import type { UntypedApiOperation } from "./operation.ts";
import { apiOperations } from "./operations/index.ts";
import { registerRecordDownloadRoutes } from "./records/record-download.ts";
import { registerExportRoutes } from "./selection/export-download.ts";
import type { ConsoleContextResolver, SessionResolver } from "./sign-in/access.ts";
import { insecurePasswordError } from "./sign-in/sign-in-error.ts";

export function registerClusterRoutes(server: FastifyInstance, sessionOf: SessionResolver): void {
  const contextOf: ConsoleContextResolver = (request) => sessionOf(request).context;
  for (const [name, operation] of Object.entries(apiOperations)) addOperation(server, name, operation, contextOf);
  server.get("/live", { websocket: true }, (socket, request) => {
    const { context, ended } = sessionOf(request);
    const close = () => socket.close();
    ended.addEventListener("abort", close);
    socket.on("close", () => ended.removeEventListener("abort", close));
    serveFeeds(socket, context, liveFeeds);
  });
  registerRecordDownloadRoutes(server, contextOf);
  registerExportRoutes(server, contextOf);
}

function addOperation(
  server: FastifyInstance,
  name: string,
  operation: UntypedApiOperation,
  contextOf: ConsoleContextResolver,
): void {
  server.post(`/api/${name}`, async (request, reply) => {
    const context = contextOf(request);
    if (operation.access === "write" && context.isReadOnly)
      return reply.code(403).send({ error: { code: "READ_ONLY", message: "This console is read-only." } });
    if (!Value.Check(operation.input, request.body))
      return reply.code(400).send({ error: { code: "INVALID_REQUEST", message: `The input for ${name} is invalid.` } });
    const refusal = operation.hasSecrets?.(request.body as never) ? insecurePasswordError(request) : undefined;
    if (refusal !== undefined) return reply.code(403).send({ error: { code: "NOT_ENCRYPTED", message: refusal } });
    const needs: RequiredPermissions = operation.needs?.(request.body as never) ?? {};
    try {
      const result = await operation.handle(context, request.body as never);
      // A write operation returns the errors of the individual changes.
      const isRefusals = operation.access === "write" && Array.isArray(result);
      return {
        result: isRefusals ? result.map((refusal) => addPermissionHint(refusal, needs, context.userName)) : result,
      };
    } catch (error) {
      return reply
        .code(httpStatusForError(error))
        .send({ error: addPermissionHint(toErrorDto(error), needs, context.userName) });
    }
  });
}
