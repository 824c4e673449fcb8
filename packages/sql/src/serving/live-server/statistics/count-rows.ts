/**
 * Wraps a reader to count the rows that it returns, for the statistics of a live query that loads its rows and then
 * follows one view's changes. `ReadRecorder` counts for the queries that execute their SELECT again.
 */
import type { ScanReader } from "../../reads/select/pull.ts";

export function countingReader(read: ScanReader, add: (rows: number) => void): ScanReader {
  function* local<Batch>(batches: Iterable<Batch>, lengthOf: (batch: Batch) => number): Generator<Batch> {
    for (const batch of batches) {
      add(lengthOf(batch));
      yield batch;
    }
  }
  async function* remote<Item>(batches: AsyncIterable<readonly Item[]>): AsyncGenerator<readonly Item[]> {
    for await (const batch of batches) {
      add(batch.length);
      yield batch;
    }
  }
  const storeOf: ScanReader["storeOf"] = (source) => {
    const store = read.storeOf?.(source);
    return (
      store && {
        ...store,
        read(request) {
          const batches = store.read(request);
          return Symbol.iterator in batches ? local(batches, ({ length }) => length) : remote(batches);
        },
        rowReaderOf: (columns) => {
          const readRows = store.rowReaderOf?.(columns);
          return (request) => {
            const batches = readRows?.(request);
            return batches && local(batches, ({ rows }) => rows.length);
          };
        },
      }
    );
  };
  const rowsOf: ScanReader = (scans) => remote(read(scans));
  return Object.assign(rowsOf, { storeOf });
}
