/** The keys of a topic that end with a window. */
import type { RawRecord } from "@samsa/client/internals";
import { mayHaveWindow, type ReadableKey, WindowedKeyReader } from "@samsa/streams/admin";
import type { ConsoleContext } from "../context.ts";
import { cacheRecentResult } from "../platform/shared-reading.ts";

export type WindowOfKey = (record: RawRecord) => ReadableKey | undefined;

const readers = new WeakMap<ConsoleContext, WindowedKeyReader>();
const withoutApplications = new WindowedKeyReader();
const loadReader = cacheRecentResult(async (context) => {
  readers.set(context, await new WindowedKeyReader().loadApplications(context.kafka));
});

/** Uses the applications that were loaded last. */
export function knownKeyWindows(context: ConsoleContext, topic: string): WindowOfKey {
  return ({ key, headers }) => (readers.get(context) ?? withoutApplications).read(topic, key, headers?.headers ?? []);
}

/** Needs no request unless one of the keys can have a window. */
export async function loadKeyWindows(
  context: ConsoleContext,
  topic: string,
  records: readonly { readonly record: RawRecord }[],
): Promise<WindowOfKey> {
  if (records.some(({ record }) => mayHaveWindow(record.key))) await loadReader(context);
  return knownKeyWindows(context, topic);
}
