/** Reads Java .properties files, the format of broker and client configurations. */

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

/**
 * Returns the properties of the file, without resolving references. Without a byte-order mark, the encoding is that of
 * `unmarked`: Latin-1 for Java's files. Throws `StartError`.
 */
export function readProperties(file: string, unmarked: "utf-8" | "latin1" = "latin1"): ReadonlyMap<string, string> {
  try {
    return parseProperties(decodeTextFile(readFileSync(file), unmarked));
  } catch (error) {
    throw new StartError(`${file} cannot be read: ${messageOf(error)}`);
  }
}
