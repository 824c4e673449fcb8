/**
 * Keeps the rows of a live query that only filters and sorts one view. The subscriber loads its first rows with a
 * SELECT. After that, the view's `ViewFollower` passes it the changed rows of each step.
 *
 *     queued ─▶ loading ─▶ following ─▶ ended
 *        ▲─────────────────────┘ too few rows are left
 *
 * A load reads the follower's step or a later one. Changes that arrive during the load are applied afterwards. A change
 * has the whole row, so applying one that the load has already seen does no harm once the follower reaches that step.
 *
 * A result carries the follower's *frontier*: the advancing range of epochs at which the rows still hold.
 */

import assert from "node:assert";
import type { ViewProgress } from "@samsa/client/internals";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { entryBytes, estimateBytes } from "../../common/values/value-bytes.ts";
import type { EpochRange, ResultEpochs } from "../../live-client/frontier.ts";
import { LiveError, type ResultProgress } from "../../live-client/protocol.ts";
import { assertTransition, type Transitions } from "../../live-client/transitions.ts";
import { keyOfColumns, orderedKeyOfColumns } from "../../storage/stores/sort-keys.ts";
import type { IndexesOf } from "../reads/access/plan-feeds.ts";
import type { MemoryAccount } from "../reads/query-memory.ts";
import type { PlannedStandardSelect } from "../reads/select/plan-select.ts";
import { runStandardPull, type ScanReader } from "../reads/select/pull.ts";
import { withScanReader } from "../reads/select/scan-rows.ts";
import type { LivePlan } from "./live-plan.ts";
import { capacityFor, RowWindow, type WindowRow } from "./row-window.ts";
import type { StatementCost } from "./statement-costs.ts";
import type { ChangeTimes } from "./statistics/change-times.ts";
import { countingReader } from "./statistics/count-rows.ts";
import { type FollowOptions, runSubscription } from "./subscription.ts";
import { type FollowingSubscriber, ViewFollower } from "./view-follower.ts";
import { completeMsOf, requireCurrent, viewOf } from "./view-progress.ts";

export interface RowsListener<Item> {
  /** Returns the most rows that the result may have. Called for each load and step. */
  readonly rowsMax: () => number;
  /** The fields are the first values of the row. */
  readonly encode: (row: Row) => Item;
  /** `items` stays the same array while no row changes. */
  readonly publish: (items: readonly Item[], progress: ResultProgress & ResultEpochs) => void;
  /** Called when the last published rows stop following the frontier, so the next step can outdate them. */
  readonly leaveFrontier?: () => void;
  /** Collects the query's statistics. Undefined for EMIT CHANGES. */
  readonly statement?: StatementCost;
}

/** Rejects when `signal` aborts, when the view is replaced, and after any failure. */
export function followView<Item extends SqlValue>(
  plan: LivePlan,
  listener: RowsListener<Item>,
  options: FollowOptions,
): Promise<never> {
  const { epochs } = options;
  return runSubscription(
    [plan.source],
    options,
    () => new Subscriber(plan, listener, ViewFollower.of(viewOf(plan.source, epochs), epochs), options),
  );
}

type State<Item> =
  | { readonly name: "queued" | "ended" }
  | {
      readonly name: "loading";
      readonly changes: Map<string, WindowRow<Item> | undefined>;
      readonly memory: MemoryAccount;
    }
  | { readonly name: "following"; readonly loadedStep: number };

const transitions: Transitions<State<never>["name"]> = {
  queued: ["loading", "ended"],
  loading: ["following", "ended"],
  following: ["queued", "ended"],
  ended: ["ended"],
};

const bytesOf = (key: string, row: WindowRow<SqlValue> | undefined): number =>
  entryBytes + key.length + (row === undefined ? 0 : 2 * entryBytes + row.order.length + estimateBytes(row.item));

class Subscriber<Item extends SqlValue> implements FollowingSubscriber {
  readonly failure = Promise.withResolvers<never>();
  readonly #plan: LivePlan;
  readonly #listener: RowsListener<Item>;
  readonly #follower: ViewFollower;
  readonly #options: FollowOptions;
  readonly #memory: MemoryAccount;
  readonly #needed: number;
  readonly #window: RowWindow<Item>;
  #state: State<Item> = { name: "queued" };
  /** The rows of the result; undefined after a change of the window. */
  #items: readonly Item[] | undefined;
  /** The timing of the first change that is not published yet. */
  #change: ChangeTimes | undefined;

  constructor(plan: LivePlan, listener: RowsListener<Item>, follower: ViewFollower, options: FollowOptions) {
    this.#plan = plan;
    this.#listener = listener;
    this.#follower = follower;
    this.#options = options;
    this.#memory = options.queryMemory.openAccount();
    this.#needed = plan.offset + (plan.limit ?? Number.POSITIVE_INFINITY);
    this.#window = new RowWindow(this.#needed, (row, weight) => {
      this.#items = undefined;
      follower.router.holders[weight > 0 ? "add" : "delete"](row.key, this);
      this.#memory.add(weight * bytesOf(row.key, row));
    });
    follower.router.add(this, plan.equalities);
    if (listener.statement) listener.statement.queries++;
    follower.add(this);
  }

  async load(): Promise<void> {
    if (!this.#is("queued")) return;
    const follower = this.#follower;
    using memory = this.#options.queryMemory.openAccount();
    const loading: State<Item> = { name: "loading", changes: new Map(), memory };
    this.#become(loading);
    follower.router.loading.add(this);
    try {
      const { rows, step } = await this.#readFirstRows(memory);
      if (this.#state !== loading) return;
      this.#become({ name: "following", loadedStep: step.step });
      this.#window.load(rows);
      this.publish(step, completeMsOf(follower.view, step));
      for (const [key, row] of loading.changes) if (this.#is("following")) this.#window.set(key, row);
      follower.router.loading.delete(this);
      follower.requestPublish([this]);
    } catch (error) {
      this.fail(error);
    }
  }

  take(key: string, given: Row | null): void {
    const state = this.#state;
    try {
      const result = given === null ? undefined : this.#plan.resultOf(given);
      const row = result && this.#windowRowOf(key, result);
      if (state.name === "following") {
        this.#window.set(key, row);
        if (this.#items === undefined) this.#change ??= this.#follower.lastChange;
      } else if (state.name === "loading") {
        if (!state.changes.has(key)) state.memory.add(bytesOf(key, row));
        state.changes.set(key, row);
      }
    } catch (error) {
      this.fail(error);
    }
  }

  publish(progress: ViewProgress, completeMs: number): void {
    const { topicId: view, step } = progress;
    if (this.#state.name !== "following" || step < this.#state.loadedStep) return;
    const { offset } = this.#plan;
    const rowsMax = this.#listener.rowsMax();
    this.#items ??= this.#window.first()?.slice(offset);
    if (this.#items === undefined) {
      this.#become({ name: "queued" });
      this.#listener.leaveFrontier?.();
      this.#follower.requestLoad(this, "refill");
    } else if (offset + this.#items.length > rowsMax)
      this.fail(
        new LiveError(
          "invalid",
          `A live query can have ${rowsMax} rows, with those of OFFSET. Add a condition or a LIMIT.`,
        ),
      );
    else {
      const follower = this.#follower;
      const epochs: EpochRange = [progress.epoch, progress.epoch];
      // After a slow load, the changes of later steps are not applied yet.
      const frontier = step >= (follower.step?.step ?? 0) ? follower.frontier : undefined;
      if (this.#change !== undefined) this.#listener.statement?.measureDelay(this.#change);
      this.#change = undefined;
      this.#listener.publish(this.#items, { view, step, completeMs, epochs, frontier });
    }
  }

  fail(error: unknown): void {
    const { leaveFrontier, statement } = this.#listener;
    if (this.#state.name !== "ended") leaveFrontier?.();
    if (this.#state.name !== "ended" && statement) statement.queries--;
    this.#become({ name: "ended" });
    this.#window.load([]);
    this.#memory.close();
    this.#follower.router.delete(this, this.#plan.equalities);
    this.#follower.delete(this);
    this.failure.reject(error);
  }

  #is(name: State<Item>["name"]): boolean {
    return this.#state.name === name;
  }

  #become(state: State<Item>): void {
    assertTransition(transitions, this.#state.name, state.name);
    this.#state = state;
  }

  async #readFirstRows(memory: MemoryAccount): Promise<{ rows: WindowRow<Item>[]; step: ViewProgress }> {
    const start = this.#follower.step as ViewProgress;
    const count = capacityFor(Math.min(this.#needed, this.#listener.rowsMax()));
    const select = this.#plan.planFirstRows(Number.isFinite(count) ? count : undefined);
    const rows: WindowRow<Item>[] = [];
    let step: ViewProgress | undefined;
    const onPinned = (steps: readonly (ViewProgress | undefined)[]): void => {
      [step] = steps;
    };
    const { clock } = this.#options.kafka.cluster.world;
    const options = { ...this.#options, memory, onPinned, clock };
    const load = { startMs: clock.monotonicMs(), rowsRead: 0, indexes: undefined as ReturnType<IndexesOf> };
    const run = (plan: PlannedStandardSelect, read: ScanReader, context: Parameters<typeof runStandardPull>[2]) => {
      load.indexes = read.storeOf?.(this.#plan.source)?.indexes;
      const count = (length: number): void => {
        load.rowsRead += length;
      };
      return runStandardPull(plan, countingReader(read, count), context);
    };
    for await (const result of withScanReader(select, options, run)) {
      const row = this.#windowRowOf(keyOfColumns(result, this.#plan.key), result);
      memory.add(bytesOf(row.key, row));
      rows.push(row);
    }
    requireCurrent(this.#follower.view, options.epochs);
    assert(step?.topicId === start.topicId && step.step >= start.step, "The view has lost its newest steps.");
    this.#listener.statement?.measure({
      runMs: clock.monotonicMs() - load.startMs,
      rowsRead: new Map([[this.#plan.source.name, load.rowsRead]]),
      rowsReturned: Math.min(rows.length, this.#plan.limit ?? rows.length),
      plan: { select, indexesOf: () => load.indexes },
    });
    return { rows, step };
  }

  #windowRowOf(key: string, result: Row): WindowRow<Item> {
    return { key, order: orderedKeyOfColumns(result, this.#plan.order), item: this.#listener.encode(result) };
  }
}
