/**
 * Feeds say which rows of views a one-off SELECT reads, and in which sequence. The operators are the same as for a full
 * scan, and only get fewer rows.
 *
 *     TOP 20 ORDER BY o.at                  limit: stops the feed below once 20 rows have arrived
 *       JOIN ON c.id = o.customer           lookup: passes the keys of its outer input to the inner one
 *         READ orders o                     range: by an index on (at)
 *         READ customers c                  range: by the key
 *
 * Invariant: once a feed has run for some keys, its relation contains all its rows with these keys. The relation may
 * contain other rows too.
 */

import type { JoinSide } from "../../../language/postgresql/relations/join-facts.ts";
import type { Relation } from "../../../language/postgresql/relations/relation.ts";
import type { Column, Comparison } from "../../../language/postgresql/relations/scalar.ts";
import type { AccessPath, IndexedScan } from "./access-path.ts";

export type Feed = RangeFeed | LookupFeed | LimitFeed | SequenceFeed;

export interface RangeFeed extends IndexedScan, Pick<AccessPath, "order" | "orderedBy"> {
  readonly type: "range";
  /** A scan, or the filter above one. */
  readonly relation: Relation;
  readonly paths: readonly AccessPath[];
  /** The positions of the scan's key. */
  readonly rowKey: readonly number[];
}

/** The inputs of a join with their feeds. `own` is the relation of the outer input, and `other` that of the inner one. */
export interface FedJoin extends JoinSide {
  readonly outer: Feed;
  readonly inner: Feed;
}

export interface LookupFeed extends FedJoin {
  readonly type: "lookup";
  /** The outer input, `own`, whose rows supply the keys. */
  readonly relation: Relation;
  /** The left operands of these comparisons are the keys. */
  readonly equalities: readonly Comparison<Column>[];
  /** Set if the inner input searches for the values of these outer columns. The values end each key. */
  readonly searchedBy?: readonly Column[] | undefined;
  /** The inner input has the needed order, so it gets all keys at once. */
  readonly isInnerOrdered: boolean;
  /** Set if the outer input is unfiltered. If it has many rows, one scan of the inner input costs less than lookups. */
  readonly mayScan: boolean;
}

export interface LimitFeed {
  readonly type: "limit";
  /** The input of a top-N, or of an aggregate that needs only one row. */
  readonly relation: Relation;
  readonly count: number;
  readonly isPerKey: boolean;
  readonly input: Feed;
}

/** Only the last feed can yield its rows in the needed order. */
export interface SequenceFeed {
  readonly type: "sequence";
  readonly feeds: readonly Feed[];
  /** Set if the feeds read the inner and then the outer input of a join that passes no keys. */
  readonly join?: FedJoin;
}

export function allFeeds(feed: Feed): Feed[] {
  if (feed.type === "range") return [feed];
  const inputs = feed.type === "limit" ? [feed.input] : feed.type === "lookup" ? [feed.outer, feed.inner] : feed.feeds;
  return [feed, ...inputs.flatMap(allFeeds)];
}

export const rangeFeedsOf = (feed: Feed): RangeFeed[] => allFeeds(feed).filter((each) => each.type === "range");

/** Whether the feed stops after the first rows of each key. */
export const stopsForEachKey = (feed: Feed): boolean =>
  allFeeds(feed).some((each) => each.type === "limit" && each.isPerKey);

export const pathsOf = (feed: Feed): AccessPath[] => rangeFeedsOf(feed).flatMap(({ paths }) => paths);
