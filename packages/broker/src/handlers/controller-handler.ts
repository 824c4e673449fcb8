/**
 * Creates the handler of a request that is passed on to the active controller unchanged. Its codecs and its error
 * response come from the controller's own table (`metadata/src/controller/controller-apis.ts`); a handler adds only
 * which versions are served and which cluster operation the client needs.
 */
import {
  type ControllerApi,
  type ControllerApiName,
  type ControllerRequestSender,
  controllerApis,
} from "@samsa/metadata";
import type { ApiName } from "@samsa/protocol";
import { clusterResource, type RequiredPermission } from "../authorization/authorizer.ts";
import { defineHandler, type RequestHandler } from "./handler.ts";

interface ControllerHandler {
  readonly name: ApiName;
  readonly versions: { readonly lowest: number; readonly highest: number };
  /** The operation on the cluster, or all of several, for which the client must be authorized. */
  readonly operation: RequiredPermission["operation"] | RequiredPermission["operation"][];
}

export function defineControllerHandler(api: ControllerApiName, definition: ControllerHandler): RequestHandler {
  const { name, versions, operation: needed } = definition;
  // The table pairs each request with its response, which the compiler cannot infer from a name.
  const { request, response, operation } = controllerApis[api] as unknown as ControllerApi<object, object>;
  return defineHandler({
    name,
    request,
    response,
    versions,
    authorize: () => [needed].flat().map((each) => ({ operation: each, resource: clusterResource })),
    refuse: (exchange, { errorCode: code, errorMessage: message }) =>
      operation.refuse(exchange.request, { code, message }),
    async handle(exchange, { controller }) {
      const send = controller[api] as unknown as ControllerRequestSender<object, object>;
      exchange.respond(await send(exchange.request, exchange.context));
    },
  });
}
