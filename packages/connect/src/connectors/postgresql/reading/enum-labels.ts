/** Finds labels of enumerations that were added, used and renamed between two surveys. The catalogue has no trace of them. */
import type { TypeVersion } from "../catalog/type-catalog.ts";
import type { PgoutputChange } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";

/** PostgreSQL's six dimensions, and the list around the value. */
const arrayDepthMax = 7;

export class EnumLabels {
  /** Those of the last survey, by the ids of enumerations, and of their domains and arrays. */
  #known = new Map<number, ReadonlySet<unknown>>();
  /** The other labels that changes have had since. */
  readonly #unknown = new Map<number, Set<unknown>>();

  get hasUnknown(): boolean {
    return this.#unknown.size > 0;
  }

  noteChange({ columns }: PostgresTableMapping, change: PgoutputChange): void {
    if (this.#known.size === 0 || change.type === "delete") return;
    for (const [index, { typeId, codec }] of columns.entries()) {
      const [known, text] = [this.#known.get(typeId), change.after[index]];
      if (known === undefined || codec === undefined || typeof text !== "string" || known.has(text)) continue;
      for (const label of [codec.read(text)].flat(arrayDepthMax))
        if (typeof label === "string" && !known.has(label))
          this.#unknown.set(typeId, (this.#unknown.get(typeId) ?? new Set()).add(label));
    }
  }

  /** Returns the ids of the types that lack a label which a change has had. */
  noteSurvey(types: ReadonlyMap<number, TypeVersion>): ReadonlySet<number> {
    this.#known = new Map([...types].flatMap(([id, { labels }]) => (labels === null ? [] : [[id, new Set(labels)]])));
    const renamed = [...this.#unknown].filter(([id, labels]) =>
      [...labels].some((each) => this.#known.get(id)?.has(each) === false),
    );
    this.#unknown.clear();
    return new Set(renamed.map(([id]) => id));
  }
}
