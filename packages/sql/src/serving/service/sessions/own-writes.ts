/**
 * Lets the queries of a session see its own writes. Within a transaction, a read of a written table merges in the
 * uncommitted (pending) records. A view follows only commits, so reading a view of such a table is refused. After a
 * commit, a read waits until its views are *fresh*, which means that they include that commit.
 */

import { KafkaError } from "@samsa/client";
import { coversEnds, fetchHighWatermarks, type TopicEnds } from "@samsa/client/internals";
import { defaultSpelling } from "../../../common/parser/names.ts";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { waitsForCommits } from "../../../language/settings/settings.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import { isUncommitted } from "../../../language/sources/uncommitted-tables.ts";
import type { LookupKey } from "../../reads/pull/key-lookup.ts";
import { type EpochReadOptions, type OwnTables, waitDeadlineOf } from "../../reads/views/common-epoch.ts";
import { awaitFresh, awaitStable } from "../../reads/views/fresh-reads.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "../../writes/current-copy.ts";
import { readCurrentRows } from "../../writes/current-rows.ts";
import { openCurrentStore } from "../../writes/stored-rows.ts";
import type { TableReader } from "../../writes/table-cache.ts";
import type { Session } from "../engine.ts";
import type { SelectOptions } from "../selects/start-select.ts";
import type { SqlServiceState } from "../service-state.ts";
import { requireUsableSources } from "./planned-catalogue.ts";
import { stateOfSession } from "./session-state.ts";

export interface OwnWritesContext {
  readonly session: Session;
  readonly writer: { readonly tables: TableReader; readonly storedPartitions?: Map<string, number> };
  /** The service's whole catalogue, because a user may not see all that a view reads. */
  readonly state: Pick<SqlServiceState, "catalogue" | "commits">;
}

const freshSourcesMax = 1000;
const sampleRetryMs = 2;

/** Returns the first source that is computed from a table which the open transaction has written, and that table. */
export function findViewOfOpenWrites(
  sources: readonly DataSource[],
  { session, state }: Pick<OwnWritesContext, "session" | "state">,
): readonly [view: DataSource, table: DataSource] | undefined {
  const open = stateOfSession(session).transaction?.pending.sources;
  for (const source of open?.size ? sources : []) {
    const [table] = upstreamTopics([source.topic], state.catalogue).flatMap((topic) => open?.get(topic) ?? []);
    if (table !== undefined) return [source, table];
  }
  return undefined;
}

/** Throws if a source lacks the open transaction's writes. Returns a promise only if there is something to wait for. */
export function awaitOwnWrites(
  sources: readonly DataSource[],
  { session, state }: OwnWritesContext,
  options: SelectOptions,
): Promise<void> | undefined {
  const { written, freshSources } = stateOfSession(session);
  requireUsableSources(sources);
  const [view, table] = findViewOfOpenWrites(sources, { session, state }) ?? [];
  if (view !== undefined && table !== undefined)
    throw conditionError(
      "feature_not_supported",
      `Reading ${defaultSpelling(view.name)} is not supported in a transaction that has written to ${defaultSpelling(table.name)}, because it follows only commits. Read it after COMMIT.`,
    );
  if (written.size === 0) return undefined;
  // Views are read at a common epoch, so each combination counts.
  const id = sources.map(({ topic }) => topic).join();
  if (freshSources.has(id)) return undefined;
  if (freshSources.size === freshSourcesMax) freshSources.clear();
  // Other sources need not be fresh: their database may be down.
  const isAwaited = (topic: string): boolean =>
    [topic, ...upstreamTopics([topic], state.catalogue)].some((each) => written.has(each));
  // Such a table needs no wait here, because each read of it waits for the commits of all sessions.
  const hasAllCommits = ({ stored, topic }: DataSource): boolean =>
    stored !== undefined && state.commits.follows(topic) && waitsForCommits(session.properties);
  if (!sources.some((source) => isAwaited(source.topic) && !hasAllCommits(source))) return undefined;
  const deadline = waitDeadlineOf(options);
  return awaitFresh(sources, { ...options, deadline, isAwaited }).then(() => void freshSources.add(id));
}

/**
 * Returns the options with which a query reads current rows instead of a published step. They apply to the sources that
 * the transaction has written, to the `target` of a write, and to lookups by key in tables that own their topic.
 *
 * The stored tables that SQL writes are all read up to the same offsets in a write, in a SELECT of a stored table that
 * the transaction has written, and with `all tables`.
 */
export function ownRowsOptions(
  { session, writer, state }: OwnWritesContext,
  target?: DataSource | "all tables",
): Pick<EpochReadOptions, "readOwnRows" | "ownTables"> {
  const pending = stateOfSession(session).transaction?.pending;
  const isWritten = (source: DataSource): boolean =>
    source === target || pending?.sources.has(source.topic) === true || isUncommitted(source);
  const currentOf = (options: EpochReadOptions): CurrentRowsOptions => ({
    ...options,
    pending,
    tables: writer.tables,
    keptPartitions: writer.storedPartitions,
    deadline: waitDeadlineOf(options),
  });
  const ownTables: OwnTables = {
    among(sources) {
      const stored = sources.filter((source) => source.stored !== undefined);
      if (target === undefined && !stored.some(isWritten)) return [];
      return stored.filter((source) => isWritten(source) || source.ownsTopic || state.commits.wasWritten(source.topic));
    },
    async fetchEnds(reads, options) {
      const [first, second] = reads;
      if (second === undefined && (keysOf(first?.[1].keys)?.length ?? 2) < 2) return undefined;
      const topics = reads.flatMap(([source]) => (hasCurrentCopy(source) ? source.topic : []));
      return topics.length === 0 ? undefined : fetchStatementEnds([...new Set(topics)], currentOf(options));
    },
    open: async (source, lookups, options) =>
      hasCurrentCopy(source) && (options.ownEnds || !keysOf(lookups)) && !pending?.hasLoadedRows(source.topic)
        ? openCurrentStore(source, currentOf(options))
        : undefined,
  };
  return {
    ownTables: target !== undefined || pending?.sources.size ? ownTables : undefined,
    readOwnRows(source, lookups, options) {
      const keys = keysOf(lookups);
      if (!isWritten(source) && !(source.ownsTopic && keys) && !options.ownEnds?.has(source.topic)) return undefined;
      return readCurrentRows(source, keys, currentOf(options));
    },
  };
}

/**
 * Chooses the offsets up to which a statement reads its stored tables, so that it sees each commit wholly or not at
 * all. It samples offsets between whole commits until they are after everything that was committed before the call.
 */
async function fetchStatementEnds(
  topics: readonly string[],
  { kafka, epochs, deadline }: CurrentRowsOptions,
): Promise<TopicEnds> {
  const written = await fetchHighWatermarks(kafka.cluster, topics, deadline);
  for (;;) {
    const ends = await epochs.log.sampleWholeCommits(topics, deadline);
    const behind = topics.find((topic) => !ends.has(topic) || !coversEnds(ends.get(topic), written.get(topic)));
    if (behind === undefined) return ends;
    await awaitStable(written, kafka, deadline, "The statement");
    await deadline.sleep(sampleRetryMs);
    deadline.throwIfEnded("The statement", new KafkaError("TIMED_OUT", `A commit to ${behind} has not ended.`));
  }
}

function keysOf(lookups: readonly LookupKey[] | undefined): Row[] | undefined {
  return lookups?.some(({ isAmbiguous }) => isAmbiguous) ? undefined : lookups?.map(({ values }) => values);
}

/** The topics from which queries compute these topics, directly or not. */
export function upstreamTopics(topics: Iterable<string>, { sources, queries }: Catalogue): string[] {
  const own = new Set(topics);
  const all = new Set(own);
  for (const topic of all)
    for (const { into, reads } of queries.values())
      if (sources.get(into)?.topic === topic) for (const name of reads) all.add(sources.get(name)?.topic ?? topic);
  return [...all].slice(own.size);
}
