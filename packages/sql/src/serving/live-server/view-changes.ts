/**
 * Serves SELECT … EMIT CHANGES of one view by running it as a live query, and sending the difference between each
 * result and the last result sent. An added row has the weight 1, and a removed row -1. A slow reader skips steps.
 */
import assert from "node:assert";
import { sleep } from "@samsa/env";
import { isSameType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import { pickColumns } from "../../engine/dataflow/operators/operator.ts";
import { type Change, consolidate } from "../../storage/stores/change-set.ts";
import type { LivePlan } from "./live-plan.ts";
import { followView } from "./subscriber.ts";
import { type FollowOptions, liveRowsMax } from "./subscription.ts";

/** The query is `refused` if it fails before its first rows. */
type State =
  | { readonly name: "loading" | "refused" }
  | { readonly name: "following"; readonly rows: readonly Row[] }
  | { readonly name: "failed"; readonly error: unknown };

/** The number of attempts without a result after which the query fails. */
const triesMax = 5;
const retryMs = 200;

/** Returns false at once if the first rows are too many or cannot be loaded, so that the topic is read instead. */
export async function* followChanges(
  plan: () => LivePlan,
  options: FollowOptions,
): AsyncGenerator<readonly Change[], boolean, undefined> {
  const ending = new AbortController();
  const signal = AbortSignal.any([options.signal, ending.signal]);
  let state = { name: "loading" } as State;
  let arrival = Promise.withResolvers<void>();
  const become = (next: State): void => {
    state = next;
    arrival.resolve();
  };
  followVersions(plan, (rows) => become({ name: "following", rows }), { ...options, signal }).catch((error: unknown) =>
    become(state.name === "loading" ? { name: "refused" } : { name: "failed", error }),
  );
  try {
    for (let sent: readonly Row[] = []; ;) {
      await arrival.promise;
      arrival = Promise.withResolvers();
      if (signal.aborted || state.name === "refused") return signal.aborted;
      if (state.name === "failed") throw state.error;
      assert(state.name === "following", "only rows or a failure end the wait");
      const before = sent;
      sent = state.rows;
      if (sent !== before) yield differenceOf(before, sent);
    }
  } finally {
    ending.abort();
  }
}

async function followVersions(
  plan: () => LivePlan,
  publish: (rows: readonly Row[]) => void,
  options: FollowOptions,
): Promise<never> {
  const first = plan();
  const { signal, kafka } = options;
  let hasRows = false;
  let tries = 0;
  for (let current = first; ; current = plan()) {
    const positions = current === first ? [...first.fields.keys()] : positionsOfFields(first, current);
    await followView(
      current,
      {
        rowsMax: () => (hasRows ? Number.POSITIVE_INFINITY : liveRowsMax),
        encode: (row) => pickColumns(row, positions),
        publish(rows) {
          [hasRows, tries] = [true, 0];
          publish(rows);
        },
      },
      options,
    ).catch((error: unknown) => {
      if (!hasRows || signal.aborted || ++tries === triesMax) throw error;
    });
    await sleep(kafka.cluster.world.clock, tries * retryMs, { signal });
  }
}

/** The reader knows only the columns that `*` had at the start. */
function positionsOfFields(first: LivePlan, { fields, source }: LivePlan): number[] {
  return first.fields.map(({ written, type }, index) => {
    const position = fields[index]?.written === written ? index : fields.findIndex((each) => each.written === written);
    if (fields[position] !== undefined && isSameType(fields[position].type, type)) return position;
    throw new Error(`The column ${written} of ${source.name} was removed or has another type. Start the query again.`);
  });
}

/** An unchanged row is usually the same object, so most rows need not be compared by their values. */
function differenceOf(before: readonly Row[], after: readonly Row[]): Change[] {
  const changes: Change[] = [];
  const left = new Set(before);
  for (const row of after) if (!left.delete(row)) changes.push({ row, weight: 1 });
  for (const row of left) changes.push({ row, weight: -1 });
  return consolidate(changes);
}
