/** How endpoints are written: each returns its response, which is sent as JSON. */
import type { RegistryCall } from "./call.ts";

/** A response that is JSON text already, such as a schema. */
export class PlainText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Route = (
  method: "GET" | "POST" | "PUT" | "DELETE",
  path: string,
  response: (call: RegistryCall) => Promise<unknown>,
) => void;

/** Adds the routes of one subject. */
export type RegisterRoutes = (route: Route) => void;

/** In bytes, because fastify would add a charset to the media type of a text. */
export function bodyOf(response: unknown): Buffer {
  return Buffer.from(response instanceof PlainText ? response.text : JSON.stringify(response));
}
