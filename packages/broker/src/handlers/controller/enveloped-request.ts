/**
 * A request from an envelope, as its handler sees it: on the connection of the broker that forwards it, with the
 * client's principal.
 *
 * Invariant: the envelope gets one response, with the response to the request or with an error.
 */
import type { SharedBuffer } from "@samsa/env";
import type { ForwardedClient } from "@samsa/metadata";
import { errorCode, type RequestHeader } from "@samsa/protocol";
import type { EnvelopeRequest } from "@samsa/protocol/messages/envelope-request";
import type { EnvelopeResponse } from "@samsa/protocol/messages/envelope-response";
import { unwrapEnvelopeResponse } from "../../controller-channel/envelope.ts";
import { isNotControllerResponse } from "../../controller-channel/not-controller.ts";
import type { ClientConnection } from "../client-connection.ts";
import type { PipelinedRequest, RequestHandler, RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const lengthBytes = 4;

export interface EnvelopedRequestOptions {
  readonly exchange: RequestResponseExchange<EnvelopeRequest, EnvelopeResponse>;
  readonly header: RequestHeader;
  readonly client: ForwardedClient;
  readonly handler: RequestHandler;
  readonly services: NodeServices;
}

export class EnvelopedRequest implements PipelinedRequest {
  readonly header: RequestHeader;
  readonly frame: SharedBuffer;
  readonly connection: ClientConnection;
  readonly #options: EnvelopedRequestOptions;
  readonly #handled = Promise.withResolvers<void>();

  constructor(options: EnvelopedRequestOptions) {
    const { exchange, header, client, handler, services } = options;
    const { frame, request } = exchange;
    this.#options = options;
    this.header = header;
    this.frame = { bytes: request.requestData, retain: () => frame.retain(), release: () => frame.release() };
    const { id, listenerName, role } = exchange.connection;
    this.connection = {
      id,
      listenerName,
      role,
      ...client,
      isForwarded: true,
      client: { name: "unknown", version: "unknown" },
      allows: (operation, resource, purpose) =>
        services.authorizer.allows({ ...client, requestName: handler.name }, operation, resource, purpose),
    };
  }

  /** Resolves when the envelope has its response; rejects if the handler has a bug. */
  async handle(): Promise<void> {
    const { handler, services } = this.#options;
    await Promise.all([handler.begin(this, services), this.#handled.promise]);
  }

  get abandoned(): boolean {
    return this.#options.exchange.abandoned;
  }

  set onAbandoned(callback: (() => void) | undefined) {
    this.#options.exchange.whenAbandoned(callback);
  }

  finish(response: readonly Buffer[] | undefined, sent: (() => void) | undefined): void {
    const { exchange, handler } = this.#options;
    const responseData = Buffer.concat(response ?? []).subarray(lengthBytes);
    const result = unwrapEnvelopeResponse(handler.response, this.header.apiVersion, responseData);
    exchange.respond(
      isNotControllerResponse(result) ? { errorCode: errorCode.NOT_CONTROLLER } : { responseData },
      sent,
    );
    this.#handled.resolve();
  }

  /** Called when the request cannot be decoded. */
  close(_reason: string): void {
    this.#options.exchange.respond({ errorCode: errorCode.UNSUPPORTED_VERSION });
    this.#handled.resolve();
  }

  fail(error: unknown): void {
    this.#handled.reject(error);
  }

  /** The envelope holds the frame until it has its response. */
  releaseFrame(): void {}
}
