/** All feeds, by the names that the page uses. */
import type { UntypedLiveFeed } from "../operation.ts";
import { copyRecords } from "./copy-records.ts";
import { findByKey } from "./find-by-key.ts";
import { groupProgress } from "./group-progress.ts";
import { runSql } from "./run-sql.ts";
import { search } from "./search.ts";
import { storeRows } from "./store-rows.ts";
import { tail } from "./tail.ts";
import { topicLog } from "./topic-log.ts";
import { viewRows } from "./view-rows.ts";

export const liveFeeds = {
  copyRecords,
  findByKey,
  groupProgress,
  runSql,
  search,
  storeRows,
  tail,
  topicLog,
  viewRows,
} satisfies Record<string, UntypedLiveFeed>;

export type LiveFeeds = typeof liveFeeds;
