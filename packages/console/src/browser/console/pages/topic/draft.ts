/** A record that is being edited on the page, and the command that produces the same record. */
import type { BytesPreview } from "../../../../server/records/record-value.ts";
import type { HeaderDto } from "../../../../server/records/to-record-dto.ts";
import { findJsonError, type JsonSyntaxError } from "./json-error.ts";
import { decodeUtf8, guessDisplayFormat } from "./value-kinds.ts";

export interface RecordDraftPart {
  /** Null is a missing value, unlike an empty text. With a schema, the text is JSON. */
  readonly kind: "text" | "hex" | "null" | "schema";
  readonly text: string;
  /** The stored form of a part that was decoded by its schema, until it is edited. */
  readonly original?: RecordDraftPart;
}

export interface RecordDraft {
  /** Undefined if the key determines the partition, as in Kafka's producers. */
  readonly partition: number | undefined;
  readonly key: RecordDraftPart;
  readonly value: RecordDraftPart;
  readonly headers: readonly { readonly name: string; readonly value: RecordDraftPart }[];
}

export const emptyRecordDraft: RecordDraft = {
  partition: undefined,
  key: { kind: "null", text: "" },
  value: { kind: "text", text: "" },
  headers: [],
};

/** Converts a part of an existing record. `bytes` must be complete. */
export function bytesToDraftPart(bytes: Uint8Array | null): RecordDraftPart {
  if (bytes === null) return { kind: "null", text: "" };
  const kind = guessDisplayFormat(bytes);
  const text = kind === "text" || kind === "json" ? decodeUtf8(bytes) : undefined;
  if (text !== undefined) return { kind: "text", text };
  return { kind: "hex", text: Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("") };
}

/** Returns undefined if the record names the schema in a header, or if the text is cut. */
export function draftFromSchemaValue(
  bytes: BytesPreview | null,
  headers: readonly HeaderDto[],
): RecordDraftPart | undefined {
  const text = bytes?.bySchema?.text;
  if (text === undefined || headers.some(({ name }) => /^__(key|value)_schema_id$/.test(name))) return undefined;
  return findJsonError(text) === undefined ? { kind: "schema", text } : undefined;
}

/**
 * The topic's latest schema can encode the same JSON as other bytes, and so as another key. A 64-bit integer can also
 * look like a value with a schema. A part counts as unedited if an edit was undone.
 */
export function restoreOriginalBytes(draft: RecordDraft, loaded: RecordDraft): RecordDraft {
  const restored = (part: RecordDraftPart, { kind, text, original }: RecordDraftPart): RecordDraftPart =>
    part.kind === kind && part.text === text ? (original ?? part) : part;
  return { ...draft, key: restored(draft.key, loaded.key), value: restored(draft.value, loaded.value) };
}

/** The text as a text area has it: each CR and CRLF is a line feed. */
export function normalizeLineEnds(text: string): string {
  return text.replaceAll(/\r\n?/g, "\n");
}

/** Applies an edit in a text area to the text. Other line breaks stay as they are, and new ones are like the first. */
export function applyTextAreaEdit(text: string, edited: string): string {
  if (!text.includes("\r")) return edited;
  const shown = normalizeLineEnds(text);
  const sameMax = Math.min(shown.length, edited.length);
  let [head, tail] = [0, 0];
  while (head < sameMax && shown[head] === edited[head]) head++;
  while (head + tail < sameMax && shown.at(-1 - tail) === edited.at(-1 - tail)) tail++;
  const characters = text.match(/\r\n|./gs) ?? [];
  const inserted = edited.slice(head, edited.length - tail).replaceAll("\n", /\r\n?|\n/.exec(text)?.[0] ?? "\n");
  return characters.slice(0, head).join("") + inserted + characters.slice(characters.length - tail).join("");
}

/** Hex shows the stored bytes of a decoded part that was not edited. */
export function changeDraftPartKind(
  { text, original }: RecordDraftPart,
  kind: RecordDraftPart["kind"],
): RecordDraftPart {
  return original?.kind === kind ? original : { kind, text };
}

/** Returns the mistake in a text that looks like JSON: it begins with an object or a list. */
export function findDraftJsonError({ kind, text }: RecordDraftPart): JsonSyntaxError | undefined {
  const looksLikeJson = kind === "text" && /^\s*(?:\{|\[\s*(?:["{[\]\d-]|true|false|null))/u.test(text);
  return looksLikeJson || kind === "schema" ? findJsonError(text) : undefined;
}

/** Encodes the part as Base64 for the server. Returns undefined if the text is not valid hex. */
export function encodeDraftPart({ kind, text }: RecordDraftPart): string | null | undefined {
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
): ShellCommand | undefined {
  const parts = [key, value, ...headers.map((header) => header.value)];
  const texts = [...parts.map(({ text }) => text), ...headers.map(({ name }) => name)];
  const isPlain = value.kind !== "null" && parts.every(({ kind }) => kind === "text" || kind === "null");
  if (partition !== undefined || !isPlain || texts.some((text) => /[\n\r]/u.test(text))) return undefined;
  if (key.text.includes("\t")) return undefined;
  const isHeaderPlain = headers.every(
    ({ name, value: { kind, text } }) => kind === "text" && !/[:,\t]/u.test(name) && !/[,\t]/u.test(text),
  );
  if (!isHeaderPlain) return undefined;
  const words = ["produce", topic];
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
