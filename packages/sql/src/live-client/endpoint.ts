/**
 * The HTTP side of both live clients: posts requests, changes to the next address after a failure, and parses the
 * response as server-sent events. An event is a list of *frames*, each with the news of one query.
 */
import {
  type Failure,
  type Frame,
  failureOf,
  heartbeatMs,
  LiveError,
  type LiveRequest,
  type LiveResult,
  type QueryText,
  type ResultFrame,
  type ResultRows,
} from "./protocol.ts";

export type PostRequest = (url: string, body: string, signal: AbortSignal | undefined) => Promise<Response>;

export const silenceMsMax: number = 5 * heartbeatMs;
export const firstRetryMs = 200;
const retryMsMax = 5000;
const refusedRetryMsMax = 30_000;

export class Endpoint {
  readonly #urls: string[];
  readonly #post: PostRequest;

  constructor(urls: readonly string[], post: PostRequest) {
    this.#urls = [...urls];
    this.#post = post;
  }

  /** The address that gets the next request. */
  get url(): string {
    return this.#urls[0] as string;
  }

  async read(read: QueryText, fresh: boolean, signal: AbortSignal | undefined): Promise<ResultRows> {
    const { columns, rows, warning } = await this.fetchJson<ResultRows>({ read, fresh }, signal);
    return { columns, warning, rows: rows.map((row) => JSON.stringify(row)) };
  }

  /** Tries each address once. */
  async fetchJson<Body>(request: LiveRequest, signal: AbortSignal | undefined): Promise<Body> {
    for (let tries = 1; ; tries++)
      try {
        return (await (await this.fetch(request, signal)).json()) as Body;
      } catch (thrown) {
        signal?.throwIfAborted();
        const { error, message } = failureOf(thrown);
        if (error !== "unavailable" || tries >= this.#urls.length) throw new LiveError(error, message);
      }
  }

  async fetch(request: LiveRequest, signal: AbortSignal | undefined): Promise<Response> {
    const { url } = this;
    try {
      const response = await this.#post(url, JSON.stringify(request), signal);
      if (response.ok) return response;
      const { status } = response;
      const { message = `${url} has responded with ${status}.` } = Object(await response.json().catch(() => {}));
      const isPassing = status >= 500 || status === 408 || status === 429;
      throw new LiveError(isPassing ? "unavailable" : status === 401 || status === 403 ? "denied" : "invalid", message);
    } catch (error) {
      if (this.#urls[0] === url && signal?.reason !== replaced && failureOf(error).error === "unavailable")
        this.#urls.push(this.#urls.shift() as string);
      throw error;
    }
  }
}

/** The reason for aborting a request whose server is not at fault. */
export const replaced = "replaced";

/** Throws LiveError if the response is no event stream. */
export function streamOf({ body, headers, url }: Response): ReadableStream<Uint8Array> {
  if (body !== null && headers.get("content-type")?.startsWith("text/event-stream")) return body;
  throw new LiveError("invalid", `${url} does not serve live queries.`);
}

/** Passes the complete events of each chunk to `take`, until that returns false. Rejects if the stream ends before. */
export async function readEvents(
  body: ReadableStream<Uint8Array>,
  take: (events: readonly (readonly Frame[])[], bytes: number) => boolean,
): Promise<void> {
  const [reader, decoder] = [body.getReader(), new TextDecoder()];
  for (let rest = ""; ;) {
    const { value } = await reader.read();
    if (value === undefined) throw new Error("The server has closed the connection.");
    const lines = decoder.decode(value, { stream: true }).split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() as string;
    const events = lines.filter((line) => line.startsWith("data:")).map((line) => JSON.parse(line.slice(5)));
    if (!take(events, value.length)) return;
  }
}

/** Returns the result after a frame. Its rows are new rows, or runs `{ from, count }` of the rows in `before`. */
export function applyFrame(before: ResultRows | undefined, frame: ResultFrame): LiveResult {
  const { view, step, completeMs, warning, epochs, columns = before?.columns ?? [] } = frame;
  const old = before?.rows ?? [];
  const rows = frame.rows?.flatMap((edit) =>
    "from" in edit ? old.slice(edit.from, edit.from + edit.count) : JSON.stringify(edit),
  );
  return { view, step, completeMs, warning, epochs, columns, rows: rows ?? old };
}

/** `random` is between 0 and 1, so that clients do not return all at once. */
export function retryDelayMs({ error }: Failure, failures: number, random: number): number {
  const delayMsMax = error === "unavailable" ? retryMsMax : refusedRetryMsMax;
  return (Math.min(delayMsMax, firstRetryMs * 2 ** failures) * (1 + random)) / 2;
}
