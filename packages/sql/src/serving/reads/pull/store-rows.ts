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

interface TableStore extends MaterializedRows {
  readonly source: DataSource;
  readonly application: NonNullable<RunningQuery["application"]>;
}

/** Throws KafkaError REBALANCE_IN_PROGRESS if no query on this server writes the table. */
export function findTableStore(source: DataSource, queries: ReadonlyMap<string, RunningQuery>): TableStore {
  for (const { target, application, graph } of queries.values())
    if (target === source && application !== undefined && graph.rows !== undefined)
      return { ...graph.rows, source, application };
  throw elsewhere();
}

/** Throws KafkaError REBALANCE_IN_PROGRESS before the first row if this server does not have all partitions. */
export async function* readAllKeys({ application, view, rowOf }: TableStore): AsyncGenerator<Row, void, undefined> {
  if (!application.hasRows(view)) throw elsewhere();
  for await (const [key, stored] of application.read(view).local().withTimes().range()) {
    const row = rowOf(key, stored);
    if (row !== null) yield row;
  }
}

/** Returns undefined if only a full scan finds all rows. Rejects if no server responds for a key. */
export async function readKeys(
  store: TableStore,
  keys: readonly LookupKey[],
  lookUp: RemoteKeyLookup | undefined,
): Promise<readonly Row[] | undefined> {
  const { source, application, view, keyOf, hasWindows, hasOwnKeys } = store;
  if (keyOf === undefined || keys.some(({ isAmbiguous }) => isAmbiguous)) return undefined;
  const found: Row[] = [];
  let forwarded = 0;
  for (const key of keys) {
    const bytes = keyOf(key.values);
    if (bytes === null) continue;
    // All windows of a key are in the same partition.
    const storeKey: SerializedKey = hasWindows ? { key: bytes, startMs: 0, endMs: 0 } : bytes;
    let rows: readonly Row[];
    if (application.hasRows(view, storeKey)) rows = await readLocalKey(store, bytes);
    else {
      const endpoint = application.locate(view, storeKey);
      if (lookUp === undefined || endpoint === null || ++forwarded > forwardedKeysMax) throw elsewhere();
      rows = await lookUp(source, endpoint, key).catch((error: unknown) => {
        throw error instanceof TableRestoring ? error : elsewhere();
      });
    }
    if (rows.length === 0 && hasOwnKeys !== true) return undefined;
    found.push(...rows);
  }
  return found;
}

async function readLocalKey({ application, view, rowOf, hasWindows }: TableStore, key: Uint8Array): Promise<Row[]> {
  const reader = application.read(view).local().withTimes();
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

function elsewhere(): KafkaError {
  return new KafkaError("REBALANCE_IN_PROGRESS", "some rows are on other servers", { retriable: true });
}
