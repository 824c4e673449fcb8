/** Reads the rows of a table, and tells them from other programs' keys with the same prefix, such as `users:count` or `users:7:profile`. */
import { isPlainObject, parseExactJson, printUnquotedJson } from "@samsa/values";
import type { Redis } from "ioredis";
import { type DocumentFields, forbiddenDocument, unreadableDocument } from "../row-names/row-writes.ts";
import { redisKeyPrefixOf } from "./key-owners.ts";

/** Returns undefined if there is no such key. */
export async function readRedisRow(redis: Redis, name: string, isHash: boolean): Promise<DocumentFields | undefined> {
  const reply = await (isHash ? redis.hgetall(name) : redis.get(name)).catch((error: Error) => {
    if (error.message.startsWith("NOPERM")) return forbiddenDocument;
    return ignoreWrongType(error) ?? unreadableDocument;
  });
  if (reply === unreadableDocument || reply === forbiddenDocument) return reply;
  if (typeof reply !== "string") return reply === null || Object.keys(reply).length === 0 ? undefined : reply;
  return parseRow(reply);
}

function parseRow(text: string): DocumentFields {
  const row = parseIfJson(text);
  return isPlainObject(row) ? row : unreadableDocument;
}

/** MGET can be forbidden, and does not say why a key has no text. Such keys are read one by one. */
export async function readRedisRows(
  redis: Redis,
  names: readonly string[],
  isHash: boolean,
): Promise<(DocumentFields | undefined)[]> {
  const texts = isHash || names.length === 0 ? [] : await redis.mget([...names]).catch(() => []);
  return Promise.all(names.map((name, at) => (texts[at] ? parseRow(texts[at]) : readRedisRow(redis, name, isHash))));
}

/** Returns those of the names that have a row. `keys` are `key.format` with everything but the key replaced. */
export async function filterRedisKeysWithRows(redis: Redis, names: readonly string[], keys: string): Promise<string[]> {
  const rows = await Promise.all(names.map((name) => storedAt(redis, name)));
  // SCAN can return a name again after its deletion.
  return names.filter((name, at) => rows[at] === null || isRedisValueSinkRow(name, rows[at], keys));
}

/** Returns null if there is no such key. `value.type` may have been changed, so both types count. */
async function storedAt(redis: Redis, name: string): Promise<unknown> {
  const text = await redis.get(name).catch(ignoreWrongType);
  if (text === undefined) return redis.hgetall(name).catch(ignoreWrongType);
  return text === null ? null : parseIfJson(text);
}

function parseIfJson(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}

function ignoreWrongType(error: Error): undefined {
  if (!error.message.startsWith("WRONGTYPE")) throw error;
  return undefined;
}

/** A row's name consists of the values of its key columns. */
export function isRedisValueSinkRow(name: string, stored: unknown, keys: string): boolean {
  if (!isPlainObject(stored)) return false;
  const prefix = redisKeyPrefixOf(keys);
  const suffix = keys.slice(prefix.length).replace(/^\$\{key\}/, "");
  const key = name.slice(prefix.length, name.length - suffix.length);
  const values = new Set(Object.values(stored).flatMap((value) => partsOf(printUnquotedJson(value))));
  const unescaped = key.replaceAll(/%(?:25|3A|2C)/g, decodeURIComponent);
  return [key, unescaped].some((text) => partsOf(text).every((part) => values.has(part)));
}

/** Documents have dates and local times without the Z that they have in keys. */
const partsOf = (text: string): string[] => text.split(/[:,]/).map((part) => part.replace(/(?<=\d)Z$/, ""));
