/** A record that is being edited on the page, and the command that produces the same record. */
import type { BytesPreview } from "../../../../../server/records/record-value.ts";
import type { HeaderDto } from "../../../../../server/records/to-record-dto.ts";
import type { ApiInput } from "../../../api.ts";
import { decodeUtf8, guessDisplayFormat } from "../values/value-kinds.ts";
import { findJsonError, type JsonSyntaxError } from "./json-error.ts";

export interface DraftKeyOrValue {
  /** Null is a missing value, unlike an empty text. With a schema, the text is JSON. */
  readonly kind: "text" | "hex" | "null" | "schema";
  readonly text: string;
  /** Set once the user has selected the kind. */
  readonly isKindChosen?: true;
  /** The part of an existing record as it was loaded. It remains after an edit. */
  readonly original?: { readonly kind: "text" | "hex" | "schema"; readonly text: string; readonly bytes: Uint8Array };
}

export interface RecordDraft {
  /** Undefined if the key determines the partition, as in Kafka's producers. */
  readonly partition: number | undefined;
  readonly key: DraftKeyOrValue;
  readonly value: DraftKeyOrValue;
  readonly headers: readonly { readonly name: string; readonly value: DraftKeyOrValue }[];
}

export const emptyRecordDraft: RecordDraft = {
  partition: undefined,
  key: { kind: "null", text: "" },
  value: { kind: "text", text: "" },
  headers: [],
};

/** Drops the rows for headers that the user has added and left empty. An empty header of an existing record stays. */
export function withoutEmptyHeaders(draft: RecordDraft): RecordDraft {
  const headers = draft.headers.filter(
    ({ name, value }) => name !== "" || value.text !== "" || value.kind === "null" || value.original !== undefined,
  );
  return { ...draft, headers };
}

/** A new text is written with the topic's schema, unless the user has selected another kind. */
export function withTopicSchemas(draft: RecordDraft, topic: string, subjects: readonly string[]): RecordDraft {
  const partOf = (name: "key" | "value"): DraftKeyOrValue =>
    followsTopic(draft[name]) && subjects.includes(`${topic}-${name}`)
      ? { ...draft[name], kind: "schema" }
      : draft[name];
  return { ...draft, key: partOf("key"), value: partOf("value") };
}

/** Whether the topic's schemas decide how the part is written. */
export function followsTopic({ kind, isKindChosen, original }: DraftKeyOrValue): boolean {
  return kind === "text" && isKindChosen === undefined && original === undefined;
}

/** Converts a part of an existing record. `bytes` must be complete. `json` is what its schema makes of them. */
export function bytesToDraftPart(bytes: Uint8Array | null, json?: string): DraftKeyOrValue {
  if (bytes === null) return { kind: "null", text: "" };
  const shown = json === undefined ? textOrHex(bytes) : ({ kind: "schema", text: json } as const);
  return { ...shown, original: { ...shown, bytes } };
}

function textOrHex(bytes: Uint8Array): { readonly kind: "text" | "hex"; readonly text: string } {
  const kind = guessDisplayFormat(bytes);
  const text = kind === "text" || kind === "json" ? decodeUtf8(bytes) : undefined;
  return text === undefined ? { kind: "hex", text: hexOf(bytes) } : { kind: "text", text };
}

function hexOf(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Returns undefined if the record names the schema in a header, or if the text is cut. */
export function findEditableRecordJson(bytes: BytesPreview | null, headers: readonly HeaderDto[]): string | undefined {
  const text = bytes?.bySchema?.text;
  if (text === undefined || headers.some(({ name }) => /^__(key|value)_schema_id$/.test(name))) return undefined;
  return findJsonError(text) === undefined ? text : undefined;
}

/** For an existing record, hex shows the stored bytes, and hex digits never become a text. */
export function changeDraftPartKind(part: DraftKeyOrValue, kind: DraftKeyOrValue["kind"]): DraftKeyOrValue {
  const { original } = part;
  if (original === undefined || kind === "null") return { ...part, kind };
  if (kind === "hex") return { kind, text: hexOf(original.bytes), original };
  if (part.kind === "text" || part.kind === "schema") return { ...part, kind };
  return { kind, text: original.kind === "hex" ? "" : original.text, original };
}

/**
 * The part as the server takes it; undefined if it is not valid hex. In its own topic, a part that was not edited needs
 * no schema: it keeps its bytes. In another topic the server decides that.
 */
export function draftPartToInput(
  part: DraftKeyOrValue,
  isOwnTopic: boolean,
): ApiInput<"produceRecord">["value"] | undefined {
  const { kind, text, original } = part;
  if (kind !== "schema") return encodeDraftPart(part);
  if (original?.kind !== "schema") return { json: text };
  const stored = base64Of(original.bytes);
  return isOwnTopic && text === original.text ? stored : { json: text, original: stored };
}

/** Returns the syntax error in a text that must be JSON, or looks like it: it begins with an object or a list. */
export function findDraftJsonError({ kind, text }: DraftKeyOrValue): JsonSyntaxError | undefined {
  const looksLikeJson = kind === "text" && /^\s*(?:\{|\[\s*(?:["{[\]\d-]|true|false|null))/u.test(text);
  return looksLikeJson || kind === "schema" ? findJsonError(text) : undefined;
}

/** Encodes the part as Base64 for the server. Returns undefined if the text is not valid hex. */
export function encodeDraftPart({ kind, text }: DraftKeyOrValue): string | null | undefined {
  if (kind === "null") return null;
  const bytes = kind === "hex" ? bytesOfHex(text) : new TextEncoder().encode(text);
  return bytes && base64Of(bytes);
}

function bytesOfHex(text: string): Uint8Array | undefined {
  const digits = text.replaceAll(/\s+/gu, "");
  if (digits.length % 2 !== 0 || !/^[\da-f]*$/iu.test(digits)) return undefined;
  return Uint8Array.from(digits.match(/../gu) ?? [], (pair) => Number.parseInt(pair, 16));
}

/** `String.fromCharCode` cannot take a long value as arguments at once. */
const chunkBytes = 32 * 1024;

function base64Of(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += chunkBytes)
    text += String.fromCharCode(...bytes.subarray(at, at + chunkBytes));
  return btoa(text);
}

/** Browsers are slow to lay out longer text, and nobody copies it to a shell. */
const commandInputMax = 10_000;

interface ShellCommand {
  /** The line for the command's standard input. */
  readonly input: string;
  readonly words: readonly string[];
}

/**
 * Returns undefined if the command cannot produce the same record: it reads lines of text with a tab after the key, and
 * chooses the partition by the key.
 */
export function buildProduceCommand(
  { partition, key, value, headers }: RecordDraft,
  topic: string,
  registryAddress?: string | null,
): ShellCommand | undefined {
  const parts = [key, value, ...headers.map((header) => header.value)];
  const texts = [...parts.map(({ text }) => text), ...headers.map(({ name }) => name)];
  // With --registry the command also encodes a key, if the topic has a schema for it.
  const usesSchema = value.kind === "schema" && key.kind === "null" && value.original === undefined;
  const plain = parts.filter((part) => !usesSchema || part !== value);
  const isPlain = value.kind !== "null" && plain.every(({ kind }) => kind === "text" || kind === "null");
  if (partition !== undefined || !isPlain || texts.some((text) => /[\n\r]/u.test(text))) return undefined;
  if (key.text.includes("\t")) return undefined;
  const isHeaderPlain = headers.every(
    ({ name, value: { kind, text } }) => kind === "text" && !/[:,\t]/u.test(name) && !/[,\t]/u.test(text),
  );
  if (!isHeaderPlain) return undefined;
  const words = ["produce", topic, ...(usesSchema ? ["--registry", registryAddress ?? []].flat() : [])];
  let input = value.text;
  if (key.kind === "text") {
    words.push("--reader-property", "parse.key=true");
    input = `${key.text}\t${input}`;
  }
  if (headers.length > 0) {
    words.push("--reader-property", "parse.headers=true");
    input = `${headers.map((header) => `${header.name}:${header.value.text}`).join()}\t${input}`;
  }
  return input.length > commandInputMax ? undefined : { input, words };
}
