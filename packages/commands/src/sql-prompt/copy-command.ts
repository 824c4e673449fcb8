/** COPY and `\copy`: the data passes between the server and a file, the script, or the standard input or output. */
import { closeSync, openSync, statSync, writeFileSync } from "node:fs";
import { messageOf } from "@samsa/env";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import type { SqlPromptScreen } from "./screen.ts";
import { readFileAsUtf8 } from "./script-reader.ts";
import type { SqlRestClient, SqlSessionState } from "./sql-service.ts";

export interface CopyCommand {
  /** With STDIN or STDOUT. */
  readonly statement: string;
  readonly isLoad: boolean;
  /** `stdin` is the script itself, and `pstdin` always the standard input. */
  readonly data: { readonly path: string } | "stdin" | "pstdin" | "stdout";
}

const quotedOrWord =
  /\bE'(?:\\.|''|[^'\\])*'|'(?:''|[^'])*'|"[^"]*"|\$(\w*)\$.*?\$\1\$|--[^\n]*|\/\*.*?\*\/|[()]|\w+/gis;

/** Takes COPY or `\copy`. A file of COPY is left to the server, which refuses it. */
export function parseCopyCommand(text: string): CopyCommand {
  const isLocal = text.startsWith("\\");
  const statement = isLocal ? text.slice(1) : text;
  const direction = findDirection(statement);
  if (direction === undefined) return { statement, isLoad: false, data: "stdout" };
  const isLoad = direction[0].toUpperCase() === "FROM";
  const head = statement.slice(0, direction.index + direction[0].length);
  const [, quoted, bare = "", options] =
    /^\s*(?:'((?:''|[^'])*)'|([^\s;(]*))(.*)/s.exec(statement.slice(head.length)) ?? [];
  const standard = isLoad ? (/^pstdin$/i.test(bare) ? "pstdin" : "stdin") : "stdout";
  const isStandard = /^p?std(?:in|out)$/i.test(bare);
  if (!isLocal)
    return isStandard ? { statement, isLoad, data: standard } : { statement, isLoad: false, data: "stdout" };
  if (/^program$/i.test(bare)) throw new StartError("\\copy with a program is not supported. Use a pipe and pstdin.");
  const path = quoted?.replaceAll("''", "'") ?? bare;
  if (path === "") throw new StartError("\\copy needs a file.");
  return {
    statement: `${head} ${isLoad ? "STDIN" : "STDOUT"} ${options}`,
    isLoad,
    data: isStandard ? standard : { path },
  };
}

/** The FROM or TO outside of parentheses. */
function findDirection(statement: string): RegExpExecArray | undefined {
  let depth = 0;
  for (const match of statement.matchAll(quotedOrWord)) {
    if (match[0] === "(") depth++;
    else if (match[0] === ")") depth--;
    else if (depth === 0 && /^(?:from|to)$/i.test(match[0])) return match;
  }
  return undefined;
}

interface CopyContext {
  readonly service: SqlRestClient;
  readonly state: SqlSessionState;
  readonly screen: SqlPromptScreen;
  readonly signal: AbortSignal;
  readonly openInput: (name: "stdin" | "pstdin") => AsyncIterable<Uint8Array>;
}

export async function runCopyCommand({ statement, isLoad, data }: CopyCommand, context: CopyContext): Promise<void> {
  const { service, state, screen, signal, openInput } = context;
  const path = typeof data === "object" ? resolveFromCallerDirectory(data.path) : undefined;
  if (isLoad && path !== undefined) withFileErrors(path, () => statSync(path));
  const input = !isLoad ? undefined : path === undefined ? openInput(data as "stdin" | "pstdin") : readFileAsUtf8(path);
  let file: number | undefined;
  // A refused export does not empty its file.
  const writeFile = (target: string, bytes: Buffer): void =>
    withFileErrors(target, () => {
      file ??= openSync(target, "w");
      writeFileSync(file, bytes);
    });
  try {
    for await (const event of service.copy(statement, input, state, signal))
      if ("warning" in event) screen.writeMessage(`Warning: ${event.warning}`);
      else if (path !== undefined && !isLoad) {
        writeFile(path, "data" in event ? event.data : Buffer.alloc(0));
        if ("tag" in event) showTag(event.tag, screen);
      } else if ("data" in event) await screen.writeBytes(event.data);
      else if (isLoad) showTag(event.tag, screen);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

function showTag(tag: string, screen: SqlPromptScreen): void {
  screen.write(`${screen.isJson ? JSON.stringify({ command: "COPY", rowCount: Number(tag.slice(5)) }) : tag}\n`);
}

function withFileErrors(path: string, work: () => unknown): void {
  try {
    work();
  } catch (cause) {
    throw new StartError(`${path} cannot be used: ${messageOf(cause)}`, { cause });
  }
}
