/** Writes settings to a .properties file that only its owner can read, because it may contain passwords. */
import { rename, writeFile } from "node:fs/promises";
import { retryWhileInUse } from "@samsa/env/platform";
import { stringify } from "dot-properties";

/** `heading`: a comment for the first line. The file is replaced atomically. */
export async function writeProperties(
  path: string,
  heading: string,
  settings: Iterable<readonly [string, string]>,
): Promise<void> {
  const temporary = `${path}.tmp`;
  const text = formatProperties([
    `# ${heading}`,
    ...Array.from(settings, ([key, value]): [string, string] => [key, value]),
  ]);
  await writeFile(temporary, text, { mode: 0o600, encoding: "latin1", flush: true });
  await retryWhileInUse(() => rename(temporary, path));
}

/** Strings become comments, pairs become settings. */
export function formatProperties(lines: readonly (string | [string, string])[]): string {
  return `${stringify([...lines], { keySep: "=", lineWidth: null })}\n`;
}
