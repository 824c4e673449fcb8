/** Reads the keys of a table for a verification. */
import type { Redis } from "ioredis";
import { memoize } from "../../connector/memoize.ts";
import type { ComparedTable, CopiedRows, StoredRow } from "../../connector/rows/comparable.ts";
import { documentValuesOf, splitKeyText, unescapeKeyText } from "../row-names/compared-documents.ts";
import { forbiddenDocument } from "../row-names/row-writes.ts";
import { expandTableNameFormat } from "../row-names/table-names.ts";
import { redisKeyPrefixOf, redisScanPatternOf } from "./key-owners.ts";
import { isRedisValueSinkRow, readRedisRows } from "./stored-rows.ts";

const scannedKeys = 1000;
const listedKeysMax = 500_000;

type KeysByPrefix = Map<string, string[]>;

/** By verification and sink. */
const listings = new WeakMap<ComparedTable["verification"], Map<string, Promise<KeysByPrefix>>>();

/** Each SCAN visits all keys of the database, so one finds those of all small tables. */
async function listSmallTables(redis: Redis, prefixes: readonly string[]): Promise<KeysByPrefix> {
  const listed: KeysByPrefix = new Map(prefixes.map((prefix) => [prefix, []]));
  const lengths = new Set(prefixes.map(({ length }) => length));
  for await (const names of redis.scanStream({ count: scannedKeys }))
    for (const name of names as string[])
      for (const length of lengths) {
        const prefix = name.slice(0, length);
        if ((listed.get(prefix)?.push(name) ?? 0) > listedKeysMax / prefixes.length) listed.delete(prefix);
      }
  return listed;
}

export function openComparedKeys(
  redis: Redis,
  { sink, format, isHash }: { readonly sink: string; readonly format: string; readonly isHash: boolean },
  table: ComparedTable,
): CopiedRows {
  const keys = expandTableNameFormat(format, table);
  const prefix = redisKeyPrefixOf(keys);
  const suffix = keys.slice(prefix.length).replace(/^\$\{key\}/, "");

  /** Only the first pass uses the list. A key that is newer makes its bucket differ, and the next pass scans. */
  async function* scan(): AsyncGenerator<readonly string[]> {
    const { topics } = table.verification;
    const prefixOf = (topic: string): string =>
      redisKeyPrefixOf(expandTableNameFormat(format, { topic, source: undefined }));
    const list = () => listSmallTables(redis, topics.map(prefixOf));
    const bySink = memoize(listings, table.verification, () => new Map<string, Promise<KeysByPrefix>>());
    const listed = topics.length > 2 ? await memoize(bySink, sink, list) : undefined;
    const names = listed?.get(prefix)?.filter((name) => name.endsWith(suffix));
    listed?.delete(prefix);
    if (names === undefined) yield* redis.scanStream({ match: redisScanPatternOf(keys), count: scannedKeys });
    else while (names.length > 0) yield names.splice(-scannedKeys);
  }

  return {
    form: isHash ? "hash" : "document",
    names: { of: String, keyOf: (name) => splitKeyText(name, table) },
    async *stored() {
      for await (const names of scan()) {
        const documents = await readRedisRows(redis, names, isHash);
        yield names.flatMap((name, at): StoredRow | [] => {
          const document = documents[at];
          if (document === forbiddenDocument) throw new Error("The Redis user may not read the keys.");
          if (document === undefined) return [];
          const text = unescapeKeyText(name.slice(prefix.length, name.length - suffix.length), table);
          const isOwn = text === table.key.map((column) => document[column.name]).join(":");
          const mayBeForeign = !isOwn && !isRedisValueSinkRow(name, document, keys);
          return { name: text, values: documentValuesOf(document, table), mayBeForeign };
        });
      }
    },
    // SCAN can return a key twice while Redis resizes its table.
    mayRepeatRows: true,
  };
}
