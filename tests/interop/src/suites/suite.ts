/** A suite is a test file with what it needs, the brokers that it runs on, and the folders that it covers. */
import type { Prerequisite } from "../install.ts";

export interface Suite {
  readonly name: string;
  /** Folders or files, from the root. `npm test -- --changed` runs the suite if one of them has changed. */
  readonly covers: readonly string[];
  readonly needs: readonly Prerequisite[];
  readonly brokers: readonly ("samsa" | "apache-kafka")[];
  /** `.ci/run` runs it, on its first broker. */
  readonly core?: true;
  /** A long campaign, which only runs by name or with `npm run soak`. */
  readonly soak?: true;
  /** The end of its test file's path, without tier and extension, if it is not the suite's name. */
  readonly file?: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** Selects tests by their titles. */
  readonly only?: RegExp;
}

/** By default a suite needs only npm packages, and runs on Samsa. */
export interface SuiteRow extends Partial<Omit<Suite, "covers">> {
  readonly name: string;
  /** Adds the core suite `short-NAME` with these differences. */
  readonly short?: Partial<Pick<Suite, "needs" | "environment" | "only">>;
}

export const both = ["samsa", "apache-kafka"] as const;

export const isShortForm = ({ name }: Suite): boolean => name.startsWith("short-");

export function covering(covers: readonly string[], rows: readonly SuiteRow[]): Suite[] {
  return rows.flatMap(({ short, ...row }): Suite[] => {
    const suite: Suite = { covers, needs: [], brokers: ["samsa"], ...row };
    if (short === undefined) return [suite];
    return [suite, { file: row.name, ...suite, ...short, name: `short-${row.name}`, brokers: ["samsa"], core: true }];
  });
}
