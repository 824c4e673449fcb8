/** Keeps a query's problems in a JSON file beside its state, so that they outlast a restart of the server. */
import { type FileSystem, type Logger, messageOf } from "@samsa/env";
import { createProblem, isProblemCode, type Problem } from "@samsa/health/problems";

export class ProblemFile {
  readonly #files: FileSystem;
  readonly #logger: Logger;
  readonly #directory: string;
  readonly #path: string;
  /** Whose problems they are: the cluster, and the text of the query. */
  #origin: { readonly clusterId: string | null; readonly statement: string } | undefined;
  #writing = Promise.resolve();

  constructor(files: FileSystem, logger: Logger, directory: string) {
    this.#files = files;
    this.#logger = logger;
    this.#directory = directory;
    this.#path = `${directory}/problems.json`;
  }

  /** Resolves when all writes have ended. */
  get written(): Promise<void> {
    return this.#writing;
  }

  /**
   * Ignores the problems of another cluster's query, which can have had the same id and directory. Also ignores the
   * errors in rows if the statement has changed, because that is their remedy.
   */
  async read(clusterId: string | null, statement: string): Promise<Problem[]> {
    this.#origin = { clusterId, statement };
    try {
      if ((await this.#files.status(this.#path)) === undefined) return [];
      const text = (await this.#files.readWhole(this.#path)).toString();
      const stored: { clusterId: string | null; statement: string; problems: Problem[] } = JSON.parse(text);
      if (stored.clusterId !== clusterId) return [];
      const known = stored.problems.filter(
        ({ code }) => isProblemCode(code) && (code !== "row-errors" || stored.statement === statement),
      );
      return known.map(({ code, subject, details }) => createProblem(code, subject, ...details));
    } catch (error) {
      this.#logger.warn(`The problems in ${this.#path} cannot be read: ${messageOf(error)}`);
      return [];
    }
  }

  write(problems: readonly Problem[]): void {
    this.#writing = this.#writing
      .then(() => this.#files.makeDirectory(this.#directory))
      .then(() => this.#files.replace(this.#path, JSON.stringify({ ...this.#origin, problems })))
      .catch((error) => this.#logger.warn(`The problems are not stored in ${this.#path}: ${messageOf(error)}`));
  }
}
