/** Reads Java .properties files, the format of broker and client configurations. */

import { isAscii, isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { messageOf } from "@samsa/env";
import { parseLines } from "dot-properties";
import { StartError } from "../calling/start-error.ts";
import { decodeTextFile } from "./file-text.ts";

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

/**
 * Returns the properties of the file, without resolving references. Without a byte-order mark, the encoding is that of
 * `unmarked`: Latin-1 for Java's files. Throws `StartError`.
 */
export function readProperties(
  file: string,
  unmarked: "utf-8" | "latin1" = "latin1",
  warn: (message: string) => void = warnOnce,
): ReadonlyMap<string, string> {
  try {
    const content = readFileSync(file);
    const text = decodeTextFile(content, unmarked);
    if (!isAscii(content) && text === content.toString("latin1"))
      for (const key of keysWithUtf8(text))
        warn(
          `${file}: the value of ${key} looks like UTF-8, but is read as Latin-1, as in Java. Write characters beyond ASCII as \\uXXXX escapes.`,
        );
    return parseProperties(text);
  } catch (error) {
    throw new StartError(`${file} cannot be read: ${messageOf(error)}`);
  }
}
