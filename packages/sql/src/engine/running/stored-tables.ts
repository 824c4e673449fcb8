/**
 * Runs the copies of the catalogue's stored tables, and decides which copy of each table is read. All servers decide
 * that from the steps in the progress topic, so the switch needs no statement:
 *
 *     new table         reads wait              until its copy has a step
 *     converted table   its topic is read       until its copy has caught up with the topic
 *     added columns     the same copy is read   and reads of these columns wait until a step has them
 *     changed table     a former copy is read   until the new copy has caught up; the former copy is then removed
 *
 * Copies run in *table sets*, each of which is one task. A *converted* table was in use before it had a copy in its
 * set. A copy also runs as long as a view in its task reads it, even if its table has a newer copy or is gone.
 */

import { coversEnds, Deadline } from "@samsa/client/internals";
import { sleep } from "@samsa/env";
import { defaultSpelling } from "../../common/parser/names.ts";
import { indexesIn } from "../../language/sources/record-fields.ts";
import {
  addedColumnsOf,
  asInCopy,
  type DataSource,
  isStoredTable,
  type StoredTable,
} from "../../language/sources/source.ts";
import type { Catalogue } from "../catalogue/catalogue.ts";
import { sharedTablesOf } from "../catalogue/view-sharing.ts";
import type { ViewVersionLog } from "../epochs/handover-host.ts";
import { isLoaded } from "../epochs/log-tails.ts";
import { viewKeyOf } from "../epochs/service-epochs.ts";
import type { LoggedStep } from "../epochs/table-set-progress.ts";
import type { TrackedView } from "../epochs/tracked-view.ts";
import { lacksAddedColumn } from "../views/task/barriers.ts";
import { queryOfCopy } from "./copy-query.ts";
import { ImportPause } from "./import-pause.ts";
import { type QueryEnvironment, RunningQuery } from "./running-query.ts";
import { TableSet } from "./table-set.ts";

export interface StoredTablesOptions {
  readonly environment: QueryEnvironment;
  readonly versions: ViewVersionLog;
  readonly lastStatement: () => number;
  /** Called for a copy or a table set that is no longer needed. `closed` resolves when it has stopped here. */
  readonly ended: (id: string, closed: Promise<void>) => void;
}

/** How long a former copy is kept for the SELECTs that have begun to read it, also on other servers. */
const drainMs = { poll: 1000, max: 30_000 };

export class StoredTables {
  readonly #options: StoredTablesOptions;
  readonly #sets = new Map<string, TableSet>();
  /** By their ids. */
  readonly #copies = new Map<string, RunningQuery>();
  readonly #draining = new Set<RunningQuery>();
  /** The converted tables that are still read from their topics. */
  readonly #converting = new Set<string>();
  /** The ids of the copies that have taken over the reads of their tables. */
  readonly #wasRead = new Set<string>();
  readonly #endings = new Set<Promise<void>>();
  readonly #importPause: ImportPause;
  /** False until the first catalogue, whose tables are not new. */
  #hasCatalogue = false;
  #tables: ReadonlyMap<string, StoredTable> = new Map();
  /** The copies that views read, by their ids. */
  #shared: ReadonlyMap<string, StoredTable> = new Map();
  #queries: Catalogue["queries"] = new Map();

  constructor(options: StoredTablesOptions) {
    this.#options = options;
    this.#importPause = new ImportPause(options.environment.world.clock);
  }

  /** The copies by their ids. A table has two copies while it is built again. */
  get copies(): ReadonlyMap<string, RunningQuery> {
    return this.#copies;
  }

  /** Returns the copy that is read, or else the copy that is being built. */
  copyOf(source: DataSource): RunningQuery | undefined {
    const { stored } = source;
    return stored && this.#copies.get(this.#options.environment.epochs.viewOf(source)?.running.query.id ?? stored.id);
  }

  /** Resolves when reads use the table's newest copy with all columns. After the deadline or a failure, returns why not. */
  async awaitCopy(name: string, deadline: Deadline): Promise<string | undefined> {
    const { epochs } = this.#options.environment;
    const isRead = (): boolean => {
      const table = this.#tables.get(name);
      const view = table && epochs.viewOf(table);
      const step = view?.running.query.id === table?.stored.id ? view?.steps.at(-1) : undefined;
      return table === undefined || (step !== undefined && !lacksAddedColumn(step, table));
    };
    const failure = (): string | undefined =>
      this.#copies.get(this.#tables.get(name)?.stored.id ?? "")?.failure?.reason;
    await epochs.until(() => isRead() || failure(), deadline);
    if (isRead()) return undefined;
    return `The copy of ${defaultSpelling(name)} is still being built. ${failure() ?? "DESCRIBE shows its progress."}`;
  }

  /** `views` are those of the catalogue's queries. */
  follow({ sources, queries }: Catalogue, views: readonly RunningQuery[]): void {
    const tables = [...sources.values()].filter(isStoredTable);
    const [before, formerShared] = [this.#tables, this.#shared];
    const ofViews = [...queries.values()].flatMap(sharedTablesOf);
    const shared = new Map(ofViews.map((table) => [table.stored.id, table]));
    const released = [...formerShared].flatMap(([id, { name }]) => (shared.has(id) ? [] : name));
    [this.#shared, this.#queries] = [shared, queries];
    this.#tables = new Map(tables.map((table) => [table.name, table]));
    for (const [id, running] of this.#copies)
      if (!shared.has(id) && !hasCopy(this.#tables.get(running.target.name), id)) this.#end(running);
    for (const table of before.values())
      if (!this.#tables.has(table.name)) this.#options.environment.epochs.views.delete(viewKeyOf(table));
    for (const name of this.#converting) if (!this.#tables.has(name)) this.#converting.delete(name);
    for (const table of tables) {
      const old = before.get(table.name);
      if (table === old && !released.includes(table.name)) continue;
      if (old === undefined && this.#hasCatalogue && table.declaration?.connector !== undefined)
        this.#run(table, this.tableSetOf(table), this.#importPause.hold(table.name));
      else this.#importPause.noteChange(table.name);
      this.#followTable(table);
    }
    this.#hasCatalogue = true;
    for (const table of ofViews) this.#run(table, this.tableSetOf(table));
    const readers = Map.groupBy(
      views.flatMap(({ query, view }) => (view ? sharedTablesOf(query).map(({ stored }) => ({ view, stored })) : [])),
      ({ stored }) => stored.id,
    );
    for (const id of new Set([...formerShared.keys(), ...shared.keys()]))
      this.#copies.get(id)?.view?.setReaders([...new Set(readers.get(id)?.map(({ view }) => view))]);
    for (const [id, set] of this.#sets)
      if ([...tables, ...shared.values()].some(({ stored }) => stored.set.id === id)) set.follow();
      else {
        this.#sets.delete(id);
        this.#track(id, set.close());
      }
  }

  async close(): Promise<void> {
    const all = [...this.#copies.values(), ...this.#sets.values()];
    const closings = all.map((each) => each.close());
    this.#importPause.end();
    await Promise.all([...this.#endings, ...closings]);
  }

  #followTable(table: StoredTable): void {
    const { epochs } = this.#options.environment;
    const set = this.tableSetOf(table);
    const newest = this.#run(table, set);
    const published = isLoaded(set.progress.tail) ? this.#publishedVersionOf(table, set) : table;
    const read = published === undefined ? newest : this.#run(published, set);
    const view = read.view as TrackedView;
    for (const running of this.#copies.values())
      if (running.target.name !== table.name) continue;
      else if (running === newest || running === read)
        running.view?.setIndexes(indexesIn(running.target, table.stored.indexes, table));
      else if (this.#shared.has(running.query.id)) running.view?.setIndexes([]);
      else if (!this.#draining.has(running)) void this.#drain(running);
    if (published === undefined && table.stored.isConverted) this.#converting.add(table.name);
    else if (this.#converting.has(table.name) && hasCaughtUp(view)) {
      this.#converting.delete(table.name);
      void view.skipStepsBeforeNow();
    }
    if (this.#converting.has(table.name)) epochs.views.delete(viewKeyOf(table));
    else epochs.views.set(viewKeyOf(table), view);
    epochs.notify();
  }

  /**
   * Returns the table's version whose copy is read, or undefined if no copy has a step. It never goes back to an older
   * version.
   */
  #publishedVersionOf(table: StoredTable, { progress }: TableSet): StoredTable | undefined {
    let found: { readonly version: StoredTable; readonly last: LoggedStep } | undefined;
    for (const version of [table, ...table.stored.formers].reverse()) {
      const { id } = version.stored;
      const last = progress.lastStepOf(id);
      // Only a copy that is read takes steps without a record. Its last record can then be behind a former copy's.
      const wasRead = this.#wasRead.has(id) || last?.progress.hasUnlistedSteps;
      if (last !== undefined && (found === undefined || wasRead || !isBehind(last, found.last)))
        found = { version, last };
    }
    if (found !== undefined) this.#wasRead.add(found.version.stored.id);
    return found?.version;
  }

  tableSetOf({ stored: { set } }: StoredTable): TableSet {
    const { environment, lastStatement, versions } = this.#options;
    const tables = (): StoredTable[] => [...this.#tables.values()].filter(({ stored }) => stored.set.id === set.id);
    const copies = (): RunningQuery[] =>
      [...this.#copies.values()].filter(({ target }) => target.stored?.set.id === set.id);
    const found: TableSet =
      this.#sets.get(set.id) ??
      new TableSet(set.id, environment, {
        topics: () => copies().map(({ target }) => target.topic),
        versions,
        copyOf: (id) => this.#copies.get(id),
        copyIds: () => copies().map(({ query }) => query.id),
        isObsolete: (id, number) => number <= lastStatement() && !this.#copies.has(id) && !this.#queries.has(id),
        loaded: () => {
          for (const running of copies()) loadLastStep(running, found);
          for (const table of tables()) this.#followTable(table);
          found.follow();
        },
        stepped: (id, step) => this.#takeStep(id, step),
      });
    this.#sets.set(set.id, found);
    return found;
  }

  #takeStep(id: string, { progress, offset }: LoggedStep): void {
    const running = this.#copies.get(id);
    const table = running
      ? this.#tables.get(running.target.name)
      : [...this.#tables.values()].find((each) => hasCopy(each, id));
    running?.view?.add(progress, offset);
    if (table && (!this.#wasRead.has(table.stored.id) || this.#converting.has(table.name))) this.#followTable(table);
  }

  #run(version: StoredTable, set: TableSet, before = Promise.resolve()): RunningQuery {
    const running = this.#copies.get(version.stored.id) ?? this.#start(version, set, before);
    // A view can have been planned with fewer columns than the copy has got since.
    if (addedColumnsOf(version).length > addedColumnsOf(running.target).length) running.target = asInCopy(version);
    return running;
  }

  #start(version: StoredTable, set: TableSet, before: Promise<void>): RunningQuery {
    const { environment, versions } = this.#options;
    // Its steps and its store name the columns, so all servers must use the same names, also after a restart.
    const table = version.stored.original ?? version;
    const running = new RunningQuery(queryOfCopy(table), table, environment, before, versions, set);
    this.#copies.set(version.stored.id, running);
    if (isLoaded(set.progress.tail)) loadLastStep(running, set);
    return running;
  }

  async #drain(running: RunningQuery): Promise<void> {
    const { world, epochs } = this.#options.environment;
    const { closing: signal, view, target } = running;
    const deadline = new Deadline(world.clock, drainMs.max, signal);
    this.#draining.add(running);
    do await sleep(world.clock, drainMs.poll, { signal });
    while (!deadline.hasEnded && view?.reads.size);
    this.#draining.delete(running);
    // A step that was on its way can have made this copy the one that is read.
    if (!signal.aborted && epochs.viewOf(target) !== view && !this.#shared.has(running.query.id)) this.#end(running);
  }

  #end(running: RunningQuery): void {
    const { id } = running.query;
    this.#copies.delete(id);
    this.#wasRead.delete(id);
    this.#track(id, running.close());
  }

  #track(id: string, closing: Promise<void>): void {
    const closed = closing.finally(() => this.#endings.delete(closed));
    this.#endings.add(closed);
    this.#options.ended(id, closed);
  }
}

function loadLastStep({ view, query }: RunningQuery, { progress }: TableSet): void {
  const last = progress.lastStepOf(query.id);
  if (view !== undefined) view.steps = [];
  if (last?.isValid) view?.add(last.progress, last.offset);
}

function isBehind({ progress: own }: LoggedStep, { progress: other }: LoggedStep): boolean {
  return own.topicId === other.topicId && !coversEnds(own.ends, other.ends);
}

/** The first step ends where the topic ended when the load began. The second step has what was written meanwhile. */
function hasCaughtUp(view: TrackedView): boolean {
  const last = view.steps.at(-1);
  return last !== undefined && (last.step > 1 || view.isNewest(last));
}

function hasCopy(table: StoredTable | undefined, id: string): boolean {
  return table !== undefined && [table, ...table.stored.formers].some(({ stored }) => stored.id === id);
}
