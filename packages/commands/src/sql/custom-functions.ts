/**
 * Loads user-defined functions: each file of a directory is a module, which exports the results of `scalar`, `aggregate`
 * and similar functions.
 */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf } from "@samsa/env";
import { isSqlFunction, type SqlFunction } from "@samsa/sql";
import { StartError } from "../calling/start-error.ts";

const moduleName = /\.(?:[cm]?js|[cm]?ts)$/;
const notMeant = /\.(?:test|spec|d)\.[cm]?[jt]s$/;

/** Throws a StartError that names the file and what is wrong with it. */
export async function loadCustomFunctions(directory: string): Promise<SqlFunction[]> {
  const functions: SqlFunction[] = [];
  for (const name of filesOf(directory)) {
    const path = join(directory, name);
    const exported = await exportsOf(path);
    const found = Object.values(exported).filter(isSqlFunction);
    if (found.length === 0)
      throw new StartError(
        `${path} exports no function. Expected for example: export const double = scalar("DOUBLE", …)`,
      );
    functions.push(...found);
  }
  return functions;
}

function filesOf(directory: string): string[] {
  try {
    return readdirSync(directory)
      .filter((name) => moduleName.test(name) && !notMeant.test(name))
      .sort();
  } catch (error) {
    throw new StartError(`The directory of functions cannot be read: ${messageOf(error)}`);
  }
}

async function exportsOf(path: string): Promise<object> {
  try {
    return (await import(pathToFileURL(path).href)) as object;
  } catch (error) {
    throw new StartError(`${path} cannot be loaded: ${messageOf(error)}`);
  }
}
