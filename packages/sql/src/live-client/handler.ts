/**
 * Serves an application's named queries to its pages. A stream ends after `recheckMs`, and its client opens the next
 * one. So each check of access has a new request, with the current cookies and within the framework's middleware.
 */

import { NodeConnections, responseIdHeader } from "@samsa/env/node-connections";
import { parseExact } from "./exact-json.ts";
import type { LiveQuery } from "./live-query.ts";
import { type NodeRequest, type NodeResponse, serveNodeRequest } from "./node-adapter.ts";
import { PageStream } from "./page-stream.ts";
import {
  eventStreamHeaders,
  type Failure,
  type FollowRequest,
  failureOf,
  failureStatus,
  LiveError,
  type LiveRequest,
  type QueryText,
} from "./protocol.ts";
import { decodeRequest, encodeRowsInPieces } from "./requests.ts";
import { RetainedRows } from "./retained-rows.ts";
import { requireValuesOption } from "./values.ts";

/** Returns the query for this user, or nothing to deny it. `input` is any value from the page, whatever its declared type. */
export type NamedQuery<User> = (
  user: User,
  input: never,
) => LiveQuery<unknown> | null | undefined | Promise<LiveQuery<unknown> | null | undefined>;

/** The options of `createLiveHandler`. */
export interface LiveHandlerOptions<User, Queries, Context = unknown> {
  /** Returns the request's user. Any falsy value denies it. `context` is that of `fetch`, or the request of `node`. */
  readonly authenticate: (
    request: Request,
    context: Context,
  ) => User | false | null | undefined | Promise<User | false | null | undefined>;
  /** The queries that pages can use, by name. */
  readonly queries: Queries & Record<string, NamedQuery<User>>;
  /** It has no effect, because values are always exact. There is none by default. */
  readonly values?: "exact" | undefined;
  /** `authenticate` and the queries' functions are called again within this time. 60 seconds by default. */
  readonly recheckMs?: number;
  /** Gets the errors whose messages pages do not see. It is `console.error` by default. */
  readonly onError?: (error: unknown) => void;
}

/** Answers the POST requests of `connectLive`. Its functions need no `this`. */
export interface LiveHandler<Queries, Context = unknown> {
  readonly queries: Queries;
  /** For Next.js, Hono and other frameworks with `Request` and `Response`. */
  readonly fetch: (request: Request, context?: Context) => Promise<Response>;
  /** For `node:http`, Express and Fastify. Resolves when the response has ended. */
  readonly node: (request: NodeRequest, response: NodeResponse) => Promise<void>;
  /** Ends all streams and refuses new ones. In Node, the streams also end by themselves when their HTTP server closes. */
  readonly close: () => void;
}

type ServerOptions<User, Context> = Required<Omit<LiveHandlerOptions<User, unknown, Context>, "values">>;

/** The only errors whose messages a page sees. */
class Refusal extends LiveError {}

const queriesMax = 100;
const bodyBytesMax = 256 * 1024;
/** A query whose function has thrown is tried again after this time. */
const retryMs = 5000;
/** A poll without a change ends after this time. Its client waits 10 s for the first poll. */
const pollMs = 8000;

/**
 * Returns a handler for named queries. A page sends only a name and an input, and the application writes the SQL.
 * @example
 * const db = connectSql({ url: "http://127.0.0.1:8088" });
 * const sessions = new Map<string | null, { id: number }>();
 * const live = createLiveHandler({
 *   authenticate: (request) => sessions.get(request.headers.get("authorization")),
 *   queries: { orders: (user) => db.live`SELECT * FROM order_totals WHERE customer = ${user.id}` },
 * });
 */
export function createLiveHandler<User, Queries, Context = unknown>(
  options: LiveHandlerOptions<User, Queries, Context>,
): LiveHandler<Queries, Context> {
  const { authenticate, queries, values, recheckMs = 60_000, onError = console.error } = options;
  if (typeof authenticate !== "function" || typeof queries !== "object")
    throw new TypeError('createLiveHandler needs the function "authenticate" and the object "queries".');
  if (!(recheckMs > 0 && recheckMs < 2 ** 31)) throw new RangeError('"recheckMs" must be between 1 ms and 24 days.');
  requireValuesOption(values);
  const server = new NamedQueryServer<User, Context>({ authenticate, queries, recheckMs, onError });
  return {
    queries,
    fetch: (request, context) => server.respond(request, context as Context),
    node: (request, response) => serveNodeRequest(request, response, (own) => server.respond(own, request as Context)),
    close: () => server.close(),
  };
}

class NamedQueryServer<User, Context> {
  readonly #options: ServerOptions<User, Context>;
  /** The functions that end the open streams, by the ids of their responses. */
  readonly #streams = new Map<string, () => void>();
  readonly #connections = new NodeConnections();
  #state: "open" | "closed" = "open";
  readonly #retainedRows = new RetainedRows();
  #lastReported: { readonly message: string; readonly timeMs: number } | undefined;

  constructor(options: ServerOptions<User, Context>) {
    this.#options = options;
  }

  async respond(request: Request, context: Context): Promise<Response> {
    const response = await this.#responseTo(request, context);
    // A client that keeps using its connection would keep the old process alive, and never reach the new one.
    if (this.#state === "closed" || this.#connections.hasClosedServer) response.headers.set("connection", "close");
    return response;
  }

  close(): void {
    this.#connections.scan();
    for (const id of this.#streams.keys()) this.#hangUp(id);
    this.#state = "closed";
  }

  #hangUp(id: string): void {
    const end = this.#streams.get(id);
    if (end !== undefined) this.#connections.closeAfter(id);
    end?.();
  }

  async #responseTo(request: Request, context: Context): Promise<Response> {
    if (request.method !== "POST") return new Response(null, { status: 405, headers: { allow: "POST" } });
    const startMs = Date.now();
    try {
      const body = await readRequest(request);
      const user = await this.#options.authenticate(request, context);
      if (!user) throw new Refusal("denied", "You are not logged in.");
      if ("add" in body) return await this.#follow(body, user, request, startMs);
      if (!("read" in body))
        throw new Refusal("invalid", "A handler takes no SQL. Use connectLive and a query's name.");
      const { encoded } = await this.#resolve(body.read, user);
      return await encoded.read({ fresh: body.fresh, signal: request.signal }).then(
        (rows) => jsonResponse(200, [...encodeRowsInPieces(rows)].join("")),
        (error) => failureResponse(request.signal.aborted ? failureOf(error) : this.#conceal(error)),
      );
    } catch (error) {
      return failureResponse(this.#failureOf(error));
    }
  }

  async #resolve(text: QueryText, user: User): Promise<LiveQuery<unknown>> {
    const { queries } = this.#options;
    if ("sql" in text) throw new Refusal("invalid", "A handler takes no SQL. Use connectLive and a query's name.");
    if (!Object.hasOwn(queries, text.name)) throw new Refusal("invalid", `The query "${text.name}" does not exist.`);
    const input = typeof text.exact === "string" ? parseInput(text.exact) : text.input;
    const query = await queries[text.name]?.(user, input as never);
    if (!query) throw new Refusal("denied", `You have no access to the query "${text.name}".`);
    if (query.encoded === undefined) throw new TypeError(`The query "${text.name}" must return db.live\`…\`.`);
    return labelled(query, text.name);
  }

  async #follow(body: FollowRequest, user: User, request: Request, startMs: number): Promise<Response> {
    const added = body.add;
    if (added.length > queriesMax) throw new Refusal("invalid", `A page can follow at most ${queriesMax} queries.`);
    const resolved = await Promise.all(
      added.map(({ query }) => this.#resolve(query, user).catch((error) => this.#failureOf(error))),
    );
    if (this.#state === "closed" || request.signal.aborted)
      throw new Refusal("unavailable", "The server is shutting down.");
    const stream = new PageStream(body, resolved, (error) => this.#conceal(error), this.#retainedRows);
    const { recheckMs } = this.#options;
    const hasThrown = resolved.some((query) => "error" in query && query.error === "unavailable");
    // Pages that have connected together drift apart.
    const checkMs = (hasThrown ? Math.min(recheckMs, retryMs) : recheckMs) * (1 - Math.random() / 4);
    const lifeMs = body.poll ? Math.min(checkMs, Math.max(pollMs / 8, startMs + pollMs - Date.now())) : checkMs;
    const id = Math.random().toString(36).slice(2);
    const headers = { ...eventStreamHeaders, [responseIdHeader]: id, ...(body.short && timingHeadersOf(request)) };
    return new Response(this.#bodyOf(id, stream, lifeMs, request.signal), { headers });
  }

  #bodyOf(id: string, stream: PageStream, lifeMs: number, signal: AbortSignal): ReadableStream<Uint8Array> {
    const end = (): void => {
      clearTimeout(timer);
      this.#streams.delete(id);
      stream.close();
    };
    const timer = setTimeout(end, lifeMs);
    this.#streams.set(id, end);
    signal.addEventListener("abort", end);
    let isInEvent = false;
    const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
      // Each heartbeat gets here.
      if (this.#connections.isServerClosed(id)) this.#hangUp(id);
      const piece = await stream.next();
      // The client of an abandoned event must not get a line that looks complete.
      if (piece !== undefined || !isInEvent)
        controller.enqueue(new TextEncoder().encode(piece ?? 'data: ["renew"]\n\n'));
      isInEvent = piece?.endsWith("\n") === false;
      if (piece !== undefined) return;
      end();
      controller.close();
    };
    return new ReadableStream({ pull, cancel: end }, { highWaterMark: 0 });
  }

  #failureOf(error: unknown): Failure {
    return error instanceof Refusal ? failureOf(error) : this.#conceal(error);
  }

  /** A message can quote SQL, addresses and values. An outage fails all queries at once, and is reported once. */
  #conceal(thrown: unknown): Failure {
    const { error, message } = failureOf(thrown);
    if (message !== this.#lastReported?.message || Date.now() > this.#lastReported.timeMs + retryMs) {
      this.#lastReported = { message, timeMs: Date.now() };
      this.#options.onError(thrown);
    }
    const state = error === "unavailable" ? "is unavailable" : "has failed";
    return { error, message: `The query ${state}. The server's log has the reason.` };
  }
}

function parseInput(exact: string): unknown {
  try {
    return parseExact(exact);
  } catch {
    throw new Refusal("invalid", "The input is not one of samsa/live.");
  }
}

/** Tells the SQL server the query's name. The query of another handler gets its name there. */
function labelled(query: LiveQuery<unknown>, label: string): LiveQuery<unknown> {
  const { encoded } = query;
  if (encoded.name !== undefined) return query;
  const key = JSON.stringify({ ...JSON.parse(encoded.key), label });
  return { ...query, encoded: { ...encoded, key } };
}

/** Lets a page of another origin see that it uses HTTP/2. It can only send this content type if CORS allows it. */
function timingHeadersOf({ headers }: Request): Record<string, string> {
  const origin = headers.get("origin");
  return origin !== null && headers.get("content-type") === "application/json" ? { "timing-allow-origin": origin } : {};
}

function jsonResponse(status: number, body: string): Response {
  return new Response(body, { status, headers: { "content-type": "application/json", "cache-control": "no-store" } });
}

function failureResponse(failure: Failure): Response {
  return jsonResponse(failureStatus[failure.error], JSON.stringify(failure));
}

async function readRequest({ body }: Request): Promise<LiveRequest> {
  const [reader, decoder] = [body?.getReader(), new TextDecoder()];
  let text = "";
  try {
    for (let bytes = 0; bytes <= bodyBytesMax;) {
      const chunk: Uint8Array | undefined = (await reader?.read())?.value;
      if (chunk === undefined) return decodeRequest(JSON.parse(text));
      bytes += chunk.length;
      text += decoder.decode(chunk, { stream: true });
    }
  } catch {
    throw new Refusal("invalid", "The body is not a request of samsa/live.");
  }
  throw new Refusal("invalid", `The request has more than ${bodyBytesMax} bytes.`);
}
