/**
 * A connection between a client and a broker that refuses parts of requests, and loses or delays responses.
 *
 * Invariants: the broker does not get what is refused; requests with lost or late responses have been processed;
 * responses are in the order of the requests; the client is notified once that the connection is closed, and gets
 * nothing after that.
 */
import type { Connection, ConnectionOwner, Timer, World } from "@samsa/env";
import {
  decodeRequestHeader,
  decodeResponseHeader,
  encodeRequestFrame,
  encodeResponseFrame,
  errorCode,
  Reader,
} from "@samsa/protocol";
import { contentOf, FrameSplitter } from "./frame-splitter.ts";
import { injectedResponse, removeRefusedPartitions, rewriteResponse } from "./injected-responses.ts";
import { type Fields, type RefusableApi, type RefusableName, refusableApi } from "./refusable-apis.ts";
import type { Refusals } from "./refusals.ts";

/** A request without a response so far. */
interface Exchange {
  readonly name: RefusableName | undefined;
  readonly api: RefusableApi | undefined;
  readonly version: number;
  readonly correlationId: number;
  /** Adds the refused parts to the response. */
  readonly amend: ((response: Fields) => void) | undefined;
  isAtBroker: boolean;
  response: Buffer | undefined;
  dueMs: number;
}

/** The client at this end of the connection. */
export interface LinkClient {
  readonly host: string;
  /** Whether one of its logins has succeeded. */
  isKnown: boolean;
  readonly onRequest: (name: RefusableName) => void;
}

export interface LinkOptions {
  readonly world: World;
  readonly client: LinkClient;
  readonly broker: string;
  readonly refusals: Refusals;
}

const readBytes = 65_536;
/** The delay of a response that does not come from a broker. */
const ownResponseMs = 0.5;

export class RefusingLink implements Connection, ConnectionOwner {
  readonly #options: LinkOptions;
  readonly #client: ConnectionOwner;
  readonly #requests = new FrameSplitter();
  readonly #responses = new FrameSplitter();
  readonly #scratch = Buffer.alloc(readBytes);
  readonly #exchanges: Exchange[] = [];
  #connection: Connection | undefined;
  /** Requests that a hanging broker has not read yet. */
  #held: Buffer[] = [];
  #throttledUntilMs = 0;
  #isEnding = false;
  #timer: Timer | undefined;
  #arrived: Buffer = Buffer.alloc(0);
  #isPaused = false;
  #isGiving = false;
  #isClosed = false;

  constructor(client: ConnectionOwner, options: LinkOptions) {
    this.#client = client;
    this.#options = options;
  }

  connect(address: { host: string; port: number }): Connection {
    this.#connection = this.#options.world.network.connect(address, this);
    return this;
  }

  get #broker(): Connection {
    if (this.#connection === undefined) throw new Error("the link is connected first");
    return this.#connection;
  }

  get id(): number {
    return this.#broker.id;
  }

  get localAddress(): string {
    return this.#broker.localAddress;
  }

  get localPort(): number {
    return this.#broker.localPort;
  }

  get remoteAddress(): string {
    return this.#broker.remoteAddress;
  }

  get remotePort(): number {
    return this.#broker.remotePort;
  }

  get queuedBytes(): number {
    return this.#broker.queuedBytes;
  }

  get sentBytes(): number {
    return this.#broker.sentBytes;
  }

  write(parts: readonly Buffer[], done?: (error: Error | undefined) => void): void {
    const frames = this.#requests.take(Buffer.concat(parts));
    const leaving = frames.map((frame) => this.#request(frame)).filter((frame) => frame !== undefined);
    if (this.#held.length === 0 && this.#hungMs <= 0) this.#broker.write(leaving, done);
    else {
      this.#hold(leaving);
      this.#broker.write([], done);
    }
    this.#giveSoon();
  }

  get #hungMs(): number {
    const { refusals, broker, world } = this.#options;
    return Math.max(refusals.hungUntilMs(broker), this.#throttledUntilMs) - world.clock.monotonicMs();
  }

  /** When the broker continues, it also gets requests that the client has given up. */
  #hold(frames: readonly Buffer[]): void {
    if (this.#held.length === 0)
      this.#options.world.clock.setTimer(this.#hungMs, () => {
        const held = this.#held;
        this.#held = [];
        this.#broker.write(held);
        if (this.#isEnding) this.#broker.end();
      });
    this.#held.push(...frames);
  }

  /** Returns the part of the request to forward to the broker. */
  #request(frame: Buffer): Buffer | undefined {
    const content = contentOf(frame);
    const { apiKey, apiVersion: version, correlationId, clientId, bodyStart } = decodeRequestHeader(content);
    const known = refusableApi(apiKey);
    const exchange = { name: known?.name, api: known?.api, version, correlationId, response: undefined, dueMs: 0 };
    if (known === undefined) {
      this.#exchanges.push({ ...exchange, amend: undefined, isAtBroker: true });
      return frame;
    }
    const { name, api } = known;
    const { refusals, broker, client } = this.#options;
    client.onRequest(name);
    const fields = api.request.decode(new Reader(content, bodyStart), version) as Fields;
    const own = injectedResponse(refusals, { name, api, fields, broker, client });
    if (own !== undefined) {
      this.#exchanges.push({ ...exchange, amend: undefined, isAtBroker: false });
      this.#respondWith(this.#exchanges.at(-1) as Exchange, own, ownResponseMs);
      return undefined;
    }
    const refused = removeRefusedPartitions(refusals, { name, api, fields });
    const hasResponse = name !== "PRODUCE" || fields.acks !== 0;
    const { isAll = false, isChanged = false, amend } = refused ?? {};
    if (hasResponse) this.#exchanges.push({ ...exchange, amend, isAtBroker: !isAll });
    if (isAll) {
      const response: Fields = {};
      amend?.(response);
      if (hasResponse) this.#respondWith(this.#exchanges.at(-1) as Exchange, response, ownResponseMs);
      return undefined;
    }
    return isChanged ? Buffer.concat(encodeRequestFrame(api.request, version, correlationId, clientId, fields)) : frame;
  }

  #respondWith(exchange: Exchange, fields: Fields, inMs: number): void {
    const { api, version, correlationId } = exchange;
    if (api === undefined) return;
    exchange.response = Buffer.concat(encodeResponseFrame(api.response, version, correlationId, fields));
    exchange.dueMs = this.#options.world.clock.monotonicMs() + Math.max(inMs, this.#hungMs);
  }

  opened(): void {
    this.#client.opened?.(this);
  }

  buffer(): Buffer {
    return this.#scratch;
  }

  received(length: number): void {
    for (const frame of this.#responses.take(Buffer.from(this.#scratch.subarray(0, length)))) this.#onResponse(frame);
    this.#give();
  }

  drained(): void {
    if (!this.#isClosed) this.#client.drained?.();
  }

  closed(error: Error | undefined): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#client.closed(error);
  }

  #onResponse(frame: Buffer): void {
    const exchange = this.#exchanges.find(({ isAtBroker, response }) => isAtBroker && response === undefined);
    if (exchange === undefined || this.#isClosed) return;
    const { refusals, broker, world } = this.#options;
    const { name, api, version, amend } = exchange;
    exchange.response = frame;
    if (name === undefined || api === undefined) return;
    const content = contentOf(frame);
    const { bodyStart } = decodeResponseHeader(api.response, version, content);
    const isUnknownVersion = name === "API_VERSIONS" && content.readInt16BE(bodyStart) !== errorCode.NONE;
    if (!isUnknownVersion) {
      const fields = api.response.decode(new Reader(content, bodyStart), version) as Fields;
      amend?.(fields);
      if (rewriteResponse(refusals, name, fields) || amend !== undefined) this.#respondWith(exchange, fields, 0);
    }
    const fault = refusals.faultOf(name, broker);
    if (fault === "lost") this.#lose();
    else if (fault === "given") return;
    else if ("lateMs" in fault) exchange.dueMs = world.clock.monotonicMs() + fault.lateMs;
    else this.#throttle(exchange, fault.throttledMs);
  }

  #throttle(exchange: Exchange, forMs: number): void {
    const { api, version, response } = exchange;
    if (api === undefined || response === undefined) return;
    const content = contentOf(response);
    const { bodyStart } = decodeResponseHeader(api.response, version, content);
    const fields = api.response.decode(new Reader(content, bodyStart), version) as Fields;
    this.#respondWith(exchange, { ...fields, throttleTimeMs: Math.ceil(forMs) }, 0);
    this.#throttledUntilMs = this.#options.world.clock.monotonicMs() + forMs;
  }

  /** The broker has processed the request, but the connection is closed before the response. */
  #lose(): void {
    this.#broker.destroy();
    this.#options.world.clock.defer(() =>
      this.closed(Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" })),
    );
  }

  /** Schedules the next response. */
  #giveSoon(): void {
    const { clock } = this.#options.world;
    this.#timer?.cancel();
    const [next] = this.#exchanges;
    if (next?.response === undefined || this.#isClosed || this.#isPaused) return;
    this.#timer = clock.setTimer(Math.max(0, next.dueMs - clock.monotonicMs()), () => this.#give());
  }

  /** Delivers all responses that are due, for as long as the client accepts data. */
  #give(): void {
    if (this.#isGiving) return;
    this.#isGiving = true;
    while (!this.#isClosed && !this.#isPaused) {
      if (this.#arrived.length > 0) {
        const buffer = this.#client.buffer();
        const length = this.#arrived.copy(buffer);
        this.#arrived = this.#arrived.subarray(length);
        this.#client.received(length);
        continue;
      }
      const [next] = this.#exchanges;
      if (next?.response === undefined || next.dueMs > this.#options.world.clock.monotonicMs()) break;
      this.#exchanges.shift();
      this.#arrived = next.response;
    }
    this.#isGiving = false;
    this.#giveSoon();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#options.world.clock.defer(() => this.#give());
  }

  end(): void {
    this.#isEnding = true;
    if (this.#held.length === 0) this.#broker.end();
    else this.#options.world.clock.defer(() => this.closed(undefined));
  }

  destroy(error?: Error): void {
    this.#isEnding = true;
    if (this.#held.length === 0) this.#broker.destroy(error);
    else this.#options.world.clock.defer(() => this.closed(error));
  }
}
