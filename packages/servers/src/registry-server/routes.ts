/** How endpoints are written: each returns its response, which is sent as JSON. */
import type { RegistryRestRequest } from "./call.ts";

/** A response that is JSON text already, such as a schema. */
export class RawJsonResponse {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type AddRegistryRoute = (
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  response: (call: RegistryRestRequest) => Promise<unknown>,
) => void;

/** Adds the routes of one subject. */
export type RegistryRouteRegistration = (route: AddRegistryRoute) => void;

/** In bytes, because fastify would add a charset to the media type of a text. */
export function encodeResponseBody(response: unknown): Buffer {
  return Buffer.from(response instanceof RawJsonResponse ? response.text : JSON.stringify(response));
}
