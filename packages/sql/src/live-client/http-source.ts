/**
 * The connection of `connectSql` to SQL servers. It sends one request at a time, and any server behind a load balancer
 * may answer it. A server adds the queries to its event stream for this client, or else opens one. So a further query
 * costs the same beside thousands. A query is `waiting` until a request takes it, and again when its stream fails.
 *
 * A browser has few connections to a host, so only tabs with a *slot* keep a stream open. Another tab ends its streams
 * once each query has had a *frame* (a message with its result), and opens a new stream after a pause.
 */

import {
  applyFrame,
  Endpoint,
  firstRetryMs,
  type PostRequest,
  readEvents,
  retryDelayMs,
  silenceMsMax,
  streamOf,
} from "./endpoint.ts";
import { Frontier } from "./frontier.ts";
import {
  digestOf,
  type Failure,
  type Frame,
  type FreshEpoch,
  failureOf,
  type LiveResult,
  type LiveSource,
  type QueryText,
  type ResultRows,
  streamHeader,
  type Timers,
  type Update,
} from "./protocol.ts";
import { StreamSlot, suspended } from "./stream-slot.ts";
import { assertTransition, type Transitions } from "./transitions.ts";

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
  /** Null if its header is hidden, as by CORS. It is then opened again for each change of the queries. */
  readonly id: string | null;
  readonly ending: AbortController;
  readonly queries: Set<FollowedQuery>;
  /** The queries that its server still has to remove. */
  readonly removed: number[];
  readonly frontiers: Map<number, Frontier>;
}

/** The next request or the current one. A new query ends a pause, also after a denial, because it often follows a login. */
interface RequestState {
  readonly name: "idle" | "scheduled" | "paused" | "sending";
  readonly cancel?: () => void;
}

const transitions: Transitions<RequestState["name"]> = {
  idle: ["idle", "scheduled", "paused"],
  scheduled: ["idle", "sending"],
  paused: ["idle", "sending"],
  sending: ["idle"],
};

/** The queries of one request. */
const addedMax = 500;

export class HttpSource implements LiveSource {
  readonly #endpoint: Endpoint;
  readonly #timers: Timers;
  readonly #random: () => number;
  readonly #waiting = new Set<FollowedQuery>();
  readonly #sent = new Map<number, FollowedQuery>();
  /** The sent queries that have had no frame. */
  readonly #unanswered = new Set<FollowedQuery>();
  readonly #slot: StreamSlot;
  readonly #streams = new Set<Stream>();
  #request: RequestState = { name: "idle" };
  #lastId = 0;
  #failures = 0;

  constructor(urls: readonly string[], post: PostRequest, timers: Timers, random: () => number) {
    this.#endpoint = new Endpoint(urls, post);
    this.#timers = timers;
    this.#random = random;
    this.#slot = new StreamSlot(
      this.#endpoint.url,
      () => this.#pauseWithoutSlot(),
      () => this.#suspend(),
    );
  }

  follow(query: QueryText, listener: (update: Update) => void): () => void {
    const followed: FollowedQuery = { query, listener, id: 0 };
    this.#waiting.add(followed);
    if (this.#request.name === "paused") this.#cancelRequest();
    this.#schedule(0);
    return () => {
      const { id, stream } = followed;
      this.#waiting.delete(followed);
      this.#sent.delete(id);
      this.#unanswered.delete(followed);
      stream?.queries.delete(followed);
      stream?.removed.push(id);
      if (stream?.queries.size === 0) this.#end(stream);
      if (this.#waiting.size + this.#sent.size > 0) return this.#schedule(0);
      this.#cancelRequest();
      this.#slot.release();
      this.#failures = 0;
    };
  }

  read(query: QueryText, isFresh: boolean, signal: AbortSignal | undefined): Promise<ResultRows> {
    return this.#endpoint.read(query, isFresh, signal);
  }

  freshEpochs(freshEpochs: readonly QueryText[], signal: AbortSignal): Promise<readonly FreshEpoch[]> {
    return this.#endpoint.fetchJson<FreshEpoch[]>({ freshEpochs }, signal);
  }

  #become(state: RequestState): void {
    assertTransition(transitions, this.#request.name, state.name);
    this.#request = state;
  }

  #cancelRequest(): void {
    const { cancel } = this.#request;
    this.#become({ name: "idle" });
    cancel?.();
  }

  #schedule(delayMs: number, name: "scheduled" | "paused" = "scheduled"): void {
    const hasWork = this.#waiting.size > 0 || [...this.#streams].some(({ removed }) => removed.length > 0);
    if (!hasWork || this.#request.name !== "idle") return;
    const timer = this.#timers.setTimer(delayMs, () => void this.#send());
    this.#become({ name, cancel: () => timer.cancel() });
  }

  #pauseWithoutSlot(): void {
    if (this.#slot.isHeld || this.#streams.size === 0 || this.#waiting.size + this.#unanswered.size > 0) return;
    this.#disconnect();
    this.#schedule(this.#slot.pauseMs, "paused");
  }

  #suspend(): void {
    this.#disconnect();
    this.#schedule(this.#fail(suspended));
  }

  #disconnect(): void {
    this.#cancelRequest();
    for (const stream of this.#streams) this.#end(stream);
    this.#requeue(this.#sent.values());
  }

  async #send(): Promise<void> {
    const ending = new AbortController();
    const timeout = this.#abortAfterSilence(ending);
    const request: RequestState = { name: "sending", cancel: () => ending.abort() };
    this.#become(request);
    this.#slot.claim();
    for (const stream of this.#streams) if (stream.id === null) this.#end(stream);
    const added = [...this.#waiting].slice(0, addedMax);
    for (const each of added) {
      each.id = ++this.#lastId;
      this.#waiting.delete(each);
      this.#sent.set(each.id, each);
      this.#unanswered.add(each);
    }
    let delayMs: number;
    let failure: Failure | undefined;
    try {
      await this.#add(added, ending);
      // Removals are repeated until they reach their server.
      delayMs = this.#waiting.size > 0 ? 0 : firstRetryMs;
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
    this.#become({ name: "idle" });
    this.#schedule(delayMs, failure?.error === "denied" ? "paused" : "scheduled");
  }

  async #add(added: readonly FollowedQuery[], ending: AbortController): Promise<void> {
    const add = added.map(({ id, query, result }) => ({
      id,
      query: { ...query, label: undefined },
      label: "sql" in query ? query.label : undefined,
      digest: result && digestOf(result),
    }));
    const streams = Object.fromEntries(Array.from(this.#streams, ({ id, removed }) => [id, [...removed]]));
    const response = await this.#endpoint.fetch({ add, streams, epochs: true }, ending.signal);
    const id = response.headers.get(streamHeader);
    let stream = [...this.#streams].find((each) => each.id === id);
    if (response.status === 204) stream?.removed.splice(0, streams[id as string].length);
    else {
      const body = streamOf(response);
      stream = { id, ending, queries: new Set(), removed: [], frontiers: new Map() };
      this.#streams.add(stream);
      void this.#receive(stream, body);
    }
    if (stream === undefined) return this.#requeue(added);
    for (const each of added)
      if (this.#sent.has(each.id)) {
        each.stream = stream;
        stream.queries.add(each);
      } else stream.removed.push(each.id);
    if (stream.queries.size === 0) this.#end(stream);
  }

  async #receive(stream: Stream, body: ReadableStream<Uint8Array>): Promise<void> {
    let timeout = this.#abortAfterSilence(stream.ending);
    try {
      await readEvents(body, (events) => {
        timeout.cancel();
        timeout = this.#abortAfterSilence(stream.ending);
        for (const frame of events.flat()) this.#take(frame, stream);
        if (this.#streams.has(stream)) this.#slot.claim();
        this.#pauseWithoutSlot();
        return this.#streams.has(stream);
      });
    } catch (error) {
      if (!this.#streams.has(stream)) return;
      this.#end(stream);
      this.#schedule(this.#fail(failureOf(error)));
    } finally {
      timeout.cancel();
    }
  }

  #take(frame: Frame, stream: Stream): void {
    const { frontiers } = stream;
    const frontierOf = (id: number): Frontier =>
      frontiers.get(id) ?? (frontiers.set(id, new Frontier()).get(id) as Frontier);
    // A SQL server sends neither.
    if (typeof frame === "string" || "fresh" in frame) return;
    if ("id" in frame) {
      const followed = this.#sent.get(frame.id);
      this.#failures = 0;
      if (followed !== undefined) this.#unanswered.delete(followed);
      if ("error" in frame) followed?.listener({ error: frame.error, message: frame.message });
      else if (followed !== undefined) {
        const frontier = frame.frontier === undefined ? undefined : frontierOf(frame.frontier);
        followed.result = { ...applyFrame(followed.result, frame), frontier };
        followed.listener(followed.result);
      }
    } else if (frame.epochs === undefined) frontiers.delete(frame.frontier);
    else frontierOf(frame.frontier).advance(frame.epochs);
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

  /** Returns the delay of the next request. */
  #fail(failure: Failure): number {
    // A listener can end queries and add others.
    for (const each of [...this.#waiting]) if (this.#waiting.has(each)) each.listener(failure);
    return retryDelayMs(failure, this.#failures++, this.#random());
  }
}
