/** Reads a table's rows from the stores of the query that writes the table, including the stores on other servers. */
import { KafkaError } from "@samsa/streams";
import type { Row } from "../../../common/values/sql-value.ts";
import type { SerializedKey } from "../../../engine/records/flow.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import type { MaterializedRows } from "../../../engine/topology/query-topology.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { RemoteKeyLookup } from "./forward-query.ts";
import type { LookupKey } from "./key-lookup.ts";
import { TableRestoring } from "./restoring-table.ts";

/** Keys that are requested from other servers, one after the other. For more keys the topic is faster. */
const forwardedKeysMax = 100;

/** Throws KafkaError REBALANCE_IN_PROGRESS if no query on this server writes the table. */
export function findTableStore(source: DataSource, queries: ReadonlyMap<string, RunningQuery>): TableStore {
  for (const { target, application, graph } of queries.values())
    if (target === source && application !== undefined && graph.rows !== undefined)
      return new TableStore(source, application, graph.rows);
  throw elsewhere();
}

type Rows = Pick<NonNullable<RunningQuery["application"]>, "read" | "hasRows" | "locate">;

class TableStore {
  readonly #source: DataSource;
  readonly #application: Rows;
  readonly #rows: MaterializedRows;

  constructor(source: DataSource, application: Rows, rows: MaterializedRows) {
    this.#source = source;
    this.#application = application;
    this.#rows = rows;
  }

  /** Throws KafkaError REBALANCE_IN_PROGRESS before the first row if this server does not have all partitions. */
  async *all(): AsyncGenerator<Row, void, undefined> {
    const { view, rowOf } = this.#rows;
    if (!this.#application.hasRows(view)) throw elsewhere();
    for await (const [key, stored] of this.#application.read(view).local().withTimes().range()) {
      const row = rowOf(key, stored);
      if (row !== null) yield row;
    }
  }

  /** Returns undefined if only a full scan finds all rows. Rejects if no server responds for a key. */
  async ofKeys(keys: readonly LookupKey[], lookUp: RemoteKeyLookup | undefined): Promise<readonly Row[] | undefined> {
    const { keyOf, hasWindows } = this.#rows;
    if (keyOf === undefined || keys.some(({ isAmbiguous }) => isAmbiguous)) return undefined;
    const found: Row[] = [];
    let forwarded = 0;
    for (const key of keys) {
      const bytes = keyOf(key.values);
      if (bytes === null) continue;
      // All windows of a key are in the same partition.
      const storeKey: SerializedKey = hasWindows ? { key: bytes, startMs: 0, endMs: 0 } : bytes;
      let rows: readonly Row[];
      if (this.#application.hasRows(this.#rows.view, storeKey)) rows = await this.#ofKey(bytes);
      else {
        const endpoint = this.#application.locate(this.#rows.view, storeKey);
        if (lookUp === undefined || endpoint === null || ++forwarded > forwardedKeysMax) throw elsewhere();
        rows = await lookUp(this.#source, endpoint, key).catch((error: unknown) => {
          throw error instanceof TableRestoring ? error : elsewhere();
        });
      }
      if (rows.length === 0 && this.#rows.hasOwnKeys !== true) return undefined;
      found.push(...rows);
    }
    return found;
  }

  async #ofKey(key: Uint8Array): Promise<Row[]> {
    const { view, rowOf, hasWindows } = this.#rows;
    const reader = this.#application.read(view).local().withTimes();
    if (!hasWindows) {
      const stored = await reader.get(key);
      const row = stored === null ? null : rowOf(key, stored);
      return row === null ? [] : [row];
    }
    const found: Row[] = [];
    for await (const [window, stored] of reader.windows(key)) {
      const row = rowOf(window, stored);
      if (row !== null) found.push(row);
    }
    return found;
  }
}

function elsewhere(): KafkaError {
  return new KafkaError("REBALANCE_IN_PROGRESS", "some rows are on other servers", { retriable: true });
}
