/** The functions of SQL/JSON paths in the lax mode, for paths of keys and indexes such as `$.items[0].name`. */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import { splitJsonArray, splitJsonObject } from "../../../../common/values/json-parts.ts";
import { jsonDepthMax } from "../../../../common/values/jsonb.ts";
import type { SqlType } from "../../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../../common/values/sql-value.ts";
import type { Overload } from "../../../expressions/calls/overload.ts";
import { cast } from "../conversions.ts";
import { prepareOnce, strict } from "../evaluation.ts";
import { prepared, unlessUserDefined } from "../overloads.ts";
import { types } from "../types.ts";

/** Returns what it selects of one value. */
type Accessor = (json: string) => readonly string[];

const accessorPattern =
  /\s*(?:\.\s*(?:(?<key>[\p{L}_][\p{L}\d_]*|"(?:[^"\\\p{Cc}]|\\["\\/bfnrt]|\\u[\da-fA-F]{4})*")|\*)|\[\s*(?<index>\d+|last|\*)\s*\])/uy;

/** A key looks into the items of an array, and an index takes any other value as an array of one. */
function accessorOf({ key, index }: Readonly<Record<string, string | undefined>>): Accessor {
  const itemsOf: Accessor = (json) => splitJsonArray(json) ?? [json];
  if (index === "*") return itemsOf;
  if (index === "last") return (json) => itemsOf(json).slice(-1);
  if (index !== undefined) return (json) => itemsOf(json).slice(Number(index), Number(index) + 1);
  const name: string | undefined = key?.startsWith('"') ? JSON.parse(key) : key;
  return (json) =>
    itemsOf(json).flatMap((item) => {
      const fields = splitJsonObject(item);
      return name === undefined ? [...(fields?.values() ?? [])] : (fields?.get(name) ?? []);
    });
}

function parsePath(given: string): Accessor[] {
  const path = given.trim();
  const accessors: Accessor[] = [];
  let at = /^(?:lax\s+)?\$/.exec(path)?.[0].length ?? -1;
  while (at > 0 && at < path.length && accessors.length < jsonDepthMax) {
    accessorPattern.lastIndex = at;
    const match = accessorPattern.exec(path);
    at = match === null ? -1 : accessorPattern.lastIndex;
    accessors.push(accessorOf(match?.groups ?? {}));
  }
  if (at === path.length) return accessors;
  throw conditionError(
    "feature_not_supported",
    `The JSON path '${path.slice(0, 100)}' is not supported. A path has $, and then up to ${jsonDepthMax} of .key, .*, [0], [last] and [*].`,
  );
}

function onPath(name: string, type: SqlType, resultOf: (found: readonly string[]) => SqlValue): Overload {
  return prepared(name, "json text", (value, path) => {
    const accessorsOf = prepareOnce(path, parsePath);
    return strict(type, [cast(value, types.jsonb), path], (json: string, text: string) =>
      resultOf(accessorsOf(text).reduce((found, accessor) => found.flatMap(accessor), [json])),
    );
  });
}

export const jsonPathFunctions: readonly Overload[] = unlessUserDefined([
  onPath("SETOF jsonb_path_query", { kind: "ARRAY", items: types.jsonb }, (found) => found),
  onPath("jsonb_path_query_first", types.jsonb, ([first]) => first ?? null),
  onPath("jsonb_path_query_array", types.jsonb, (found) => `[${found.join(", ")}]`),
  onPath("jsonb_path_exists", types.boolean, ({ length }) => length > 0),
]);
