/** Functions of maps. */

import { compareValues } from "../../../common/values/comparing.ts";
import { createSqlMap, findEqualMapKey } from "../../../common/values/maps.ts";
import type { Row, SqlValue } from "../../../common/values/sql-value.ts";
import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";

type Entries = ReadonlyMap<SqlValue, SqlValue>;

export const mapFunctions: readonly SqlFunction[] = [
  scalar(
    "AS_MAP",
    ["ARRAY<K>", "ARRAY<V>"],
    "MAP<K, V>",
    (keys: Row, values: Row) => {
      if (keys.length !== values.length)
        reportValueLoss(`AS_MAP has ${keys.length} keys and ${values.length} values, so the last ones are dropped.`);
      return createSqlMap(keys.slice(0, values.length).map((key, index) => [key, values[index] ?? null]));
    },
    { description: "A map with the keys of one array and the values of another." },
  ),
  scalar("MAP_KEYS", ["MAP<K, V>"], "ARRAY<K>", (entries: Entries) => [...entries.keys()], {
    description: "All keys.",
  }),
  scalar("MAP_VALUES", ["MAP<K, V>"], "ARRAY<V>", (entries: Entries) => [...entries.values()], {
    description: "All values.",
  }),
  scalar(
    "MAP_UNION",
    ["MAP<K, V>", "MAP<K, V>"],
    "MAP<K, V>",
    (one: Entries | null, other: Entries | null) =>
      one === null || other === null
        ? (one ?? other)
        : new Map([...one, ...[...other].map(([key, value]) => [findEqualMapKey(one, key), value] as const)]),
    { description: "The entries of both maps. If both have a key, the second one wins.", takesNull: true },
  ),
  scalar(
    "ENTRIES",
    ["MAP<K, V>", "BOOLEAN"],
    "ARRAY<STRUCT<K K, V V>>",
    (entries: Entries, isSorted: boolean) => {
      const pairs = [...entries];
      return isSorted ? pairs.sort(([one], [other]) => compareValues(one, other)) : pairs;
    },
    {
      description: "The entries as structs with the fields K and V, sorted by key if the second argument is true.",
    },
  ),
];
