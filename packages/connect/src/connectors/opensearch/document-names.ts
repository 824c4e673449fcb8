/** Names of indexes and ids of documents that the server accepts. */
import { createHash } from "node:crypto";
import type { SinkRecord } from "../../connector/index.ts";

const indexBytesMax = 255;
const idBytesMax = 512;
const hashOf = (text: string): string => createHash("sha256").update(text).digest("hex");

export function sanitizeIndexName(text: string): string {
  const plain = text.toLowerCase().replaceAll(/[^\w.-]/g, "_");
  const name = /^[_-]|^\.{0,2}$/.test(plain) ? `table${plain}` : plain;
  return name.length <= indexBytesMax ? name : `${name.slice(0, indexBytesMax / 2)}-${hashOf(name)}`;
}

export function documentIdOfKey(key: string): string {
  return key !== "" && Buffer.byteLength(key) <= idBytesMax ? key : `sha256-${hashOf(key)}`;
}

/** Without a key each record is a document of its own. The offsets of a recreated topic begin again. */
export function documentIdWithoutKey(topic: string, { partition, offset }: SinkRecord, generation: number): string {
  return `${topic}-${partition}-${offset}${generation === 0 ? "" : `.${generation}`}`;
}

/** Returns undefined unless the id is that of a record of the topic without a key. */
export function parseDocumentIdWithoutKey(
  id: string,
  topic: string,
): { readonly partition: number; readonly offset: number } | undefined {
  const match = id.startsWith(topic) && /^-(\d+)-(\d+)(?:\.\d+)?(?:~[\da-f]+)?$/.exec(id.slice(topic.length));
  return match ? { partition: Number(match[1]), offset: Number(match[2]) } : undefined;
}

/** The name of an index has no slash. */
export const joinDocumentName = (index: string, id: string): string => `${index}/${id}`;

export function splitDocumentName(name: string): { readonly index: string; readonly id: string } {
  const slash = name.indexOf("/");
  return { index: name.slice(0, slash), id: name.slice(slash + 1) };
}
