/**
 * Reads ranges of a view's store on the view's owner. `RemoteView` is the client, and `serveRanges` runs on the owner.
 * The request is a SELECT from the view, so it needs the same permission, and a property carries the ranges. Each row
 * of the response is one list in the format of `row-bytes.ts`:
 *
 *     request for       first list                  further lists
 *     ranges            the ids of built indexes    batches of entries
 *     changed keys      the ids of built indexes    batches of keys, then their indexes' ids; none if unknown
 *     published steps   empty                       one list with the text of `published-steps.ts`
 */

import { Deadline } from "@samsa/client/internals";
import { foregroundSliceMs, messageOf, TimeSlice } from "@samsa/env";
import { toBufferView } from "@samsa/values";
import { printIdentifier } from "../../../common/parser/names.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { TrackedView } from "../../../engine/epochs/tracked-view.ts";
import type { KeyChanges } from "../../../engine/views/task/changed-keys.ts";
import { indexPrefix, rowsPrefix } from "../../../engine/views/task/result-indexes.ts";
import { type RangeRequest, type ResultSnapshot, ViewTaskMoved } from "../../../engine/views/task/result-snapshot.ts";
import { sharedStoreName } from "../../../engine/views/task/shared-store.ts";
import { type DataSource, hasStore, kindInWords } from "../../../language/sources/source.ts";
import { decodeRowBytes } from "../../../storage/formats/read-row.ts";
import { encodeRowBytes } from "../../../storage/formats/write-row.ts";
import { mergeRanges, rangeBeyond } from "../../../storage/stores/key-ranges.ts";
import type { StoreEntry } from "../../../storage/stores/operator-store.ts";
import { forwardedBody, isRowLine, type QueryForwarder } from "../pull/forward-query.ts";
import { restoreErrorOfQuery } from "../pull/restoring-table.ts";
import type { EpochReadOptions } from "./common-epoch.ts";
import { decodePublishedSteps, encodePublishedSteps, type PublishedSteps } from "./published-steps.ts";

/** Unlike a local read, a remote read ends after `count` entries. */
interface CountedRequest extends RangeRequest {
  readonly countsEachRange?: boolean;
  /** Asks for the keys that have changed after this step. */
  readonly changedAfter?: number;
  /** Asks for the steps after the request's `step`, instead of rows. */
  readonly asksForSteps?: true;
}

interface RemoteRequest extends CountedRequest {
  readonly queryId: string;
  readonly step: number;
  /** The step's ends in the view's topic. */
  readonly ends?: readonly number[] | undefined;
}

const requestProperty = "request.samsa.view.ranges";
const noRanges: RangeRequest = { index: undefined, ranges: [], isBackward: false, count: undefined };
const rangesMax = 2000;
const keysPerRow = 2000;
/** The wait for a step that the requesting server has seen first. */
const commitWaitMs = 1000;
/** A view's built indexes, as long as the last request has succeeded. They save the next query a request. */
const knownIndexes = new WeakMap<TrackedView, readonly number[]>();

export class RemoteView {
  readonly #view: TrackedView;
  /** The responses that `prefetch` has got, by their requests. */
  readonly #prefetched = new Map<string, StoreEntry[]>();
  readonly #send: (request: CountedRequest) => AsyncIterable<string>;

  private constructor(view: TrackedView, send: (request: CountedRequest) => AsyncIterable<string>) {
    this.#view = view;
    this.#send = send;
  }

  /** Returns undefined if no other server is known to have the task. The request needs READ on `others` too. */
  static of(
    view: TrackedView,
    step: number,
    forward: QueryForwarder | undefined,
    signal: AbortSignal,
    others: readonly TrackedView[] = [],
  ): RemoteView | undefined {
    const { application, target, query } = view.running;
    const endpoint = hasStore(target) && application?.locate({ store: sharedStoreName }, Buffer.alloc(0));
    if (!endpoint || !forward) return undefined;
    const { ends } = view.steps.findLast((each) => each.step === step) ?? {};
    const selects = [view, ...others].map(({ running }) => `SELECT 1 FROM ${printIdentifier(running.target)}`);
    return new RemoteView(view, (request) => {
      const ranges = JSON.stringify({ ...request, queryId: query.id, step, ends } satisfies RemoteRequest);
      const body = forwardedBody(`${selects.join(" UNION ALL ")};`, "postgresql", { [requestProperty]: ranges });
      return view.silentOwner.request(endpoint, (own) => forward({ endpoint, signal: own, body }), signal);
    });
  }

  /** Returns undefined if the owner does not respond. The epochs are for a SELECT of all the `views`. */
  static async fetchPublishedSteps(
    view: TrackedView,
    views: readonly TrackedView[],
    forward: QueryForwarder | undefined,
    signal: AbortSignal,
  ): Promise<PublishedSteps | undefined> {
    const others = views.filter((each) => each !== view);
    const remote = RemoteView.of(view, view.steps.at(-1)?.step ?? 0, forward, signal, others);
    if (remote === undefined) return undefined;
    try {
      const lists: Row[] = [];
      for await (const line of remote.#send({ ...noRanges, asksForSteps: true }))
        if (isRowLine("The server", line)) lists.push(listOf(line));
      return lists[1] === undefined ? undefined : decodePublishedSteps(String(lists[1][0]));
    } catch {
      return undefined;
    }
  }

  /** Rejects if the owner cannot read its store. */
  async fetchReadyIndexes(): Promise<readonly number[]> {
    const known = knownIndexes.get(this.#view);
    if (known !== undefined && this.#view.indexes.every(({ id }) => known.includes(id))) return known;
    await this.#request(noRanges).next();
    return knownIndexes.get(this.#view) ?? [];
  }

  /** Returns undefined if the owner does not know the changed keys. */
  async fetchKeyChanges(changedAfter: number): Promise<KeyChanges | undefined> {
    const lists: unknown[][] = [];
    for await (const list of this.#request({ ...noRanges, changedAfter })) lists.push(list);
    const [indexes] = lists.pop() ?? [];
    return Array.isArray(indexes) ? { keys: lists.flat() as string[], indexes } : undefined;
  }

  readonly prefetch = async (request: RangeRequest): Promise<void> => {
    const all: StoreEntry[] = [];
    this.#prefetched.clear();
    try {
      for await (const entries of this.#request({ ...request, countsEachRange: true })) all.push(...entries);
    } catch (cause) {
      throw this.#failure(cause);
    }
    for (const range of request.ranges)
      this.#prefetched.set(
        JSON.stringify({ ...request, ranges: [range] }),
        all.filter(([key]) => key >= range[0] && key < range[1]),
      );
  };

  async *read(request: RangeRequest): AsyncGenerator<StoreEntry[], void, undefined> {
    const { isBackward } = request;
    try {
      for (let { ranges: left, count } = request; left.length > 0; count &&= 4 * count) {
        const ranges = isBackward ? left.slice(-rangesMax) : left.slice(0, rangesMax);
        let [received, lastKey] = [0, ""];
        const part = { ...request, ranges, count };
        const known = this.#prefetched.get(JSON.stringify(part));
        for await (const entries of known ? [known] : this.#request(part)) {
          [received, lastKey] = [received + entries.length, entries.at(-1)?.[0] ?? lastKey];
          yield entries;
        }
        if (count !== undefined && received >= count)
          left = mergeRanges(left.map((range) => rangeBeyond(range, lastKey, isBackward)));
        else left = isBackward ? left.slice(0, -rangesMax) : left.slice(rangesMax);
      }
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  #failure(cause: unknown): ViewTaskMoved {
    knownIndexes.delete(this.#view);
    const { target } = this.#view.running;
    const message = `The server with the ${kindInWords(target)} ${target.name} could not continue the query. Try again. ${messageOf(cause)}`;
    return new ViewTaskMoved("REBALANCE_IN_PROGRESS", message, { retriable: true, cause });
  }

  /** A short response is read to its end first, so that its connection can be used again. */
  async *#request(request: CountedRequest): AsyncGenerator<StoreEntry[], void, undefined> {
    let previous: StoreEntry[] | undefined;
    for await (const line of this.#send(request)) {
      if (!isRowLine("The server", line)) continue;
      const list = listOf(line);
      if (previous === undefined) knownIndexes.set(this.#view, list as number[]);
      else if (previous.length > 0) yield previous;
      previous = previous === undefined ? [] : (list as StoreEntry[]);
    }
    if (previous !== undefined && previous.length > 0) yield previous;
  }
}

function listOf(line: string): Row {
  return decodeRowBytes(Buffer.from(JSON.parse(line)[0], "base64"));
}

export function isRangeRequest(properties: ReadonlyMap<string, string>): boolean {
  return properties.has(requestProperty);
}

/** The other end of `RemoteView`. The caller has checked the permission to read the sources. */
export async function* serveRanges(
  sources: readonly DataSource[],
  { properties, queries, epochs, memory, kafka, signal }: EpochReadOptions,
): AsyncGenerator<{ readonly columns: Row }> {
  const request = decodeRequest(properties.get(requestProperty) ?? "");
  const { clock } = kafka.cluster.world;
  const running = queries.get(request.queryId) ?? [...epochs.queries].find(({ query }) => query.id === request.queryId);
  if (running?.view === undefined || !sources.some(({ topic }) => topic === running.target.topic))
    throw new Error("This server does not have that version of the view.");
  const encode = (list: Row) => ({ columns: [toBufferView(encodeRowBytes(list)).toString("base64")] });
  if (request.asksForSteps)
    return yield* [[], [await encodePublishedSteps(running.view, request.step, sources, epochs)]].map(encode);
  const { task } = running.view;
  const open = (): ResultSnapshot | undefined => task?.circuit.result?.snapshot(request.step, memory);
  let snapshot = open();
  if (snapshot === undefined && task?.commitEnded !== undefined) {
    await new Deadline(clock, commitWaitMs, signal).wait(task.commitEnded);
    // The other server would read the step from the topic, and later reads here would go back.
    if (Array.isArray(request.ends)) task.publishIfCommitted({ step: request.step, ends: request.ends });
    snapshot = open();
  }
  if (snapshot === undefined)
    throw restoreErrorOfQuery(running) ?? new Error("This server does not have that step of the view.");
  const slice = new TimeSlice(clock, foregroundSliceMs);
  try {
    yield encode(snapshot.readyIndexes);
    const changes = request.changedAfter && task?.circuit.result?.keyChanges(request.changedAfter, request.step);
    if (changes) {
      for (let at = 0; at < changes.keys.length; at += keysPerRow)
        yield encode(changes.keys.slice(at, at + keysPerRow));
      yield encode([changes.indexes]);
    }
    for (const ranges of request.countsEachRange ? request.ranges.map((range) => [range]) : [request.ranges]) {
      let left = request.count ?? Number.POSITIVE_INFINITY;
      running.view.reads.add(snapshot);
      for (const entries of snapshot.read({ ...request, ranges })) {
        yield encode(entries);
        left -= entries.length;
        if (left <= 0) break;
        if (slice.isOver) await slice.pause();
        signal.throwIfAborted();
      }
    }
  } finally {
    running.view.reads.delete(snapshot);
    snapshot.close();
  }
}

function decodeRequest(text: string): RemoteRequest {
  const request = JSON.parse(text) as RemoteRequest;
  const { ranges, step, index, count = 1, changedAfter = 0 } = request;
  const prefix = index === undefined ? rowsPrefix : indexPrefix(Number(index));
  const isRange = (range: unknown): boolean =>
    Array.isArray(range) &&
    range.length === 2 &&
    range.every((key) => typeof key === "string" && key.startsWith(prefix));
  if (
    Array.isArray(ranges) &&
    ranges.length <= rangesMax &&
    ranges.every(isRange) &&
    [step, count, changedAfter].every(Number.isInteger)
  )
    return { ...request, ranges: mergeRanges(ranges), isBackward: request.isBackward === true };
  throw new Error(`The property ${requestProperty} is invalid.`);
}
