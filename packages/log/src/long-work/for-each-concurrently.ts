/** Processes many items with limited concurrency. */

/**
 * Resolves when all items are done. After a failure no further ones are started, and it rejects when the running ones
 * have ended.
 */
export async function forEachConcurrently<T>(
  atOnceMax: number,
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    try {
      for (let item = items[next++]; item !== undefined; item = items[next++]) await work(item);
    } catch (error) {
      next = items.length;
      throw error;
    }
  };
  const workers = Array.from({ length: Math.min(atOnceMax, items.length) }, worker);
  await Promise.allSettled(workers);
  await Promise.all(workers);
}
