/**
 * The event stream with which an application's handler answers one request of a web page for its live queries. Each
 * *frame* has the news of one query. The request chooses how the stream behaves:
 *
 * - `poll` ends it after the first change, and with `short` once each query has had a frame.
 * - `together` holds results back until all queries have one for the same epoch.
 * - `known` has the hashes of the page's rows, which are then not sent again.
 * - `fresh` asks for a frame when the queries have everything that was committed before the request.
 */

import { EventStream } from "./event-stream.ts";
import { editsOfKnownRows } from "./known-rows.ts";
import type { LiveQuery } from "./live-query.ts";
import {
  type AddedQuery,
  type Failure,
  type FollowRequest,
  type Frame,
  failureOf,
  type KnownRows,
  LiveError,
  type LiveResult,
  type ResultFrame,
  realTimers,
  type Update,
} from "./protocol.ts";
import type { RetainedRows } from "./retained-rows.ts";
import { stillLoading, Together } from "./together.ts";
import { assertTransition, type Transitions } from "./transitions.ts";

type EncodedQuery = LiveQuery<unknown>["encoded"];

/** The page's `caughtUp`: it gets the frame `waiting` first, unless the wait is over by then, and later `fresh`. */
type FreshWait =
  { readonly name: "none" | "requested" | "announced" } | { readonly name: "over"; readonly fresh: readonly Failure[] };

const transitions: Transitions<FreshWait["name"]> = {
  none: ["requested"],
  requested: ["announced", "over"],
  announced: ["over"],
  over: ["none"],
};

/** The next poll can go to another handler, and the one after it finds its queries still loaded here. */
const pollLingerMs = 20_000;
const shortPollLingerMs = 10_000;
/** A short poll waits this long for a query that loads for the first time. A later poll finds it loaded. */
const shortPollLoadMs = 250;
/** It waits this long for a query whose rows the page shows, which is then `reconnecting`. */
const shortPollReloadMs = 1000;

export class PageStream extends EventStream {
  readonly #together: Together | undefined;
  readonly #ending = new AbortController();
  readonly #isPoll: boolean;
  readonly #known: KnownRows | undefined;
  /** The ids of the queries for which a short poll waits. */
  readonly #awaited: Set<number> | undefined;
  readonly #loadTimers: { cancel(): void }[] = [];
  #wait: FreshWait = { name: "none" };

  /** `queries` has an entry for each added query. `conceal` replaces a message that a page must not see. */
  constructor(
    { add, together, poll, short, known }: FollowRequest,
    queries: readonly (LiveQuery<unknown> | Failure)[],
    conceal: (error: LiveError) => Failure,
    retainedRows: RetainedRows,
  ) {
    // The results of one epoch must not be split into several events.
    super(realTimers, retainedRows, together === undefined ? undefined : Number.POSITIVE_INFINITY);
    this.#together = together === undefined ? undefined : new Together(together, realTimers);
    this.#isPoll = poll === true;
    this.#known = known;
    this.#awaited = short === true ? new Set(add.map(({ id }) => id)) : undefined;
    const lingerMs = short === true ? shortPollLingerMs : this.#isPoll ? pollLingerMs : undefined;
    const loading = new Map<AddedQuery, (update: Update) => void>();
    const fresh: EncodedQuery[] = [];
    for (const [index, added] of add.entries()) {
      const query = queries[index] as LiveQuery<unknown> | Failure;
      this.add(added, (enqueue) => {
        const send = (update: Update): void => {
          this.#awaited?.delete(added.id);
          enqueue(update);
        };
        const listener = this.#together?.add(added, send) ?? send;
        if ("error" in query) {
          listener(query);
          return () => {};
        }
        loading.set(added, listener);
        if (added.fresh) fresh.push(query.encoded);
        const take = (update: Update): void => {
          loading.delete(added);
          listener("error" in update ? conceal(new LiveError(update.error, update.message)) : update);
        };
        return query.encoded.follow(take, lingerMs);
      });
    }
    if (short === true) this.#limitLoading(loading);
    if (add.some((added) => added.fresh)) void this.#reportFresh(fresh);
  }

  override async next(): Promise<string | undefined> {
    if (this.isInEvent) return super.next();
    if (this.#wait.name === "requested") {
      this.#become({ name: "announced" });
      return 'data: ["waiting"]\n\n';
    }
    const isAnswered = this.#awaited ? this.#awaited.size === 0 && !this.hasDueFrames : this.hasSentNews;
    return this.#isPoll && isAnswered && this.#wait.name === "none" ? undefined : super.next();
  }

  override close(): void {
    this.#ending.abort();
    for (const timer of this.#loadTimers) timer.cancel();
    this.#together?.close();
    super.close();
  }

  protected override epochsOf({ epochs }: LiveResult): Pick<ResultFrame, "epochs"> {
    return { epochs: this.#together && epochs };
  }

  protected override firstEdits(rows: readonly string[]): string[] | undefined {
    return this.#known && editsOfKnownRows(this.#known, rows);
  }

  protected override lastFrames(): Frame[] {
    const wait = this.#wait;
    if (wait.name !== "over") return [];
    this.#become({ name: "none" });
    this.hasSentNews = true;
    return [{ fresh: wait.fresh }];
  }

  /** A short poll must not keep its connection while queries load. `loading` has those without an update. */
  #limitLoading(loading: ReadonlyMap<AddedQuery, (update: Update) => void>): void {
    const isShown = ({ digest, notice }: AddedQuery): boolean =>
      digest !== undefined && notice !== stillLoading.message;
    this.#loadTimers.push(
      realTimers.setTimer(shortPollLoadMs, () => {
        for (const added of loading.keys()) if (!isShown(added)) this.#awaited?.delete(added.id);
        this.requestEvent();
      }),
      realTimers.setTimer(shortPollReloadMs, () => {
        for (const [added, listener] of loading) if (isShown(added)) listener(stillLoading);
      }),
    );
  }

  #become(wait: FreshWait): void {
    assertTransition(transitions, this.#wait.name, wait.name);
    this.#wait = wait;
  }

  async #reportFresh(queries: readonly EncodedQuery[]): Promise<void> {
    this.#become({ name: "requested" });
    const fresh: Failure[] = [];
    for (const client of new Set(queries.map((query) => query.client))) {
      const keys = queries.flatMap((query) => (query.client === client ? query.key : []));
      await client.caughtUp(keys, this.#ending.signal).catch((thrown: unknown) => {
        const { error, message } = failureOf(thrown);
        fresh.push({ error, message: error === "invalid" ? message : "A query cannot catch up." });
      });
    }
    await this.#together?.whenPublished();
    this.#become({ name: "over", fresh });
    this.requestEvent();
  }
}
