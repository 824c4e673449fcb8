/** When the catalog is surveyed: regularly, and at once if a boundary would otherwise miss a change of it. */
import {
  hasSchemaPublications,
  readCatalogVersion,
  readSnapshot,
  readTableIdentities,
} from "../catalog/catalog-versions.ts";
import type { Queries } from "../connections/statements.ts";

/** The tables and partitions that a survey has found. */
export interface TableIdentities {
  readonly relationIds: readonly number[];
  /** Those without the partitions. */
  readonly tableIds: readonly number[];
  readonly version: string;
}

export interface Survey {
  /** It counts from 1 in each run. */
  readonly number: number;
  readonly identities: TableIdentities;
  /** That of the catalog before the survey. */
  readonly catalogVersion: string;
}

export class SurveySchedule {
  /** The last one that has ended. */
  last: Survey = { number: 0, identities: { relationIds: [], tableIds: [], version: "" }, catalogVersion: "" };
  readonly #database: Queries;
  #hasSchemaPublications: boolean | undefined;
  /** The version is from after the snapshot, so it holds while the database has that one. */
  #known: { readonly state: string; readonly version: string } | undefined;
  #begunCount = 0;
  #request = Promise.withResolvers<void>();

  constructor(database: Queries) {
    this.#database = database;
  }

  /** Resolves when a survey is needed before its time. */
  async nextRequest(): Promise<void> {
    await this.#request.promise;
    this.#request = Promise.withResolvers();
  }

  /** Returns the function to call at its end. */
  async begin(): Promise<(identities: TableIdentities) => void> {
    const number = ++this.#begunCount;
    const catalogVersion = await this.#readVersion(this.last);
    return (identities) => {
      this.last = { number, identities, catalogVersion };
    };
  }

  /** Returns the number of the first survey that has all changes of the catalog from before the call. */
  async probe(): Promise<number> {
    const { last } = this;
    return (await this.#readVersion(last)) === last.catalogVersion ? last.number : this.#requestSurvey();
  }

  /** Whether the survey's tables are still the same. */
  async confirm(survey: Survey): Promise<boolean> {
    const { relationIds, version } = survey.identities;
    if ((await readTableIdentities(this.#database, relationIds)) === version) return true;
    if (survey === this.last) this.#requestSurvey();
    return false;
  }

  #requestSurvey(): number {
    this.#request.resolve();
    return this.#begunCount + 1;
  }

  async #readVersion({ identities: { tableIds } }: Survey): Promise<string> {
    const snapshot = await readSnapshot(this.#database);
    const state = `${snapshot} ${tableIds}`;
    if (snapshot !== undefined && this.#known?.state === state) return this.#known.version;
    this.#hasSchemaPublications ??= await hasSchemaPublications(this.#database);
    const version = await readCatalogVersion(this.#database, tableIds, this.#hasSchemaPublications);
    this.#known = { state, version };
    return version;
  }
}
