/** `field.exclude.list`: removes fields from the bytes of documents. */
import { type BsonValue, isBsonArray, isBsonDocument, readBsonFields } from "../documents/bson-to-json.ts";
import type { MongoNamespace } from "./settings.ts";

export type FieldPath = readonly string[];

export function validateExcludedFields(entries: readonly string[]): string | undefined {
  const wrong = entries.find((entry) => !/^[^.]+\.[^.]+(?:\.[^.*]+)+$/.test(entry));
  if (wrong !== undefined) return `${wrong} must have the form DATABASE.COLLECTION.FIELD. Only the first two can be *.`;
  const hasId = entries.some((entry) => entry.split(".")[2] === "_id");
  return hasId ? "_id cannot be excluded, because it is the key." : undefined;
}

/** Databases and collections match in any case, as in the other lists. */
export function excludedPathsOf(entries: readonly string[], { db, coll }: MongoNamespace): FieldPath[] {
  const prefixes = [`${db}.${coll}.`, `${db}.*.`, `*.${coll}.`, "*.*."];
  return entries.flatMap((entry) => {
    const prefix = prefixes.find((each) => entry.slice(0, each.length).toLowerCase() === each.toLowerCase());
    return prefix === undefined ? [] : [entry.slice(prefix.length).split(".")];
  });
}

/** A path applies to each item of an array. The names may be paths, too, as `lines.0.price` in the description of an update. */
export function withoutFields(value: BsonValue, paths: readonly FieldPath[]): BsonValue {
  if (paths.length === 0 || !(isBsonArray(value) || isBsonDocument(value))) return value;
  const parts: Buffer[] = [Buffer.alloc(4)];
  for (const [name, field] of readBsonFields(value.bytes)) {
    const rests = isBsonArray(value) ? paths : paths.flatMap((path) => restsAfter(name.split("."), path));
    if (rests.some((rest) => rest.length === 0)) continue;
    parts.push(Buffer.of(field.type), Buffer.from(`${name}\0`), withoutFields(field, rests).bytes);
  }
  const bytes = Buffer.concat([...parts, Buffer.of(0)]);
  bytes.writeInt32LE(bytes.length);
  return { type: value.type, bytes };
}

/** Returns what is left of `path` below the field. A number among the later names may be an index or a name. */
function restsAfter(names: FieldPath, path: FieldPath): FieldPath[] {
  let rests = path[0] === names[0] ? [path.slice(1)] : [];
  for (const name of names.slice(1))
    rests = rests.flatMap((rest) => [
      ...(rest.length === 0 || /^\d+$/.test(name) ? [rest] : []),
      ...(rest[0] === name ? [rest.slice(1)] : []),
    ]);
  return rests;
}
