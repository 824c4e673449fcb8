/**
 * Answers web requests with server-sent events from any source. All responses of a client share one timer.
 *
 * An `EventSource` reconnects after every response with the status 200, and gives up after any other. So each stream
 * begins with 200, even while the cluster is down. A stream that must not be continued ends with an event whose id
 * says so, and the request with that id gets the status that stops the page:
 *
 * | last event | when | the next request |
 * |---|---|---|
 * | none | a temporary error, a shutdown, or `recheckMs` | continues |
 * | `failure` | any other error; the reason is only logged | continues, after a longer pause |
 * | `gone` | the source refuses the request's position | 410 |
 * | `end` | the source has ended | 204 |
 */
import { type Logger, messageOf, type Timer, type World } from "@samsa/env";
import { NodeConnections, responseIdHeader } from "@samsa/env/node-connections";
import { KafkaError } from "../kafka-error.ts";
import { printJsonText } from "../values/json-text.ts";
import { type HttpExchange, openBody, type ResponseBody, requestHeader, respondWithoutBody } from "./http-exchange.ts";

export interface ServerEvent {
  /** The position after the event: one line, and neither `end` nor `gone`. */
  readonly id?: string | undefined;
  /** It is sent as JSON, which has no line breaks, so no text can forge an event. Undefined sends only the id. */
  readonly data: unknown;
}

/**
 * Yields the events after `lastEventId`, which is untrusted, and ends when the signal aborts. To refuse the id, it
 * throws KafkaError OFFSET_OUT_OF_RANGE before it yields anything.
 */
export type ServerEventSource = (
  lastEventId: string | undefined,
  signal: AbortSignal,
) => AsyncIterable<ServerEvent | readonly ServerEvent[]>;

/** `no-transform` and the last header keep compression middleware and nginx from holding events back. */
const streamHeaders = {
  "content-type": "text/event-stream",
  "cache-control": "no-store, no-transform",
  "x-accel-buffering": "no",
};
const finalStatuses: ReadonlyMap<string | undefined, number> = new Map([
  ["end", 204],
  ["gone", 410],
]);
const defaultRecheckMs = 300_000;
const sweepMs = 2000;
/** Proxies close a connection that is silent for 30 to 60 seconds. */
const heartbeatMs = 15_000;
/** A client that reads nothing for this time is disconnected. */
const stalledMsMax = 60_000;
const reconnectMs = { min: 250, max: 1000, afterFailure: 10_000 };

interface OpenStream {
  readonly id: string;
  readonly body: ResponseBody;
  readonly ending: AbortController;
  readonly endMs: number;
  /** The time of the sweep before the last write. */
  writtenMs: number;
  /** Defined while the client has not read what was written. */
  draining: PromiseWithResolvers<void> | undefined;
}

export class EventStreams {
  readonly #world: World;
  readonly #logger: Logger;
  readonly #streams = new Set<OpenStream>();
  readonly #connections = new NodeConnections();
  #timer: Timer | undefined;
  #sweptMs = 0;
  #lastLogged: { readonly message: string; readonly atMs: number } | undefined;
  #isClosed = false;

  constructor(world: World, logger: Logger) {
    this.#world = world;
    this.#logger = logger;
  }

  /** Resolves at once with the `Response` for a `Request`. In Node's servers it resolves when the stream has ended. */
  async respond(
    exchange: HttpExchange,
    source: ServerEventSource,
    options: { readonly recheckMs?: number | undefined } = {},
  ): Promise<Response | undefined> {
    const lastEventId = requestHeader(exchange, "last-event-id");
    const status = finalStatuses.get(lastEventId) ?? (exchange.request.method === "HEAD" ? 200 : undefined);
    if (status !== undefined) return respondWithoutBody(exchange, status, streamHeaders);
    const stream = this.#open(exchange, options.recheckMs ?? defaultRecheckMs);
    if (this.#isClosed) this.#end(stream);
    else if (stream.body.response === undefined) await this.#pump(stream, source, lastEventId);
    else void this.#pump(stream, source, lastEventId);
    return stream.body.response;
  }

  /** The pages reconnect, and so reach the next process. */
  close(): void {
    this.#isClosed = true;
    for (const stream of this.#streams) this.#end(stream);
  }

  #open(exchange: HttpExchange, recheckMs: number): OpenStream {
    const { clock, random } = this.#world;
    const id = random.bytes(8).toString("hex");
    const listener = { drained: () => resume(stream), closed: () => this.#end(stream) };
    const body = openBody(exchange, { ...streamHeaders, [responseIdHeader]: id }, listener);
    // The random times let pages that have connected together drift apart.
    const endMs = clock.monotonicMs() + recheckMs - random.integer(Math.ceil(recheckMs / 4));
    const stream: OpenStream = { id, body, ending: new AbortController(), endMs, writtenMs: 0, draining: undefined };
    this.#streams.add(stream);
    if (this.#timer === undefined) this.#scheduleSweep();
    this.#write(stream, `retry: ${reconnectMs.min + random.integer(reconnectMs.max - reconnectMs.min)}\n\n`);
    return stream;
  }

  /** Never rejects. */
  async #pump(stream: OpenStream, source: ServerEventSource, lastEventId: string | undefined): Promise<void> {
    const { signal } = stream.ending;
    let hasBegun = false;
    try {
      for await (const events of source(lastEventId, signal)) {
        hasBegun = true;
        let text = "";
        try {
          for (const event of "data" in events ? [events] : events) text += formatEvent(event);
        } finally {
          if (text !== "") this.#write(stream, text);
        }
        if (stream.draining !== undefined) await stream.draining.promise;
        if (signal.aborted) break;
      }
      this.#write(stream, "event: end\nid: end\ndata: null\n\n");
    } catch (error) {
      if (!signal.aborted) this.#fail(stream, error, hasBegun);
    }
    this.#end(stream);
  }

  #fail(stream: OpenStream, error: unknown, hasBegun: boolean): void {
    if (KafkaError.is(error) && error.code === "OFFSET_OUT_OF_RANGE") {
      // Otherwise the next request finds out whether the page's own position is affected.
      if (!hasBegun) this.#write(stream, "event: gone\nid: gone\ndata: null\n\n");
      return;
    }
    if (KafkaError.is(error) && (error.retriable || error.code === "CLOSED")) return;
    this.#write(stream, `event: failure\nretry: ${reconnectMs.afterFailure}\ndata: null\n\n`);
    // One cause can fail all streams at once.
    const [message, atMs] = [messageOf(error), this.#world.clock.monotonicMs()];
    if (message === this.#lastLogged?.message && atMs < this.#lastLogged.atMs + reconnectMs.afterFailure) return;
    this.#lastLogged = { message, atMs };
    this.#logger.error("A stream of server-sent events has failed; its page will try again", { error });
  }

  #write(stream: OpenStream, text: string): void {
    if (!this.#streams.has(stream)) return;
    stream.writtenMs = this.#sweptMs;
    if (!stream.body.write(text)) stream.draining ??= Promise.withResolvers();
  }

  #end(stream: OpenStream): void {
    if (!this.#streams.delete(stream)) return;
    if (this.#isStalled(stream) || (this.#isClosed && stream.draining !== undefined)) stream.body.destroy();
    else stream.body.end();
    stream.ending.abort();
    resume(stream);
    if (this.#streams.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #isStalled({ draining, writtenMs }: OpenStream): boolean {
    return draining !== undefined && this.#sweptMs - writtenMs >= stalledMsMax;
  }

  #scheduleSweep(): void {
    const { clock } = this.#world;
    this.#sweptMs = clock.monotonicMs();
    this.#timer = clock.setTimer(sweepMs, () => this.#sweep(), { background: true });
  }

  #sweep(): void {
    this.#scheduleSweep();
    for (const stream of this.#streams) {
      // A closed server waits for its responses, as at a deploy.
      const isServerClosed = this.#connections.isServerClosed(stream.id);
      if (isServerClosed) this.#connections.closeAfter(stream.id);
      if (isServerClosed || this.#sweptMs >= stream.endMs || this.#isStalled(stream)) this.#end(stream);
      else if (stream.draining === undefined && this.#sweptMs - stream.writtenMs >= heartbeatMs)
        this.#write(stream, ":\n\n");
    }
  }
}

function resume(stream: OpenStream): void {
  stream.draining?.resolve();
  stream.draining = undefined;
}

function formatEvent({ id, data }: ServerEvent): string {
  if (id !== undefined && /[\r\n]/.test(id)) throw new KafkaError("BAD_VALUE", "the id of an event has a line break");
  return `${id === undefined ? "" : `id: ${id}\n`}${data === undefined ? "" : `data: ${printJsonText(data)}\n`}\n`;
}
