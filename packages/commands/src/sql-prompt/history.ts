/** The statements of earlier sessions, one per line, in a file in the user's home directory. */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";

const entriesMax = 1000;

/** Returns the path in the platform's directory for application state. */
export function sqlHistoryPath(env: Readonly<Record<string, string | undefined>> = process.env): string {
  const directory = env.XDG_STATE_HOME ?? env.LOCALAPPDATA ?? join(homedir(), ".local", "state");
  return join(directory, "samsa", "sql-history");
}

/** If the file cannot be read or written, the prompt still works, without a saved history. */
export class SqlHistory {
  /** Newest first. */
  readonly entries: string[] = [];
  readonly #file: string;

  constructor(file: string) {
    this.#file = file;
    attempt(() => {
      const lines = readFileSync(file, "utf8").split("\n").filter(Boolean);
      this.entries.push(...lines.slice(-entriesMax).reverse());
      if (lines.length > 2 * entriesMax) writeFileSync(file, `${lines.slice(-entriesMax).join("\n")}\n`);
    });
  }

  add(statement: string): void {
    const entry = inOneLine(statement);
    // A string literal with a line feed cannot be stored in one line.
    if (entry.includes("\n") || entry === this.entries[0]) return;
    this.entries.unshift(entry);
    this.entries.splice(entriesMax);
    attempt(() => {
      mkdirSync(dirname(this.#file), { recursive: true });
      // Only the user may read the file, because statements may contain secrets.
      appendFileSync(this.#file, `${entry}\n`, { mode: 0o600 });
    });
  }
}

/** Matches strings and quoted names, which are kept, and whitespace and comments, which become a space. */
const parts = /'[^']*'|"[^"]*"|`[^`]*`|(?:\s|--[^\r\n]*|\/\*[\s\S]*?\*\/)+/g;

function inOneLine(statement: string): string {
  return statement.replace(parts, (part) => (/^['"`]/.test(part) ? part : " ")).trim();
}

function attempt(work: () => void): void {
  try {
    work();
  } catch {}
}
