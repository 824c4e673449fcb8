/** Runs SELECTs over views whose rows and indexes are in memory, and counts the rows that they read. */

import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { indexPrefix, rowsPrefix } from "../../engine/views/task/result-indexes.ts";
import { ResultSnapshot } from "../../engine/views/task/result-snapshot.ts";
import { searchEntriesOf } from "../../engine/views/task/search-entries.ts";
import { QueryParameters } from "../../language/expressions/parameters.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import { syntaxOf } from "../../language/settings/statement-version.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { type Parameter, parseSqlTemplate } from "../../language/statements/template.ts";
import type { StandardSelect } from "../../language/statements/views.ts";
import { adviseIndexes } from "../../serving/reads/access/index-advice.ts";
import type { StoreReader } from "../../serving/reads/access/store-reader.ts";
import { QueryMemory } from "../../serving/reads/query-memory.ts";
import type { LocalQueryContext } from "../../serving/reads/select/local-circuit.ts";
import { declaredIndexes } from "../../serving/reads/select/plan-reads.ts";
import { type PlannedStandardSelect, planStandardSelect } from "../../serving/reads/select/plan-select.ts";
import { printReads } from "../../serving/reads/select/print-reads.ts";
import { runStandardPull, type ScanReader } from "../../serving/reads/select/pull.ts";
import { wholeDecoder } from "../../serving/reads/views/row-decoders.ts";
import { LsmStore } from "../../storage/stores/lsm/lsm-store.ts";
import type { StoreEntry } from "../../storage/stores/operator-store.ts";
import { isIdentical } from "../../storage/stores/row-map.ts";
import { ascending, orderedKeyOfColumns } from "../../storage/stores/sort-keys.ts";
import { openTestService, runStatements } from "../open-test-service.ts";

/** The values by the names of their columns, in lower case. */
export type NamedRow = Readonly<Record<string, SqlValue>>;

interface Selected {
  readonly rows: Row[];
  readonly rowsRead: number;
}

export interface SelectOptions extends Partial<LocalQueryContext> {
  readonly wrap?: (read: ScanReader) => ScanReader;
}

const { clock } = createSimulation({ seed: 1 }).world("sql");

export class MemoryStores {
  readonly #service = openTestService();
  readonly #rows = new Map<string, Row[]>();
  readonly #stores = new Map<string, StoreReader>();
  readonly #entries = new Map<string, Map<string, Row>>();
  readonly #plans = new Map<string, PlannedStandardSelect>();
  #rowsRead = 0;

  /** The statements are in the dialect `postgresql`. `rows` has those of each view. */
  constructor(statements: string, rows: Readonly<Record<string, readonly NamedRow[]>>) {
    runStatements(this.#service, `SET 'samsa.sql.dialect' = 'postgresql'; ${statements}`);
    for (const [name, own] of Object.entries(rows)) this.replace(name, own);
  }

  /** Without `usesStores`, the query gets all rows of its views, as it does from their topics. */
  select(text: string, usesStores = true, options: SelectOptions = {}): Promise<Selected> {
    return this.#run(this.#knownPlan(text), usesStores, options);
  }

  selectTemplate(pieces: readonly string[], values: readonly Parameter[], usesStores = true): Promise<Selected> {
    const { catalogue, properties, context: plan } = this.#service;
    const { text, statements } = parseSqlTemplate(pieces, values, syntaxOf(this.#service));
    const select = planStandardSelect(statements[0] as StandardSelect, { text, properties, catalogue, plan });
    return this.#run(select, usesStores);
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

  async #run(plan: PlannedStandardSelect, usesStores: boolean, options: SelectOptions = {}): Promise<Selected> {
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
    for await (const row of runStandardPull(plan, options.wrap?.(read) ?? read, { ...context, ...options }))
      rows.push(row);
    return { rows, rowsRead: this.#rowsRead };
  }

  /** Replaces all rows of a view. Returns the keys of the entries that have changed. */
  replace(name: string, rows: readonly NamedRow[]): string[] {
    const source = this.#service.catalogue.sources.get(name.toUpperCase()) as DataSource;
    const before = this.#entries.get(source.name) ?? new Map<string, Row>();
    const after = this.#load(source, rows);
    this.#entries.set(source.name, after);
    return [...new Set([...before.keys(), ...after.keys()])].filter(
      (key) => !isIdentical(before.get(key) ?? null, after.get(key) ?? null),
    );
  }

  explain(text: string): string {
    return printReads(this.#knownPlan(text));
  }

  advise(text: string): string[] {
    return adviseIndexes(this.#knownPlan(text), declaredIndexes);
  }

  #knownPlan(text: string): PlannedStandardSelect {
    const plan = this.#plans.getOrInsertComputed(text, () => this.#plan(text));
    return plan;
  }

  #plan(text: string, parameters?: QueryParameters): PlannedStandardSelect {
    const { catalogue, properties, context } = this.#service;
    const [statement] = parseStatements(text, syntaxOf(this.#service));
    const plan = parameters ? { ...context, parameters } : context;
    return planStandardSelect(statement as StandardSelect, { text, properties, catalogue, plan });
  }

  #load(source: DataSource, given: readonly NamedRow[]): Map<string, Row> {
    const names = rowLayoutOf(source);
    const rows = given.map((row) => names.map((name) => row[name.toLowerCase()] ?? null));
    const { indexes = [], sortedBy = [] } = source.view ?? {};
    const inOrderOfColumns = (row: Row): Row => source.columns.map(({ name }) => row[names.indexOf(name)] ?? null);
    const entries = [undefined, ...indexes].flatMap((index) => {
      const search = index && searchEntriesOf(index, source, indexPrefix(index.id), inOrderOfColumns);
      const columns = [...(search ? [] : (index?.columns ?? [])), ...sortedBy.map((name) => ({ name, ...ascending }))];
      const order = columns.map((each) => ({ ...each, index: names.indexOf(each.name) }));
      if (search)
        return rows.flatMap((row) =>
          search(orderedKeyOfColumns(row, order), undefined, row).map(([key]): StoreEntry => [key, []]),
        );
      const prefix = index === undefined ? rowsPrefix : indexPrefix(index.id);
      return rows.map((row): StoreEntry => [prefix + orderedKeyOfColumns(row, order), row]);
    });
    const store = new LsmStore({ rows: new InMemoryStoreRows(() => 1), writeChange: () => {} });
    for (const [key, row] of entries) store.write(key, row);
    store.save();
    const take: LsmStore["take"] = (...request) => {
      const taken = store.take(...request);
      this.#rowsRead += taken.entries.length;
      return taken;
    };
    const snapshot = new ResultSnapshot(0, new QueryMemory().openAccount(), {
      layers: () => ({ undo: undefined, changes: new Map(), rows: { take } }),
      readyIndexes: () => indexes.map(({ id }) => id),
      closed: () => {},
    });
    this.#rows.set(source.name, rows);
    this.#stores.set(source.name, {
      indexes,
      read: (request) => snapshot.read(request),
      rowOf: ([, row]) => row,
      // Like a table's decoder, it leaves out the other columns.
      rowReaderOf(columns) {
        const decoder = wholeDecoder(([, row]) => row.map((value, at) => (columns.includes(at) ? value : null)));
        return (request) => snapshot.readRows(request, decoder);
      },
    });
    return new Map(entries);
  }
}
