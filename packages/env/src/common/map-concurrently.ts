/**
 * Runs `work` for at most `limit` items at a time, and returns the results in the order of the items. After a failure
 * no further item starts. It then rejects when the started ones have ended, with the error of the earliest item.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  limit: number,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const started: Promise<Result>[] = [];
  let hasFailed = false;
  const start = async (item: Item): Promise<Result> => work(item);
  const runNext = async (): Promise<void> => {
    while (started.length < items.length && !hasFailed) {
      const result = start(items[started.length] as Item);
      started.push(result);
      await result.catch(() => {
        hasFailed = true;
      });
    }
  };
  await Promise.all(items.slice(0, limit).map(runNext));
  const results: Result[] = [];
  for (const result of started) results.push(await result);
  return results;
}
