/**
 * The store for tiered storage on a diskless node. A fenced node changes nothing in it.
 *
 * Segments are safe without this, because a stored record precedes each copy and each deletion. But a frozen node would
 * finish a copy that its successor has already cleaned up, and overwrite or remove the successor's manifests and lease.
 */
import { messageOf, type ObjectStore, ObjectStoreError } from "@samsa/env";
import type { JournalWriter } from "./journal-writer.ts";

const segmentObjectPattern = /\.(?:log|indexes|rsm-manifest)$/;

export function createFencedObjectStore(store: ObjectStore, writer: JournalWriter): ObjectStore {
  const checkFence = async (): Promise<void> => {
    const ended = (error: unknown): never => {
      throw new ObjectStoreError("unavailable", messageOf(error));
    };
    await writer.flush().catch(ended);
    await writer.checkFence();
    if (writer.hasEnded) ended(await writer.ended);
  };
  return {
    location: store.location,
    get: (key, range) => store.get(key, range),
    list: (prefix) => store.list(prefix),
    putNew: (key, content) => checkFence().then(() => store.putNew(key, content)),
    delete: (keys) => checkFence().then(() => store.delete(keys)),
    async put(key, content) {
      await checkFence();
      if (!segmentObjectPattern.test(key)) return store.put(key, content);
      try {
        await store.put(key, content).finally(checkFence);
      } catch (error) {
        // No record states that the segment is copied, so nobody needs the object.
        if (writer.isFenced) await store.delete([key]);
        throw error;
      }
    },
  };
}
