/** A request to the worker, and how endpoints return it. */

import { asJsonObject, ConnectError, type JsonObject, messageWithCauses, type Worker } from "@samsa/connect";
import { parseRoundedJson } from "@samsa/values";
import type { FastifyRequest } from "fastify";
import type { TopicReadAuthorizer } from "./permissions.ts";

export interface RestResponse {
  readonly status: number;
  /** Null for a response without a body. */
  readonly body: unknown;
  /** The path of what was created. */
  readonly location?: string;
}

export function okResponse(body: unknown): RestResponse {
  return { status: 200, body };
}

export const noContentResponse: RestResponse = { status: 204, body: null };
export const acceptedResponse: RestResponse = { status: 202, body: null };

/** Queries all other workers. Returns the responses of those that respond soon. */
export type PeerWorkerQuery = <Found>(path: string) => Promise<readonly Found[]>;

export class ConnectRestRequest {
  readonly worker: Worker;
  readonly look: PeerWorkerQuery;
  readonly requireRead: TopicReadAuthorizer;
  /** Lists must omit the other connectors. */
  readonly isVisible: (connector: string) => boolean;
  readonly #request: FastifyRequest;

  constructor(
    request: FastifyRequest,
    worker: Worker,
    look: PeerWorkerQuery,
    requireRead: TopicReadAuthorizer,
    isVisible: (connector: string) => boolean,
  ) {
    this.isVisible = isVisible;
    this.requireRead = requireRead;
    this.worker = worker;
    this.look = look;
    this.#request = request;
  }

  /** The connector in the path. */
  get name(): string {
    return this.param("name");
  }

  param(name: string): string {
    return (this.#request.params as Readonly<Record<string, string | undefined>>)[name] ?? "";
  }

  /** All values of a parameter that may be repeated. */
  query(name: string): readonly string[] {
    const value = (this.#request.query as Readonly<Record<string, string | readonly string[] | undefined>>)[name];
    return value === undefined ? [] : typeof value === "string" ? [value] : value;
  }

  flag(name: string, defaultValue = false): boolean {
    const [value] = this.query(name);
    return value === undefined ? defaultValue : value.toLowerCase() === "true";
  }

  get body(): JsonObject {
    const { body } = this.#request;
    if (typeof body === "object" && body !== null && !Array.isArray(body)) return asJsonObject(body);
    throw new ConnectError(500, "The request needs a JSON object as its body.");
  }
}

/** Throws ConnectError. */
export function parseJsonBody(text: string): unknown {
  try {
    return parseRoundedJson(text);
  } catch (error) {
    // Kafka Connect responds with this status, too.
    throw new ConnectError(500, `The body is not JSON: ${messageWithCauses(error)}`);
  }
}

export type HttpMethod = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
export type AddConnectRoute = (
  method: HttpMethod,
  path: string,
  respond: (call: ConnectRestRequest) => Promise<RestResponse>,
) => void;
/** Adds the routes of one subject. */
export type ConnectRouteRegistration = (route: AddConnectRoute) => void;
