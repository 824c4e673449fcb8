/** Runs SELECTs over views whose rows and indexes are lists in memory, and counts the rows that they read. */

import { createSimulation } from "@samsa/env/simulated";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../engine/views/task/result-indexes.ts";
import { ResultSnapshot } from "../../engine/views/task/result-snapshot.ts";
import { QueryParameters } from "../../language/expressions/parameters.ts";
import { relationOfSource } from "../../language/planning/read-source.ts";
import { syntaxOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import type { StandardSelect } from "../../language/statements/views.ts";
import { QueryMemory } from "../../serving/reads/query-memory.ts";
import type { StoreReader } from "../../serving/reads/select/feed-runner.ts";
import { printReads } from "../../serving/reads/select/plan-reads.ts";
import { type PlannedStandardSelect, planStandardSelect } from "../../serving/reads/select/plan-select.ts";
import { runStandardPull } from "../../serving/reads/select/pull.ts";
import { lowerBound } from "../../storage/stores/lsm/layer.ts";
import type { LsmStore } from "../../storage/stores/lsm/lsm-store.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { ascending, compareKeys, orderedKeyOfColumns } from "../../storage/stores/sort-keys.ts";
import { openTestService, runStatements } from "../open-test-service.ts";

/** The values by the names of their columns, in lower case. */
export type NamedRow = Readonly<Record<string, SqlValue>>;

interface Selected {
  readonly rows: Row[];
  readonly rowsRead: number;
}

const { clock } = createSimulation({ seed: 1 }).world("sql");

export class MemoryStores {
  readonly #service = openTestService();
  readonly #rows = new Map<string, Row[]>();
  readonly #stores = new Map<string, StoreReader>();
  #rowsRead = 0;

  /** The statements are in the dialect `postgresql`. `rows` has those of each view. */
  constructor(statements: string, rows: Readonly<Record<string, readonly NamedRow[]>>) {
    runStatements(this.#service, `SET 'samsa.sql.dialect' = 'postgresql'; ${statements}`);
    for (const [name, own] of Object.entries(rows))
      this.#load(this.#service.catalogue.sources.get(name.toUpperCase()) as DataSource, own);
  }

  /** Without `usesStores`, the query gets all rows of its views, as it does from their topics. */
  select(text: string, usesStores = true): Promise<Selected> {
    return this.#run(this.#plan(text), usesStores);
  }

  /** Like a prepared statement, the function plans again only for values that its last plan does not serve. */
  prepare(text: string): (...values: Row) => Promise<Selected & { readonly plans: number }> {
    let parameters = new QueryParameters([]);
    this.#plan(text, parameters);
    const { types } = parameters;
    parameters = new QueryParameters(types);
    let [plan, plans] = [this.#plan(text, parameters), 0];
    return async (...values) => {
      if (!parameters.bind(values)) {
        parameters = new QueryParameters(types, values);
        [plan, plans] = [this.#plan(text, parameters), plans + 1];
      }
      return { ...(await this.#run(plan, true)), plans };
    };
  }

  async #run(plan: PlannedStandardSelect, usesStores: boolean): Promise<Selected> {
    const all = this.#rows;
    const read = Object.assign(
      async function* ([{ source }]: readonly [{ readonly source: DataSource }, ...unknown[]]) {
        yield all.get(source.name) ?? [];
      },
      { storeOf: ({ name }: DataSource) => (usesStores ? this.#stores.get(name) : undefined) },
    );
    const log = ({ reason }: { readonly reason: string }): never => {
      throw new Error(reason);
    };
    const context = { log, clock, memory: new QueryMemory().openAccount(), signal: new AbortController().signal };
    this.#rowsRead = 0;
    const rows: Row[] = [];
    for await (const row of runStandardPull(plan, read, context)) rows.push(row);
    return { rows, rowsRead: this.#rowsRead };
  }

  explain(text: string): string {
    return printReads(this.#plan(text));
  }

  #plan(text: string, parameters?: QueryParameters): PlannedStandardSelect {
    const { catalogue, properties, context } = this.#service;
    const [statement] = parseStatements(text, syntaxOf(this.#service));
    const plan = parameters ? { ...context, parameters } : context;
    return planStandardSelect(statement as StandardSelect, { text, properties, catalogue, plan });
  }

  #load(source: DataSource, given: readonly NamedRow[]): void {
    const names = relationOfSource(source, source.name).columns.map(({ name }) => name);
    const rows = given.map((row) => names.map((name) => row[name.toLowerCase()] ?? null));
    const { indexes = [], sortedBy = [] } = source.view ?? {};
    const entries = [undefined, ...indexes].flatMap((index) => {
      const columns = [...(index?.columns ?? []), ...sortedBy.map((name) => ({ name, ...ascending }))];
      const order = columns.map((each) => ({ ...each, index: names.indexOf(each.name) }));
      const prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
      return rows.map((row): StoreEntry => [prefix + orderedKeyOfColumns(row, order), row]);
    });
    entries.sort((one, other) => compareKeys(one[0], other[0]));
    const keys = entries.map(([key]) => key);
    const take: LsmStore["take"] = ([first, end], isBackward, countMax) => {
      const [from, to] = [lowerBound(keys, first, 0), lowerBound(keys, end, 0)];
      const count = Math.min(countMax, to - from);
      this.#rowsRead += count;
      const taken = isBackward ? entries.slice(to - count, to).reverse() : entries.slice(from, from + count);
      return { entries: taken as never[], lastKey: count < countMax ? undefined : taken.at(-1)?.[0] };
    };
    const snapshot = new ResultSnapshot(0, new QueryMemory().openAccount(), {
      layers: () => ({ undo: undefined, changes: new Map(), rows: { take } }),
      readyIndexes: () => indexes.map(({ id }) => id),
      closed: () => {},
    });
    this.#rows.set(source.name, rows);
    this.#stores.set(source.name, { indexes, read: (request) => snapshot.read(request), rowOf: ([, row]) => row });
  }
}
