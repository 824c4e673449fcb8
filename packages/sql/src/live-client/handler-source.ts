/**
 * The connection of `connectLive` from a page to its application's *handler*, the route that serves named queries. A
 * handler keeps nothing between requests, so each request has all queries, and a change of them starts a new request.
 * The response has a *frame* for each query with news. There are three kinds of request:
 *
 * - A *stream* stays open. If its heartbeat is late, a proxy is buffering it, so long polls take over.
 * - A *long poll* ends after its first change, which flushes the proxy. If its start arrives early, streams resume.
 * - A *short poll* ends once each query has had a frame. It is for a tab without a *slot*, one of the browser's few
 *   connections to a host.
 */

import { applyFrame, type Endpoint, readEvents, replaced, retryDelayMs, silenceMsMax, streamOf } from "./endpoint.ts";
import { knownRowsOf } from "./known-rows.ts";
import {
  digestOf,
  type Failure,
  type Frame,
  type FreshEpoch,
  failureOf,
  heartbeatMs,
  type LiveResult,
  type LiveSource,
  problemOf,
  type QueryText,
  type ResultRows,
  realTimers,
  type Update,
} from "./protocol.ts";
import { StreamSlot, suspended } from "./stream-slot.ts";
import { assertTransition, type Transitions } from "./transitions.ts";

export interface HandlerSourceOptions {
  readonly together?: boolean | undefined;
  readonly poll?: boolean | undefined;
  readonly onDenied?: (() => void) | undefined;
}

interface FollowedQuery {
  readonly query: QueryText;
  readonly listener: (update: Update) => void;
  /** What the next frame's edits refer to. */
  result?: LiveResult;
  notice?: string | undefined;
}

/** A call of `caughtUp`, which waits until its queries have all earlier commits. */
interface FreshWaiter {
  readonly keys: readonly string[];
  readonly resolve: (failures: readonly Failure[]) => void;
}

interface Connection {
  readonly ending: AbortController;
  readonly kind: "stream" | "long poll" | "short poll";
  /** Those that its request has asked for. */
  readonly waiters: readonly FreshWaiter[];
  /** The rows that its request has named. The first frame of a query can refer to them. */
  readonly known: ResultRows;
  /** An `outdated` one is replaced after its first event. So queries that keep changing still get rows. */
  state: "opening" | "outdated" | "open";
}

type State =
  | { readonly state: "idle" }
  /** A pause between short polls also ends with a new query, or with a slot. */
  | { readonly state: "scheduled" | "paused"; readonly timer: { cancel(): void } }
  | Connection;

const transitions: Transitions<State["state"]> = {
  idle: ["idle", "scheduled", "paused"],
  scheduled: ["idle", "opening"],
  paused: ["idle", "opening"],
  opening: ["idle", "outdated", "open"],
  outdated: ["idle", "outdated", "open"],
  open: ["idle", "open"],
};

/** A stream is taken for buffered after these times. */
const firstSilenceMs = heartbeatMs;
const laterSilenceMs = heartbeatMs + 2000;
/** So few bytes fill no proxy's buffer. */
const unbufferedBytesMax = 2000;

export class HandlerSource implements LiveSource {
  readonly #endpoint: Endpoint;
  readonly #options: HandlerSourceOptions;
  readonly #slot: StreamSlot;
  readonly #queries = new Map<number, FollowedQuery>();
  readonly #waiters = new Set<FreshWaiter>();
  #connection: State = { state: "idle" };
  /** Set from a refused login until a frame arrives. */
  #isDenied = false;
  #failures = 0;
  #isBuffered = false;
  /** Set from a collision of hashes until the next request, which names no rows. */
  #hasCollision = false;
  /** The epoch that the queries show together. */
  #epoch = 0;
  #lastId = 0;

  constructor(endpoint: Endpoint, options: HandlerSourceOptions) {
    this.#endpoint = endpoint;
    this.#options = options;
    this.#slot = new StreamSlot(
      endpoint.url,
      () => this.#followSlot(),
      () => this.#isDenied || this.#fail(suspended),
    );
  }

  follow(query: QueryText, listener: (update: Update) => void): () => void {
    const id = ++this.#lastId;
    this.#queries.set(id, { query, listener });
    // A new query often follows a login.
    if (this.#isDenied && !("ending" in this.#connection)) this.#schedule(0);
    else this.#reopen();
    return () => {
      this.#queries.delete(id);
      if (this.#queries.size > 0) return this.#reopen();
      this.#disconnect();
      this.#slot.release();
      this.#failures = 0;
      this.#settle(this.#waiters, []);
    };
  }

  read(query: QueryText, isFresh: boolean, signal: AbortSignal | undefined): Promise<ResultRows> {
    return this.#endpoint.read(query, isFresh, signal);
  }

  /** The handler waits, so no epoch is left to wait for. */
  freshEpochs(queries: readonly QueryText[], signal: AbortSignal): Promise<readonly FreshEpoch[]> {
    return new Promise((resolve) => {
      const waiter = { keys: queries.map((query) => JSON.stringify(query)), resolve };
      this.#waiters.add(waiter);
      signal.addEventListener("abort", () => this.#settle([waiter], []));
      // Quick clicks must not keep replacing the request that the first one waits for.
      if (this.#waiters.size === 1) this.#reopen();
    });
  }

  #settle(waiters: Iterable<FreshWaiter>, failures: readonly Failure[]): void {
    const settled = [...waiters].filter((waiter) => this.#waiters.delete(waiter));
    for (const { resolve } of settled) resolve(failures);
    if (settled.length > 0 && this.#waiters.size > 0) this.#reopen();
  }

  #become(next: State): void {
    assertTransition(transitions, this.#connection.state, next.state);
    this.#connection = next;
  }

  #reopen(): void {
    const connection = this.#connection;
    if ("ending" in connection && connection.state !== "open" && connection.kind !== "long poll")
      advance(connection, "outdated");
    else if (connection.state !== "scheduled") this.#schedule(0);
  }

  #followSlot(): void {
    const connection = this.#connection;
    const needsSlot = "kind" in connection && connection.kind !== "short poll";
    if (this.#slot.isHeld ? connection.state === "paused" : needsSlot) this.#schedule(0);
  }

  #renew({ kind }: Connection): void {
    // An abort would close the connection, and hide its protocol from the slot.
    if (kind === "short poll") this.#become({ state: "idle" });
    if (kind !== "short poll" || this.#slot.isHeld || this.#waiters.size > 0) this.#schedule(0);
    else this.#schedule(this.#slot.pauseMs, silenceMsMax, "paused");
  }

  #disconnect(): void {
    if ("ending" in this.#connection) this.#connection.ending.abort(replaced);
    if ("timer" in this.#connection) this.#connection.timer.cancel();
    this.#become({ state: "idle" });
  }

  #schedule(delayMs: number, timeoutMs: number = silenceMsMax, state: "scheduled" | "paused" = "scheduled"): void {
    this.#disconnect();
    if (this.#queries.size === 0) return;
    this.#become({ state, timer: realTimers.setTimer(delayMs, () => void this.#connect(timeoutMs)) });
  }

  async #connect(timeoutMs: number): Promise<void> {
    this.#slot.claim();
    const kind = !this.#slot.isHeld
      ? "short poll"
      : this.#options.poll === true || this.#isBuffered
        ? "long poll"
        : "stream";
    const isPoll = kind !== "stream";
    const [ending, waiters] = [new AbortController(), [...this.#waiters]];
    const known = this.#takeKnownRows();
    const connection: Connection = { ending, kind, waiters, known, state: "opening" };
    this.#become(connection);
    let timers: { cancel(): void }[] = [];
    const watchSilence = (streamMs: number, pollMs: number, bytes: number): void => {
      for (const timer of timers) timer.cancel();
      const onSilence = (): void => {
        if (this.#connection !== connection) return;
        this.#isBuffered = true;
        if (isPoll) ending.abort(new Error("The server does not respond."));
        // The first poll has the rest of the time after which a silent server is reported.
        else this.#schedule(0, silenceMsMax - streamMs);
      };
      timers = [realTimers.setTimer(isPoll ? pollMs : streamMs, onSilence)];
      if (isPoll && bytes > 0 && bytes < unbufferedBytesMax)
        timers.push(realTimers.setTimer(heartbeatMs / 2, () => (this.#isBuffered = false)));
    };
    try {
      watchSilence(firstSilenceMs, timeoutMs, 0);
      let received = 0;
      await readEvents(streamOf(await this.#send(connection)), (events, bytes) => {
        received += bytes;
        watchSilence(laterSilenceMs, silenceMsMax, received);
        for (const frames of events) if (this.#connection === connection) this.#take(frames, connection);
        if (this.#connection !== connection) return false;
        this.#slot.claim();
        return true;
      });
    } catch (error) {
      if (this.#connection === connection) this.#fail(failureOf(error));
    }
    for (const timer of timers) timer.cancel();
  }

  #takeKnownRows(): ResultRows {
    const queries = this.#hasCollision ? [] : [...this.#queries.values()];
    this.#hasCollision = false;
    return { columns: [], rows: [...new Set(queries.flatMap(({ result }) => result?.rows ?? []))] };
  }

  #send({ ending, kind, waiters, known }: Connection): Promise<Response> {
    const keys = waiters.flatMap((waiter) => waiter.keys);
    const add = Array.from(this.#queries, ([id, { query, result, notice }]) => ({
      id,
      query,
      digest: result && digestOf(result),
      notice,
      fresh: keys.includes(JSON.stringify(query)),
    }));
    if (!add.some(({ fresh }) => fresh)) this.#settle(waiters, []);
    const together = this.#options.together ? this.#epoch : undefined;
    const [poll, short] = [kind !== "stream", kind === "short poll" || undefined];
    const request = { add, streams: {}, together, poll, short };
    const usedLength = JSON.stringify(request).length;
    return this.#endpoint.fetch({ ...request, known: knownRowsOf(known.rows, usedLength) }, ending.signal);
  }

  /** A listener can change the queries, but an event is taken whole unless they have all ended. */
  #take(frames: readonly Frame[], connection: Connection): void {
    const { state, waiters, known } = connection;
    this.#hasCollision = frames.some((frame) => hasCollision(frame, known));
    if (this.#hasCollision) {
      this.#schedule(0);
      return;
    }
    advance(connection, "open");
    for (const frame of frames)
      if (frame === "renew") this.#renew(connection);
      else if (frame === "waiting") continue;
      else if ("fresh" in frame) this.#settle(waiters, frame.fresh);
      else if ("id" in frame) {
        const followed = this.#queries.get(frame.id);
        this.#isDenied = false;
        this.#failures = 0;
        if (followed === undefined) continue;
        if ("error" in frame) this.#update(followed, { error: frame.error, message: frame.message });
        else {
          this.#epoch = frame.epochs?.[1] ?? this.#epoch;
          followed.result = applyFrame(frame.digest === undefined ? followed.result : known, frame);
          this.#update(followed, followed.result);
        }
      }
    if (state === "outdated") this.#reopen();
  }

  #update(followed: FollowedQuery, update: Update): void {
    followed.notice = problemOf(update);
    followed.listener(update);
  }

  #fail(failure: Failure): void {
    const isNewDenial = failure.error === "denied" && !this.#isDenied;
    this.#isDenied = failure.error === "denied";
    this.#schedule(retryDelayMs(failure, this.#failures++, Math.random()));
    this.#settle(this.#waiters, [failure]);
    // A listener can end queries and add others.
    for (const [id, each] of [...this.#queries]) if (this.#queries.has(id)) this.#update(each, failure);
    if (isNewDenial) this.#options.onDenied?.();
  }
}

function hasCollision(frame: Frame, known: ResultRows): boolean {
  return typeof frame === "object" && "digest" in frame && digestOf(applyFrame(known, frame)) !== frame.digest;
}

function advance(connection: Connection, state: "outdated" | "open"): void {
  assertTransition(transitions, connection.state, state);
  connection.state = state;
}
