/**
 * Requests and their responses, as either end of an IPC channel sees them. By default they are those between the same
 * server of two nodes, which the nodes pass on over the inter-broker listener.
 */
import type { Clock } from "@samsa/env";

export interface PeerRequest {
  /** The receiver. */
  readonly nodeId: number;
  readonly text: string;
}

export type PeerMessage<Request = PeerRequest, Response = string> =
  | { readonly kind: "peer request"; readonly id: number; readonly request: Request }
  | { readonly kind: "peer response"; readonly id: number; readonly response: Response | undefined };

export interface PeerRequestsOptions<Request, Response> {
  readonly clock: Clock;
  send(message: PeerMessage<Request, Response>): void;
  respond(request: Request): Promise<Response | undefined>;
}

const timeoutMs = 5000;
const pendingMax = 1000;

export class PeerRequests<Request = PeerRequest, Response = string> {
  readonly #options: PeerRequestsOptions<Request, Response>;
  readonly #pending = new Map<number, (response: Response | undefined) => void>();
  #lastId = 0;

  constructor(options: PeerRequestsOptions<Request, Response>) {
    this.#options = options;
  }

  /** Resolves to undefined after the timeout, and if too many requests are pending. */
  async send(request: Request): Promise<Response | undefined> {
    if (this.#pending.size >= pendingMax) return undefined;
    const id = ++this.#lastId;
    const { promise, resolve } = Promise.withResolvers<Response | undefined>();
    const timer = this.#options.clock.setTimer(timeoutMs, () => resolve(undefined), { background: true });
    this.#pending.set(id, resolve);
    this.#options.send({ kind: "peer request", id, request });
    const response = await promise;
    timer.cancel();
    this.#pending.delete(id);
    return response;
  }

  /** Ignores other kinds of messages. */
  async receive(message: PeerMessage<Request, Response>): Promise<void> {
    if (message.kind === "peer response") this.#pending.get(message.id)?.(message.response);
    if (message.kind !== "peer request") return;
    const response = await this.#options.respond(message.request).catch(() => undefined);
    this.#options.send({ kind: "peer response", id: message.id, response });
  }
}
