/** The functions that read or write JSON in a VARCHAR. */

import { parseDecimal, rescaleDecimalExactly } from "@samsa/values";
import {
  compactJson,
  jsonToUnquotedText,
  readFirstJsonValue,
  splitJsonArray,
  splitJsonObject,
  trimIfValidJson,
} from "../../../common/values/json-parts.ts";
import { valueToJson } from "../../../common/values/json-text.ts";
import { varcharType } from "../../../common/values/sql-type.ts";
import type { SqlValue } from "../../../common/values/sql-value.ts";
import { memoizeLast } from "../collections/memoize-last.ts";
import { type CallTypes, type SqlFunction, scalar, typedScalar } from "../sql-function.ts";

export const jsonFunctions: readonly SqlFunction[] = [
  typedScalar("EXTRACTJSONFIELD", ["VARCHAR", "VARCHAR"], "VARCHAR", extractField, {
    description: "The value at a path such as $.log.cloud or $.tags[0]. NULL if it does not exist.",
  }),
  scalar("IS_JSON_STRING", ["VARCHAR"], "BOOLEAN", isJson, {
    description: "Whether the text is valid JSON.",
    takesNull: true,
  }),
  typedScalar("JSON_ARRAY_CONTAINS", ["VARCHAR", "T"], "BOOLEAN", contains, {
    description: "Whether the JSON array contains the value.",
    takesNull: true,
  }),
  scalar("JSON_ARRAY_LENGTH", ["VARCHAR"], "INT", (text: string) => parseArray(text)?.length ?? null, {
    description: "The number of items of the JSON array. NULL if the text is not an array.",
  }),
  scalar("JSON_CONCAT", ["VARCHAR..."], "VARCHAR", concat, {
    description: "Merges objects to one object, and other values to one array. NULL if one of the texts is not JSON.",
  }),
  scalar("JSON_ITEMS", ["VARCHAR"], "ARRAY<VARCHAR>", items, {
    description: "The items of the JSON array, each as JSON. NULL if the text is not an array.",
  }),
  scalar("JSON_KEYS", ["VARCHAR"], "ARRAY<VARCHAR>", keys, {
    description: "The field names of the JSON object. NULL if the text is not an object.",
  }),
  scalar("JSON_RECORDS", ["VARCHAR"], "MAP<VARCHAR, VARCHAR>", records, {
    description: "The fields of the JSON object by name. NULL if the text is not an object.",
  }),
  typedScalar("TO_JSON_STRING", ["T"], "VARCHAR", toJson, {
    description: "The value as JSON.",
    takesNull: true,
  }),
];

/** Both return the JSON of each part; undefined if the text is invalid, or another kind of value. */
const parseArray = (text: string) => splitJsonArray(trimIfValidJson(text) ?? "");
const parseObject = (text: string) => splitJsonObject(trimIfValidJson(text) ?? "");

function isJson(text: string | null): boolean {
  return text !== null && trimIfValidJson(text) !== undefined;
}

const pathStep = /\.(?<name>[^.[\]]+)|\[(?:(?<index>-?\d+)|'(?<single>[^']*)'|"(?<double>[^"]*)")\]/gy;

/**
 * Splits a path such as `$.log.cloud`, `$['log']["cloud"]` or `$.tags[0]`. Each step is the name of a field in an
 * object, and the index of an item in an array: `.0` and `[0]` are the same. Wildcards are not supported.
 */
function parseJsonPath(path: string): readonly string[] {
  const steps: string[] = [];
  let accepted = "$";
  for (const { 0: step, groups = {} } of path.slice(1).matchAll(pathStep)) {
    if (step === ".*") break;
    steps.push(groups.index ?? groups.name ?? groups.single ?? groups.double ?? "");
    accepted += step;
  }
  if (accepted === path) return steps;
  throw new Error(`'${path}' is not a valid path. Expected for example $.field, $['field'] or $.list[0].`);
}

function extractField(): (text: string, path: string) => string | null {
  const pathOf = memoizeLast(parseJsonPath);
  return (text, path) => {
    let json = readFirstJsonValue(text);
    for (const step of pathOf(path)) {
      if (json === undefined) return null;
      json =
        splitJsonObject(json)?.get(step) ?? (/^(?:\d+|-0+)$/.test(step) ? splitJsonArray(json)?.[+step] : undefined);
    }
    return json === undefined || json === "null" ? null : jsonToUnquotedText(json);
  };
}

function contains({ arguments: [, type = varcharType] }: CallTypes): (text: string | null, value: SqlValue) => boolean {
  return (text, value) => {
    const searched = valueToJson(value, type);
    const found = text === null ? undefined : parseArray(text);
    // Several numbers round to one DOUBLE.
    return found?.some((item) => isSameJson(item, searched) || (type.kind === "DOUBLE" && +item === value)) ?? false;
  };
}

/** Numbers are compared by value, so 1.0 equals 1, and the order of fields does not matter. */
function isSameJson(one: string, other: string): boolean {
  // Zero may have an exponent that is too large to parse.
  const [left, right] = [one, other].map((json) => parseDecimal(/^-?[0.]+e/i.test(json) ? "0" : json));
  if (left !== undefined && right !== undefined)
    return +one === +other && rescaleDecimalExactly(left, right.scale) === right.digits;
  if (one[0] !== other[0]) return false;
  const [members, others] = [one, other].map(
    (json) => splitJsonObject(json) ?? new Map<unknown, string>(splitJsonArray(json)?.entries()),
  ) as ReadonlyMap<unknown, string>[];
  if (!members?.size) return compactJson(one) === compactJson(other);
  return members.size === others?.size && [...members].every(([key, json]) => isSameJson(json, others.get(key) ?? ""));
}

function concat(...texts: readonly string[]): string | null {
  const parts = texts.map(trimIfValidJson);
  if (parts.includes(undefined)) return null;
  const objects = parts.map((json = "") => splitJsonObject(json));
  if (objects.includes(undefined))
    return `[${parts.flatMap((json = "") => splitJsonArray(json) ?? json).map(compactJson)}]`;
  const fields = new Map(objects.flatMap((object) => [...(object ?? [])]));
  return `{${[...fields].map(([name, json]) => `${JSON.stringify(name)}:${compactJson(json)}`)}}`;
}

function items(text: string): readonly string[] | null {
  return parseArray(text)?.map(compactJson) ?? null;
}

function keys(text: string): readonly string[] | null {
  const fields = parseObject(text);
  return fields === undefined ? null : [...fields.keys()];
}

function records(text: string): ReadonlyMap<string, string> | null {
  const fields = parseObject(text);
  return fields === undefined ? null : new Map([...fields].map(([name, json]) => [name, jsonToUnquotedText(json)]));
}

function toJson({ arguments: [type = varcharType] }: CallTypes): (value: SqlValue) => string {
  return (value) => valueToJson(value, type);
}
