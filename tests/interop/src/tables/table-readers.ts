/** DuckDB, pyiceberg and Spark, which read tables in programs that stay open. */
import { once } from "node:events";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { paths } from "../install.ts";
import { startDaemon } from "../processes.ts";

export interface TableQuery {
  readonly engine: "duckdb" | "pyiceberg";
  /** The address of the catalog; or `folder`, for the files alone. */
  readonly catalog?: string;
  readonly folder?: string;
  /** For pyiceberg with a catalog. */
  readonly table?: string;
  /** For pyiceberg: the query reads the entries of the manifests instead of the rows. */
  readonly entries?: true;
  readonly sql: string;
  readonly access?: unknown;
}

export interface TableReaders<Query = TableQuery> extends AsyncDisposable {
  /** Returns the rows. Rejects with the reader's error. */
  query(query: Query): Promise<readonly (readonly unknown[])[]>;
}

const programs = join(import.meta.dirname, "..", "..", "clients");

export function openReaders(): TableReaders {
  return openProgram(paths.tablesPython, [join(programs, "tables.py")]);
}

/** The catalog is called `samsa`. */
export function openSpark(catalog: string): TableReaders<Pick<TableQuery, "sql">> {
  const javaHome = join(paths.sparkJava, "lib", "jvm");
  return openProgram(paths.sparkPython, [join(programs, "spark.py"), catalog, paths.sparkLibs, javaHome]);
}

function openProgram<Query>(python: string, args: readonly string[]): TableReaders<Query> {
  const daemon = startDaemon(python, args, { cwd: tmpdir(), keepsInput: true });
  const { stdin, stdout } = daemon.process;
  if (stdin === null || stdout === null) throw new Error("the readers have no input or output");
  const lines = createInterface(stdout);
  const ended = once(daemon.process, "close").then(() => {
    throw new Error(daemon.output());
  });
  ended.catch(() => {});
  return {
    async query(query) {
      stdin.write(`${JSON.stringify(query)}\n`);
      const [line] = (await Promise.race([once(lines, "line"), ended])) as [string];
      const { rows, error } = JSON.parse(line) as { readonly rows: unknown[][]; readonly error?: string };
      if (error !== undefined) throw new Error(error);
      return rows;
    },
    async [Symbol.asyncDispose]() {
      await daemon.end("SIGKILL");
    },
  };
}
