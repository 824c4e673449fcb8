/** The variables of a project, from the files that Next.js, dotenv and Prisma read in development. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { decodeTextLeniently, messageOf } from "@samsa/env";
import { parse } from "dotenv";

export type Variables = Readonly<Record<string, string | undefined>>;

export interface VariableSource {
  /** A file, or "the environment". */
  readonly name: string;
  readonly variables: Variables;
}

/** An earlier one overrides a later one. */
export const envFileNames = [".env.development.local", ".env.local", ".env.development", ".env", "prisma/.env"];

/** Python's virtual environments are often a directory `.env`. */
const absentCodes: ReadonlySet<unknown> = new Set(["ENOENT", "EISDIR", "ENOTDIR"]);

/** Throws `StartError` if a file cannot be read. */
export function readVariableSources(directory: string, environment: Variables): VariableSource[] {
  const files = envFileNames.flatMap((name): VariableSource[] => {
    try {
      return [{ name, variables: parse(decodeTextLeniently(readFileSync(join(directory, name))).text) }];
    } catch (error) {
      if (absentCodes.has((error as NodeJS.ErrnoException).code)) return [];
      throw new StartError(`${name} cannot be read: ${messageOf(error)}`);
    }
  });
  return [{ name: "the environment", variables: environment }, ...files];
}

const reference = /\\\$|\$\{(\w+)(?::?-((?:[^{}]|\{[^{}]*\})*))?\}|\$([A-Za-z_]\w*)/g;

/**
 * Returns the value that the project gets, with `${NAME}`, `${NAME:-default}` and `$NAME` replaced. A `$NAME` that is not
 * set stays, because it is a part of a password. Throws `StartError` for such a `${NAME}`.
 */
export function expandVariable(
  name: string,
  sources: readonly VariableSource[],
  outer: readonly string[] = [],
): string | undefined {
  const source = sources.find(({ variables }) => variables[name]);
  const value = source?.variables[name];
  // The shell has expanded those of the environment.
  if (value === undefined || !envFileNames.includes(source?.name ?? "")) return value;
  if (outer.includes(name)) throw new StartError(`${name} in ${source?.name} refers to itself.`);
  const expand = (text: string): string =>
    text.replace(reference, (whole, braced?: string, fallback?: string, bare?: string) => {
      if (whole === "\\$") return "$";
      const found = expandVariable(braced ?? bare ?? "", sources, [...outer, name]);
      if (found !== undefined || braced === undefined) return found ?? whole;
      if (fallback !== undefined) return expand(fallback);
      if (sources.some(({ variables }) => variables[braced] === "")) return "";
      throw new StartError(`${name} in ${source?.name} uses ${braced}, which is not set.`);
    });
  return expand(value);
}
