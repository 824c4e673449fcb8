/**
 * The client's connection. It sends one request at a time, and any instance behind a load balancer may answer it.
 *
 * - A handler keeps nothing between requests. When the queries change, its stream is opened again with all of them.
 * - A SQL server adds queries to the stream that it has for this client, or else opens one. So there is one for each
 *   server, and a further query costs the same beside thousands.
 */
import {
  digestOf,
  type Failure,
  type Frame,
  failureOf,
  heartbeatMs,
  LiveError,
  type LiveRequest,
  type LiveResult,
  type LiveSource,
  type QueryText,
  type ResultFrame,
  type ResultRows,
  streamHeader,
  type Timers,
  type Update,
} from "./protocol.ts";

export type PostRequest = (url: string, body: string, signal: AbortSignal | undefined) => Promise<Response>;

interface FollowedQuery {
  readonly query: QueryText;
  readonly listener: (update: Update) => void;
  /** Each request gives it a new id, so that frames of an earlier stream are ignored. */
  id: number;
  stream?: Stream | undefined;
  /** What the next frame's edits refer to. */
  result?: LiveResult;
}

interface Stream {
  /** Null for a handler's. */
  readonly id: string | null;
  readonly ending: AbortController;
  readonly queries: Set<FollowedQuery>;
  /** The queries that its server still has to remove. */
  readonly removed: number[];
}

const silenceMsMax = 5 * heartbeatMs;
const retryMs = { first: 200, max: 5000, refused: 30_000 };
/** The queries of one request. */
const addedMax = 500;

export class HttpSource implements LiveSource {
  readonly #urls: string[];
  readonly #post: PostRequest;
  readonly #timers: Timers;
  readonly #random: () => number;
  readonly #waiting = new Set<FollowedQuery>();
  readonly #sent = new Map<number, FollowedQuery>();
  readonly #streams = new Set<Stream>();
  /** The next request or the current one. */
  #request: { cancel(): void } | undefined;
  /** It is `#request` while that waits after a denial. A new query ends the wait, because it often follows a login. */
  #retryAfterDenial: unknown;
  #lastId = 0;
  #failures = 0;

  constructor(urls: readonly string[], post: PostRequest, timers: Timers, random: () => number) {
    this.#urls = [...urls];
    this.#post = post;
    this.#timers = timers;
    this.#random = random;
  }

  follow(query: QueryText, listener: (update: Update) => void): () => void {
    const followed: FollowedQuery = { query, listener, id: 0 };
    this.#waiting.add(followed);
    if (this.#request === this.#retryAfterDenial) this.#cancelRequest();
    this.#schedule(0);
    return () => {
      const { id, stream } = followed;
      this.#waiting.delete(followed);
      this.#sent.delete(id);
      stream?.queries.delete(followed);
      stream?.removed.push(id);
      if (stream?.queries.size === 0) this.#end(stream);
      if (this.#waiting.size + this.#sent.size > 0) return this.#schedule(0);
      this.#cancelRequest();
      this.#failures = 0;
    };
  }

  async read(read: QueryText, fresh: boolean, signal: AbortSignal | undefined): Promise<ResultRows> {
    for (let tries = 1; ; tries++)
      try {
        const { columns, rows, warning } = (await (await this.#fetch({ read, fresh }, signal)).json()) as ResultRows;
        return { columns, warning, rows: rows.map((row) => JSON.stringify(row)) };
      } catch (thrown) {
        signal?.throwIfAborted();
        const { error, message } = failureOf(thrown);
        if (error !== "unavailable" || tries >= this.#urls.length) throw new LiveError(error, message);
      }
  }

  async #fetch(request: LiveRequest, signal: AbortSignal | undefined): Promise<Response> {
    const url = this.#urls[0] as string;
    try {
      const response = await this.#post(url, JSON.stringify(request), signal);
      if (response.ok) return response;
      const { status } = response;
      const { message = `${url} has responded with ${status}.` } = Object(await response.json().catch(() => {}));
      const isPassing = status >= 500 || status === 408 || status === 429;
      throw new LiveError(isPassing ? "unavailable" : status === 401 || status === 403 ? "denied" : "invalid", message);
    } catch (error) {
      if (this.#urls[0] === url && failureOf(error).error === "unavailable")
        this.#urls.push(this.#urls.shift() as string);
      throw error;
    }
  }

  #cancelRequest(): void {
    this.#request?.cancel();
    this.#request = undefined;
  }

  #schedule(delayMs: number): void {
    if (this.#waiting.size > 0 || [...this.#streams].some(({ removed }) => removed.length > 0))
      this.#request ??= this.#timers.setTimer(delayMs, () => void this.#send());
  }

  async #send(): Promise<void> {
    const ending = new AbortController();
    const timeout = this.#abortAfterSilence(ending);
    const request = { cancel: () => ending.abort() };
    this.#request = request;
    for (const stream of this.#streams) if (stream.id === null) this.#end(stream);
    const added = [...this.#waiting].slice(0, addedMax);
    for (const each of added) {
      each.id = ++this.#lastId;
      this.#waiting.delete(each);
      this.#sent.set(each.id, each);
    }
    let delayMs: number;
    let failure: Failure | undefined;
    try {
      await this.#add(added, ending);
      // Removals are repeated until they reach their server.
      delayMs = this.#waiting.size > 0 ? 0 : retryMs.first;
    } catch (error) {
      ending.abort();
      // Any server may have taken the request.
      for (const { removed } of this.#streams) removed.push(...added.map(({ id }) => id));
      this.#requeue(added);
      failure = failureOf(error);
      delayMs = this.#request === request ? this.#fail(failure) : 0;
    }
    timeout.cancel();
    if (this.#request !== request) return this.#schedule(delayMs);
    this.#request = undefined;
    this.#schedule(delayMs);
    if (failure?.error === "denied") this.#retryAfterDenial = this.#request;
  }

  async #add(added: readonly FollowedQuery[], ending: AbortController): Promise<void> {
    const add = added.map(({ id, query, result }) => ({ id, query, digest: result && digestOf(result) }));
    const streams = Object.fromEntries(Array.from(this.#streams, ({ id, removed }) => [id, [...removed]]));
    const { status, headers, body, url } = await this.#fetch({ add, streams }, ending.signal);
    const id = headers.get(streamHeader);
    let stream = [...this.#streams].find((each) => each.id === id);
    if (status === 204) stream?.removed.splice(0, streams[id as string].length);
    else if (body !== null && headers.get("content-type")?.startsWith("text/event-stream")) {
      stream = { id, ending, queries: new Set(), removed: [] };
      this.#streams.add(stream);
      void this.#receive(stream, body);
    } else throw new LiveError("invalid", `${url} does not serve live queries.`);
    if (stream === undefined) return this.#requeue(added);
    for (const each of added)
      if (this.#sent.has(each.id)) {
        each.stream = stream;
        stream.queries.add(each);
      } else stream.removed.push(each.id);
    if (stream.queries.size === 0) this.#end(stream);
  }

  async #receive(stream: Stream, body: ReadableStream<Uint8Array>): Promise<void> {
    const [reader, decoder] = [body.getReader(), new TextDecoder()];
    try {
      for (let rest = ""; this.#streams.has(stream); ) {
        const timeout = this.#abortAfterSilence(stream.ending);
        const { value } = await reader.read().finally(() => timeout.cancel());
        if (value === undefined) throw new Error("The server has closed the connection.");
        const lines = decoder.decode(value, { stream: true }).split("\n");
        lines[0] = rest + lines[0];
        rest = lines.pop() as string;
        for (const line of lines)
          if (line.startsWith("data:")) for (const frame of JSON.parse(line.slice(5))) this.#take(frame, stream);
      }
    } catch (error) {
      if (!this.#streams.has(stream)) return;
      this.#end(stream);
      this.#schedule(this.#fail(failureOf(error)));
    }
  }

  #take(frame: Frame, stream: Stream): void {
    if (frame === "renew") {
      this.#end(stream);
      this.#schedule(0);
      return;
    }
    const followed = this.#sent.get(frame.id);
    this.#failures = 0;
    if ("error" in frame) followed?.listener({ error: frame.error, message: frame.message });
    else if (followed !== undefined) {
      followed.result = applyFrame(followed.result, frame);
      followed.listener(followed.result);
    }
  }

  #abortAfterSilence(ending: AbortController): { cancel(): void } {
    return this.#timers.setTimer(silenceMsMax, () => ending.abort(new Error("The server does not respond.")));
  }

  #end(stream: Stream): void {
    if (!this.#streams.delete(stream)) return;
    stream.ending.abort();
    this.#requeue(stream.queries);
  }

  #requeue(queries: Iterable<FollowedQuery>): void {
    for (const each of queries) {
      each.stream = undefined;
      if (this.#sent.delete(each.id)) this.#waiting.add(each);
    }
  }

  /** Returns the delay of the next request. It is random, so that clients do not return all at once. */
  #fail(failure: Failure): number {
    // A listener can end queries and add others.
    for (const each of [...this.#waiting]) if (this.#waiting.has(each)) each.listener(failure);
    const delayMsMax = failure.error === "unavailable" ? retryMs.max : retryMs.refused;
    return (Math.min(delayMsMax, retryMs.first * 2 ** this.#failures++) * (1 + this.#random())) / 2;
  }
}

function applyFrame(before: ResultRows | undefined, frame: ResultFrame): LiveResult {
  const { view, step, completeMs, warning, columns = before?.columns ?? [] } = frame;
  const old = before?.rows ?? [];
  const rows = frame.rows?.flatMap((edit) =>
    "from" in edit ? old.slice(edit.from, edit.from + edit.count) : JSON.stringify(edit),
  );
  return { view, step, completeMs, warning, columns, rows: rows ?? old };
}
