/** Counts the requests to a store, because they are most of its cost. */
import type { ObjectStore } from "@samsa/env";

export interface StoreRequestCounts {
  /** PUT and LIST, which S3 bills alike. */
  writes: number;
  reads: number;
}

/** Deletions are free, and are not counted. */
export function createRequestCountingStore(store: ObjectStore, counts: StoreRequestCounts): ObjectStore {
  const counted = <T>(kind: keyof StoreRequestCounts, result: T): T => {
    counts[kind]++;
    return result;
  };
  return {
    location: store.location,
    put: (key, content) => counted("writes", store.put(key, content)),
    putNew: (key, content) => counted("writes", store.putNew(key, content)),
    list: (prefix) => counted("writes", store.list(prefix)),
    get: (key, range) => counted("reads", store.get(key, range)),
    delete: (keys) => store.delete(keys),
  };
}
