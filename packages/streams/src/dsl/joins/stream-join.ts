/** The five steps of a join between two streams, and its two or three stores. */
import { KafkaError } from "@samsa/client";
import { requireSynchronous } from "../../checks/synchronous.ts";
import { checkWholeNumbers } from "../../checks/whole-numbers.ts";
import type { StepNameGenerator } from "../../graph/names.ts";
import type { TopologyBuilder } from "../../graph/topology-builder.ts";
import { streamSelfJoinOperator } from "../../operators/joins/stream-self-join.ts";
import {
  type JoinWindows,
  joinWindowWriteOperator,
  type StreamJoinSide,
  streamStreamJoinOperator,
} from "../../operators/joins/stream-stream-join.ts";
import { passThroughOperator } from "../../operators/stateless.ts";
import type { RecordTypes } from "../../records/stream-record.ts";
import { defineJoinWindowStore } from "../../stores/joins/join-window-store.ts";
import { defineUnmatchedRecordStore } from "../../stores/joins/unmatched-store.ts";
import type { Materialized } from "../options.ts";
import type { JoinKind } from "./table-join.ts";

/**
 * `JoinWindows.of(time)` of Kafka Streams retains records for a day, or for the window if that is longer. There,
 * `before` and `after` change the retention; here it is the same for all windows.
 */
const keptWithoutGraceMs = 24 * 60 * 60 * 1000;

/** `store` is the prefix of the names of its stores. The types are those of the results. */
export interface StreamJoinOptions<Key, Result> extends Materialized<Key, Result> {
  /**
   * The maximum time between the two records; or how much earlier and how much later than this stream's record the
   * other one may be.
   */
  readonly withinMs: number | { readonly beforeMs: number; readonly afterMs: number };
  /**
   * How long to wait for records that are out of order. An unmatched record has its result when its window and this
   * time are over. By default that is the end of its window, and records are accepted for a day; only the match of a
   * record whose window has closed is late then.
   */
  readonly graceMs?: number;
}

export interface JoinedStream<Key, Value> extends RecordTypes<Key, Value> {
  readonly name: string;
}

/** Adds the steps of the join. Returns the name of the last one. */
export function addStreamJoin<Key, Left, Right, Result>(
  topology: TopologyBuilder,
  kind: JoinKind,
  [left, right]: readonly [JoinedStream<Key, Left>, JoinedStream<Key, Right>],
  join: (left: Left | null, right: Right | null, key: Key) => Result,
  options: StreamJoinOptions<Key, Result>,
): string {
  const joiner = (one: Left | null, other: Right | null, key: Key): Result => requireSynchronous(join(one, other, key));
  const windows = windowsOf(options);
  const names = joinNames(topology.names, kind, options);
  const { leftKeeper, rightKeeper, leftJoin, rightJoin, merge, leftStore, rightStore } = names;
  const retentionMs = windows.beforeMs + windows.afterMs + windows.graceMs;
  // A strict grace period starts at the record, so a wide window must not shorten it.
  const accepted = windows.hasGrace ? windows : { ...windows, graceMs: keptWithoutGraceMs };
  const isSingleStore = topology.hasSingleStoreSelfJoins && topology.isSameStep(left.name, right.name);
  const openFor = (ms: number): number => (topology.hasStrictGrace ? 0 : Math.max(0, ms));
  const widerMs = Math.max(windows.beforeMs, windows.afterMs);
  const [leftOpenMs, rightOpenMs] = [windows.afterMs, windows.beforeMs].map((ms) =>
    openFor(isSingleStore ? widerMs : ms),
  ) as [number, number];
  const waitsForMatch = kind !== "inner" && (windows.hasGrace || !topology.emitsUnmatchedAtOnce);
  const rule = { group: merge, emitsUpdates: isSingleStore || !waitsForMatch };
  const keepLeft = joinWindowWriteOperator(leftStore, rule, accepted, { own: leftOpenMs, other: rightOpenMs });
  const keepRight = joinWindowWriteOperator(rightStore, rule, accepted, { own: rightOpenMs, other: leftOpenMs });
  topology.meet(merge, left.name, right.name);
  topology.addStore(leftStore, defineJoinWindowStore({ ...left, retentionMs }), options);
  topology.addProcessor(leftKeeper, [left.name], keepLeft, leftStore);
  if (isSingleStore) {
    // Both sides of a self-join have the same type.
    const own = joiner as unknown as (one: Left, other: Left, key: Key) => Result;
    const join = streamSelfJoinOperator({ windows, joiner: own, store: leftStore, waitMs: openFor(widerMs) });
    topology.addProcessor(merge, [leftKeeper], join, leftStore);
    // It drops records without key, but they reach it.
    if (kind !== "inner") topology.leftJoins.add(merge);
    return merge;
  }
  topology.addStore(rightStore, defineJoinWindowStore({ ...right, retentionMs }), options);
  topology.addProcessor(rightKeeper, [right.name], keepRight, rightStore);
  const unmatched = waitsForMatch ? [names.unmatched] : [];
  for (const store of unmatched)
    topology.addStore(store, defineUnmatchedRecordStore(left.key, { left: left.value, right: right.value }), options);
  const waitMs = { inner: openFor(widerMs), left: windows.afterMs, outer: widerMs }[kind];
  const both = { windows, waitMs, unmatched: unmatched[0] };
  const leftSide: StreamJoinSide<Key, Left, Right, Result> = {
    ...both,
    side: "left",
    joiner,
    others: rightStore,
    isOuter: kind !== "inner",
    isOtherOuter: kind === "outer",
  };
  const rightSide: StreamJoinSide<Key, Right, Left, Result> = {
    ...both,
    side: "right",
    joiner: (own, other, key) => joiner(other, own, key),
    others: leftStore,
    isOuter: kind === "outer",
    isOtherOuter: kind !== "inner",
  };
  topology.addProcessor(leftJoin, [leftKeeper], streamStreamJoinOperator(leftSide), rightStore, ...unmatched);
  topology.addProcessor(rightJoin, [rightKeeper], streamStreamJoinOperator(rightSide), leftStore, ...unmatched);
  topology.addProcessor(merge, [leftJoin, rightJoin], passThroughOperator());
  if (kind !== "inner") for (const join of [leftJoin, rightJoin]) topology.leftJoins.add(join);
  return merge;
}

interface JoinNames {
  readonly leftKeeper: string;
  readonly rightKeeper: string;
  readonly leftJoin: string;
  readonly rightJoin: string;
  readonly merge: string;
  readonly leftStore: string;
  readonly rightStore: string;
  readonly unmatched: string;
}

/** The names of the join's steps and stores, as Kafka Streams generates them. */
function joinNames(
  names: StepNameGenerator,
  kind: JoinKind,
  { name, store }: Pick<Materialized<unknown, unknown>, "name" | "store">,
): JoinNames {
  const [isLeftOuter, isRightOuter] = [kind !== "inner", kind === "outer"];
  const named = (ending: string): string | undefined => (name === undefined ? undefined : name + ending);
  const leftEnding = isRightOuter ? "-outer-this-join" : "-this-join";
  const rightEnding = isLeftOuter ? "-outer-other-join" : "-other-join";
  const leftKeeper = names.step("KSTREAM-WINDOWED-", named("-this-windowed"));
  const rightKeeper = names.step("KSTREAM-WINDOWED-", named("-other-windowed"));
  // The names of the stores have the numbers even if the steps are named.
  const leftNumbered = names.step(isRightOuter ? "KSTREAM-OUTERTHIS-" : "KSTREAM-JOINTHIS-");
  const rightNumbered = names.step(isLeftOuter ? "KSTREAM-OUTEROTHER-" : "KSTREAM-JOINOTHER-");
  const number = leftNumbered.slice(leftNumbered.lastIndexOf("-") + 1);
  const sharedEnding = isRightOuter ? "-outer-shared-join" : "-left-shared-join";
  return {
    leftKeeper,
    rightKeeper,
    leftJoin: named(leftEnding) ?? leftNumbered,
    rightJoin: named(rightEnding) ?? rightNumbered,
    merge: names.step("KSTREAM-MERGE-", named("-merge")),
    leftStore: `${store === undefined ? leftNumbered : store + leftEnding}-store`,
    rightStore: `${store === undefined ? rightNumbered : store + rightEnding}-store`,
    unmatched: `${store === undefined ? `KSTREAM-OUTERSHARED-${number}` : store + sharedEnding}-store`,
  };
}

function windowsOf<Key, Result>({ withinMs, graceMs }: StreamJoinOptions<Key, Result>): JoinWindows {
  if (graceMs !== undefined) checkWholeNumbers({ graceMs }, 0);
  if (typeof withinMs !== "object") checkWholeNumbers({ withinMs }, 0);
  const { beforeMs, afterMs } = typeof withinMs === "object" ? withinMs : { beforeMs: withinMs, afterMs: withinMs };
  checkWholeNumbers({ beforeMs, afterMs }, Number.MIN_SAFE_INTEGER);
  if (beforeMs + afterMs < 0)
    throw new KafkaError("BAD_OPTION", `beforeMs is ${beforeMs} and afterMs ${afterMs}: no records can match`);
  if (graceMs === undefined)
    return { beforeMs, afterMs, graceMs: Math.max(0, keptWithoutGraceMs - beforeMs - afterMs), hasGrace: false };
  // The retention is the sum of all three, as in Kafka Streams.
  if (beforeMs + afterMs + graceMs === 0)
    throw new KafkaError("BAD_OPTION", "a join window of 0 ms requires graceMs of at least 1, or no records can match");
  return { beforeMs, afterMs, graceMs, hasGrace: true };
}
