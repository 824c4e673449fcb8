/** MODIFY COLUMN converts stored values without row events. The types before and after it show whether they can differ. */
import type { SourceContext } from "../../../connector/context.ts";
import type { InternalSourceContext } from "../../../connector/internal-source-context.ts";
import type { SourceBatch } from "../../../connector/records.ts";
import { SnapshottedTables } from "../../debezium/known-tables.ts";
import { labelsIn } from "../catalog.ts";
import type { MysqlColumn } from "../records/table-mapping.ts";

type TypesByColumn = readonly (readonly [column: string, type: string])[];

export class ColumnTypeHistory {
  readonly #context: InternalSourceContext;
  readonly #stored: SnapshottedTables<TypesByColumn>;
  readonly #types: Map<string, TypesByColumn>;
  readonly #compared = new Set<string>();
  readonly #onOutdated: (table: string, detail: string, outdated: "keys" | "values") => void;
  #isStored = true;

  constructor(
    context: Pick<SourceContext<never>, "offsetOf"> & InternalSourceContext,
    prefix: string,
    onOutdated: (table: string, detail: string, outdated: "keys" | "values") => void,
  ) {
    this.#onOutdated = onOutdated;
    this.#context = context;
    this.#stored = new SnapshottedTables(context, prefix, "column types");
    this.#types = new Map(this.#stored.tables);
  }

  /** Each run compares all tables once, because the previous one may have ended right after a statement. */
  isCompared(table: string): boolean {
    return this.#compared.has(table);
  }

  /** Takes the columns of the catalog. */
  note(table: string, columns: readonly MysqlColumn[]): void {
    const earlier = new Map(this.#types.get(table));
    for (const {
      name,
      type: { text },
      keyPosition,
    } of columns) {
      const before = earlier.get(name) ?? text;
      if (before === text) continue;
      const detail = `The column ${table}.${name} has changed from ${before} to ${text} without row events.`;
      const isKept = keepsAllValues(before, text);
      const hasOtherSchema = this.#context.hasKeySchemas === true && !/^var/.test(text);
      if (keyPosition >= 0 && (!isKept || hasOtherSchema)) this.#onOutdated(table, detail, "keys");
      else if (!isKept) this.#onOutdated(table, detail, "values");
    }
    this.#types.set(
      table,
      columns.map(({ name, type }) => [name, type.text]),
    );
    this.#compared.add(table);
    this.#isStored = false;
  }

  store(known: ReadonlyMap<string, unknown>): SourceBatch[] {
    if (this.#isStored) return [];
    this.#isStored = true;
    return this.#stored.store(new Map([...this.#types].filter(([table]) => known.has(table))));
  }
}

/** Takes two values of COLUMN_TYPE. */
export function keepsAllValues(before: string, after: string): boolean {
  if (/^(?:enum|set)\(/.test(before)) {
    const labels = labelsIn(after);
    // The text of a set has its labels in the order of the type.
    const isKept = (label: string, at: number) =>
      before.startsWith("set") ? labels[at] === label : labels.includes(label);
    return before[0] === after[0] && labelsIn(before).every(isKept);
  }
  const [[family, ...limits], [newFamily, ...newLimits]] = [capacityOf(before), capacityOf(after)];
  return family === newFamily && limits.every((limit, at) => limit <= (newLimits[at] ?? 0));
}

const bitsBySize: Readonly<Record<string, number>> = { tiny: 8, small: 16, medium: 24, long: 32, big: 64 };

/** A type has all values of another one of its family if none of its limits is lower. */
function capacityOf(type: string): readonly [family: string, ...limits: number[]] {
  const [, size = "", base, first = "0", second = "0"] =
    /^(tiny|small|medium|long|big)?([a-z]+)(?:\((\d+)(?:,(\d+))?\))?/.exec(type) ?? [];
  const [length, scale, sign] = [Number(first), Number(second), Number(!type.includes("unsigned"))];
  switch (base) {
    case "int":
      return [base, (bitsBySize[size] ?? 32) - sign, sign];
    case "decimal":
      return [base, length - scale, scale, sign];
    case "char":
    case "varchar":
      // CHAR drops trailing spaces.
      return ["text", length, Number(base === "varchar")];
    case "varbinary":
      return ["blob", length, 1];
    case "text":
    case "blob":
      return [base, 2 ** (bitsBySize[size] ?? 16) - 1, 1];
    case "time":
    case "datetime":
    case "timestamp":
      return [base, length];
    default:
      return [type];
  }
}
