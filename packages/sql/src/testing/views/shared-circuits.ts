/** Stored tables and the views over them in memory, without a task or brokers. */

import assert from "node:assert";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows, type WholeTaskContext } from "@samsa/streams/internals";
import type { Row } from "../../common/values/sql-value.ts";
import { tableLookupsOf } from "../../engine/dataflow/lookup-plan.ts";
import { allNodes } from "../../engine/dataflow/nodes.ts";
import { TableHistory } from "../../engine/views/table/table-history.ts";
import type { TableEntry } from "../../engine/views/table/table-rows.ts";
import type { Barrier } from "../../engine/views/task/barriers.ts";
import { rowsPrefix } from "../../engine/views/task/result-indexes.ts";
import { ResultStore } from "../../engine/views/task/result-store.ts";
import { StoredPositions } from "../../engine/views/task/stored-positions.ts";
import { WholeCircuit } from "../../engine/views/task/whole-circuit.ts";
import { buildWholeTopology } from "../../engine/views/task/whole-topology.ts";
import { postgresqlVersion } from "../../language/settings/statement-version.ts";
import type { DataSource, StoredTable, ViewIndex } from "../../language/sources/source.ts";
import type { PageStorage } from "../../storage/stores/operator-store.ts";
import { sortKey } from "../../storage/stores/sort-keys.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";

/** Its time stands still, so only their work ends the slices. */
const world = createSimulation({ seed: 1 }).world("sql");

export class SharedCircuits {
  /** By their names in upper case. */
  readonly tables: Map<string, TableHistory> = new Map();
  readonly views: Map<string, WholeCircuit> = new Map();
  readonly #sources = new Map<string, StoredTable>();
  #step = 0;

  /** The first column of each table is its key. A view needs `TASKS = 1`. */
  constructor(statements: string, service: TestService = openTestService()) {
    service.version = postgresqlVersion;
    runStatements(service, statements);
    const { queries, sources } = service.catalogue;
    const indexes = new Map<string, ViewIndex[]>();
    const viewIds: string[] = [];
    for (const query of queries.values()) {
      const target = sources.get(query.into);
      if (target === undefined || target.stored) continue;
      const { view } = buildWholeTopology(query, target, "", ({ reason }) => assert.fail(reason));
      for (const step of allNodes(view.dataflow.root))
        for (const { use, index } of step.type === "lookup" ? tableLookupsOf(step.root) : [])
          if (index) indexes.set(use.scan.source.name, [...(indexes.get(use.scan.source.name) ?? []), index]);
      const shared = {
        id: query.id,
        historyOf: (id: string) => this.tables.get(this.#sources.get(id)?.name ?? ""),
        whenPrepared: (action: () => void) => action(),
        currentOf: (table: DataSource) => table,
      };
      viewIds.push(query.id);
      const start = { step: 0, isInStep: false, watermarkMs: -1 };
      this.views.set(target.name, new WholeCircuit({ ...view, shared }, createContext(), start));
    }
    for (const source of sources.values()) {
      if (source.stored === undefined) continue;
      const rows = new ResultStore(createStorage(), createStorage(), 0, false);
      const history = new TableHistory(rows, createStorage(), new StoredPositions(createStorage()), 0);
      rows.indexes.want(indexes.get(source.name) ?? [], source);
      history.setReaders(viewIds);
      this.#sources.set(source.stored.id, source as StoredTable);
      this.tables.set(source.name, history);
    }
  }

  /** The tables take a step, in which they get these rows. A row that lacks the values after its key is a deletion. */
  write(changes: Readonly<Record<string, readonly Row[]>>): void {
    const step = ++this.#step;
    for (const [name, history] of this.tables) {
      const { rows } = history;
      const width = [...this.#sources.values()].find((source) => source.name === name)?.columns.length ?? 0;
      if (rows.needsClearing) Array.from(rows.clearUndoLog(Number.POSITIVE_INFINITY));
      for (const [at, row] of (changes[name] ?? []).entries())
        rows.put(
          rowsPrefix + sortKey(row[0] ?? null),
          row.length === 1 && width > 1 ? undefined : ([step, 0, null, [...row, at, null]] satisfies TableEntry),
        );
      do Array.from(rows.indexes.update(step));
      while (rows.indexes.hasWork);
      rows.endStep();
      rows.published();
      history.stepEnded({ step, ends: [step], badValues: undefined, timeMs: step });
    }
  }

  /** The views take turns until they have published the tables' step. */
  async catchUp(): Promise<void> {
    const barrier = {
      sources: new Map(Array.from(this.#sources.values(), ({ topic }) => [topic, [this.#step]])),
    } as unknown as Barrier;
    for (const reading = new Set(this.views.values()); reading.size > 0;) {
      for (const view of reading) {
        if (view.result?.needsClearing) await view.run(view.clearUndoLog());
        await view.readTables(barrier);
        await view.flush();
        if (view.hasBacklog) continue;
        for (let afterKey: string | undefined = ""; afterKey !== undefined;)
          afterKey = await view.run(view.publish(afterKey));
        view.result?.published();
        reading.delete(view);
      }
      for (const history of this.tables.values()) history.save(this.#step, () => true);
    }
  }
}

const createStorage = (): PageStorage => ({ rows: new InMemoryStoreRows(() => 1), writeChange: () => {} });

function createContext(): WholeTaskContext {
  const storage = createStorage();
  const context = {
    kafka: { cluster: { world } },
    inputs: { watermarkMs: -1, recordWatermarkMs: -1 },
    store: () => storage,
    send: () => {},
    outputRoom: () => undefined,
  };
  return context as unknown as WholeTaskContext;
}
