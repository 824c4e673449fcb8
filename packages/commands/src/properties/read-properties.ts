/** Reads Java .properties files, the format of broker and client configurations. */

import { isAscii, isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import {
  decodeTextLeniently,
  detectUnicodeEncoding,
  encodingFromBom,
  messageOf,
  withLineFeeds,
  withPlainSpaces,
} from "@samsa/env";
import { parseLines } from "dot-properties";
import { StartError } from "../calling/start-error.ts";
import { literalLibrdkafkaValues } from "./librdkafka-keys.ts";

/** Parses the text like java.util.Properties; the last of repeated keys wins. */
export function parseProperties(text: string): Map<string, string> {
  const pairs = new Map<string, string>();
  for (const line of parseLines(text)) {
    if (typeof line === "string") continue;
    const [name = "", value = ""] = line;
    pairs.set(name, value);
  }
  return pairs;
}

/** Escapes are disabled, because they are not bytes of the file. */
function keysWithUtf8(latin1: string): string[] {
  return [...parseProperties(latin1.replaceAll("\\u", "\\_"))].flatMap(([key, value]) => {
    const bytes = Buffer.from(value, "latin1");
    return !isAscii(bytes) && isUtf8(bytes) ? [key] : [];
  });
}

const warningsMax = 1000;
const warned = new Set<string>();

/** A command may read its file several times. */
function warnOnce(message: string): void {
  if (warned.has(message) || warned.size >= warningsMax) return;
  warned.add(message);
  process.stderr.write(`Warning: ${message}\n`);
}

export interface ReadPropertiesOptions {
  /**
   * The encoding of a file without a byte-order mark. `latin1`, the default, is for the files of brokers and clients,
   * whose passwords must be read as Kafka's programs read them. `detected` is UTF-8 if that is valid, or else Latin-1.
   */
  readonly unmarked?: "latin1" | "detected" | "utf-8";
  /** For separators and secrets, which may end with a space. */
  readonly keepsSpaces?: boolean;
  readonly warn?: (message: string) => void;
}

/** Returns the properties of the file, without resolving references. Throws `StartError`. */
export function readProperties(file: string, options: ReadPropertiesOptions = {}): ReadonlyMap<string, string> {
  const { warn = warnOnce } = options;
  try {
    return decodeProperties(readFileSync(file), { ...options, warn: (message) => warn(`${file}: ${message}`) });
  } catch (error) {
    throw new StartError(`${file} cannot be read: ${messageOf(error)}`);
  }
}

/** Throws an Error for invalid bytes outside of comments. */
export function decodeProperties(
  content: Buffer,
  { unmarked = "latin1", keepsSpaces = false, warn }: ReadPropertiesOptions,
): Map<string, string> {
  const unicode = decodeTextLeniently(content);
  const mayBeLatin1 =
    unmarked !== "utf-8" && encodingFromBom(content) === undefined && detectUnicodeEncoding(content) === "utf-8";
  const written = mayBeLatin1 && !unicode.isValid ? withLineFeeds(content.toString("latin1")) : unicode.text;
  const text = keepsSpaces ? written : withoutStraySpaces(written);
  const properties = parseProperties(text);
  const invalid = [...properties].find((pair) => !unicode.isValid && pair.join().includes("\ufffd"));
  if (invalid !== undefined) throw new Error(`${invalid[0]} is not valid UTF-8. Save the file as UTF-8.`);
  if (unmarked !== "latin1") return properties;
  const literal = literalLibrdkafkaValues(text);
  if (!mayBeLatin1 || isAscii(content)) return new Map([...properties, ...literal]);
  const latin1 = unicode.isValid ? Buffer.from(text).toString("latin1") : text;
  for (const key of keysWithUtf8(latin1).filter((each) => !literal.has(each)))
    warn?.(
      `the value of ${key} looks like UTF-8, but is read as Latin-1, as in Java. Write characters beyond ASCII as \\uXXXX escapes.`,
    );
  return new Map([...parseProperties(latin1), ...literal]);
}

/** Removes trailing spaces unless they are escaped, and replaces no-break spaces around keys and in logins. */
function withoutStraySpaces(text: string): string {
  const lines = text.split("\n").map((line) => {
    const trimmed = line.trimEnd().endsWith("\\") ? line : line.trimEnd();
    return trimmed.replace(/^\s*[^\s=:]*\s*[=:]?\s*/, withPlainSpaces);
  });
  return lines.join("\n").replace(/jaas\.config(?:\\\n|.)*/g, withPlainSpaces);
}
