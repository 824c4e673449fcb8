/** Finds labels of enumerations that were added, used and renamed between two surveys, also if the name is in use again. */
import type { TypeVersion } from "../catalog/type-catalog.ts";
import type { PgoutputChange } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";

/** PostgreSQL's six dimensions, and the list around the value. */
const arrayDepthMax = 7;

type Labels = ReadonlyMap<string, string | null>;

/** Whether the label is missing, or has got its name after the transaction began. Ids wrap around. */
function isUnknownLabel(labels: Labels, label: string, transactionId: number): boolean {
  const writer = labels.get(label);
  return writer === undefined || (writer !== null && ((Number(writer) - transactionId) | 0) > 0);
}

export class EnumLabels {
  /** Those of the last survey, by the ids of enumerations, and of their domains and arrays. */
  #known = new Map<number, Labels>();
  /** The other labels that changes have had since, each with its first transaction. */
  readonly #unknown = new Map<number, Map<string, number>>();

  get hasUnknown(): boolean {
    return this.#unknown.size > 0;
  }

  noteChange({ columns }: PostgresTableMapping, change: PgoutputChange, transactionId: number): void {
    if (this.#known.size === 0 || change.type === "delete") return;
    for (const [index, { typeId, codec }] of columns.entries()) {
      const [known, text] = [this.#known.get(typeId), change.after[index]];
      if (known === undefined || codec === undefined || typeof text !== "string") continue;
      if (!isUnknownLabel(known, text, transactionId)) continue;
      for (const label of [codec.read(text)].flat(arrayDepthMax)) {
        if (typeof label !== "string" || !isUnknownLabel(known, label, transactionId)) continue;
        const unknown = this.#unknown.get(typeId) ?? new Map<string, number>();
        this.#unknown.set(typeId, unknown.set(label, unknown.get(label) ?? transactionId));
      }
    }
  }

  /** Returns the ids of the types that lack a label which a change has had. */
  noteSurvey(types: ReadonlyMap<number, TypeVersion>): ReadonlySet<number> {
    this.#known = new Map([...types].flatMap(([id, { labels }]) => (labels === null ? [] : [[id, new Map(labels)]])));
    const renamed = [...this.#unknown].filter(([id, labels]) => {
      const known = this.#known.get(id);
      return known !== undefined && [...labels].some(([label, first]) => isUnknownLabel(known, label, first));
    });
    this.#unknown.clear();
    return new Set(renamed.map(([id]) => id));
  }
}
