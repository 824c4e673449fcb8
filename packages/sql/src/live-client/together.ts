/**
 * The option `together`: a handler (the application's route for live queries) delays results until all queries of a
 * page have one for the same epoch. It then publishes those of the newest such epoch. Each result holds for a range of
 * epochs, which its *frontier* extends while its rows do not change.
 *
 *     loading, awaited ──▶ joined ◀──▶ late        A failure leads back to `loading`.
 *
 * Only `awaited` and `joined` queries hold up others, and only for `waitMsMax`. A query that takes longer becomes
 * `late`, and is published by itself, with a warning.
 */
import { type EpochRange, epochsOf, type Frontier } from "./frontier.ts";
import type { AddedQuery, Failure, LiveResult, Timers, Update } from "./protocol.ts";

interface PastResult {
  readonly result: LiveResult;
  readonly epochs: EpochRange;
}

interface Member {
  readonly listener: (update: Update) => void;
  /** The page shows rows of an `awaited` query, but this handler is still loading it. */
  state: "loading" | "awaited" | "joined" | "late";
  newest?: LiveResult | undefined;
  published?: LiveResult | undefined;
  /** The oldest comes first. */
  history: PastResult[];
}

/** For a query whose rows the page shows, but which this handler is slow to load. */
export const stillLoading: Failure = { error: "unavailable", message: "The query is loading." };

const waitMsMax = 3000;
/** Epochs are mostly 100 ms apart, so this covers the longest wait. */
const historyMax = 128;

export class Together {
  readonly #timers: Timers;
  readonly #members: Member[] = [];
  readonly #waiters = new Set<{ readonly epoch: number; readonly resolve: () => void }>();
  #watched: readonly Frontier[] = [];
  /** The one that the page shows. */
  #epoch: number;
  #timeout: { cancel(): void } | undefined;
  #isDue = false;

  constructor(epoch: number, timers: Timers) {
    this.#epoch = Math.max(0, epoch);
    this.#timers = timers;
  }

  /** Returns the listener of the query's updates. All queries must be added at once. */
  add({ digest, notice }: AddedQuery, listener: (update: Update) => void): (update: Update) => void {
    const isLate = notice === "view-stale";
    const isLiveOnPage = digest !== undefined && notice === undefined;
    const state = isLate ? "late" : isLiveOnPage ? "awaited" : "loading";
    const member: Member = { listener, state, history: [] };
    this.#members.push(member);
    this.#requestAlignment();
    return (update) => {
      if ("error" in update) this.#leave(member, update);
      else {
        remember(member);
        member.newest = update;
        if (update.epochs === undefined) member.state = "late";
        else if (member.state !== "late") member.state = "joined";
      }
      this.#requestAlignment();
    };
  }

  /** Resolves when the page has been given the current results, or later ones. */
  whenPublished(): Promise<void> {
    const epoch = Math.max(...this.#members.map(lastEpochOf));
    this.#requestAlignment();
    return new Promise((resolve) => this.#waiters.add({ epoch, resolve }));
  }

  close(): void {
    this.#members.length = 0;
    this.#align();
  }

  #leave(member: Member, update: Update): void {
    member.state = "loading";
    member.newest = member.published = undefined;
    member.history = [];
    member.listener(update);
  }

  /** The updates of one step arrive in one turn. */
  readonly #requestAlignment = (): void => {
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(() => {
      this.#isDue = false;
      this.#align();
    });
  };

  get #joined(): Member[] {
    return this.#members.filter(({ state }) => state === "joined");
  }

  get #hasUnpublished(): boolean {
    return this.#members.some(({ newest, published }) => newest !== published);
  }

  #align(): void {
    const before = this.#epoch;
    this.#publishCommonEpoch();
    const hasUnpublished = this.#hasUnpublished;
    if (!hasUnpublished || this.#epoch > before) {
      this.#timeout?.cancel();
      this.#timeout = undefined;
    }
    if (hasUnpublished) this.#timeout ??= this.#timers.setTimer(waitMsMax, () => this.#stopWaiting());
    for (const waiter of this.#waiters)
      if ((!hasUnpublished || waiter.epoch <= this.#epoch) && this.#waiters.delete(waiter)) waiter.resolve();
    // A result without a frontier is followed by one for an epoch that the others may have passed by then.
    const needsHistory =
      hasUnpublished || this.#members.some(({ state, newest }) => newest && (state === "late" || !newest.frontier));
    for (const frontier of this.#watched) frontier.listeners.delete(this.#requestAlignment);
    this.#watched = needsHistory ? this.#members.flatMap(({ newest }) => newest?.frontier ?? []) : [];
    for (const frontier of this.#watched) frontier.listeners.add(this.#requestAlignment);
  }

  #publishCommonEpoch(): void {
    const members = this.#members;
    for (const member of members) remember(member);
    const joined = this.#joined;
    const epoch = joined.length > 0 ? commonEpochOf(joined) : Math.max(...members.map(lastEpochOf));
    if (epoch >= this.#epoch && !members.some(({ state }) => state === "awaited")) {
      this.#epoch = epoch;
      for (const member of members) {
        const past = member.history.findLast(({ epochs }) => epochs[0] <= epoch && epoch <= epochs[1]);
        if (past === undefined) continue;
        const { result } = past;
        if (member.state === "late" && result !== member.newest) continue;
        if (member.state === "late" || result !== member.published)
          member.listener({ ...result, epochs: [epoch, epoch] });
        member.state = "joined";
        member.published = result;
        member.history = member.history.slice(member.history.indexOf(past));
      }
    }
    for (const member of members) {
      const { state, newest, published } = member;
      if (state !== "late" || newest === undefined || newest === published) continue;
      member.published = newest;
      member.listener({ ...newest, epochs: undefined, warning: newest.warning ?? "view-stale" });
    }
  }

  /** The slowest queries leave until the others can change. */
  #stopWaiting(): void {
    const before = this.#epoch;
    this.#timeout = undefined;
    // The epochs of a restored cluster can be lower than the page's.
    this.#epoch = 0;
    for (const member of this.#members) if (member.state === "awaited") this.#leave(member, stillLoading);
    this.#publishCommonEpoch();
    for (const member of this.#joined.sort((one, other) => lastEpochOf(one) - lastEpochOf(other))) {
      if (this.#epoch > before || !this.#hasUnpublished) break;
      member.state = "late";
      member.published = undefined;
      this.#publishCommonEpoch();
    }
    this.#align();
  }
}

function lastEpochOf({ newest }: Member): number {
  return (newest && epochsOf(newest)?.[1]) ?? -1;
}

function remember({ newest: result, history }: Member): void {
  const [epochs, last] = [result && epochsOf(result), history.at(-1)];
  if (result === undefined || epochs === undefined || (last?.result === result && last.epochs === epochs)) return;
  if (history.push({ result, epochs }) > historyMax) history.shift();
}

/** Returns -1 if there is none. */
function commonEpochOf(members: readonly Member[]): number {
  for (let epoch = Number.POSITIVE_INFINITY; ;) {
    const lastUpTo = ({ history }: Member): number =>
      Math.max(-1, ...history.map(({ epochs: [from, to] }) => (from <= epoch ? Math.min(to, epoch) : -1)));
    const common = Math.min(...members.map(lastUpTo));
    if (common === epoch || common < 0) return common;
    epoch = common;
  }
}
