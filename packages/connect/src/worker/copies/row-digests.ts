/** Reduces the rows of a source, of its topic and of a copy to a name, and a hash for each column. */
import { getOwnField, type PlainObject, placeholderPredicate } from "@samsa/values";
import type { SourceRecord } from "../../connector/index.ts";
import type { ComparedColumn, ComparedTable, CopiedRows, StoredRow } from "../../connector/rows/comparable.ts";
import type { Row, RowChange } from "../../connector/rows/row-change.ts";
import { type Canonicalizer, createCanonicalizer, type Notation } from "./canonical-values.ts";
import type { CopyRow, RowVersion, SourceRow } from "./compare-table.ts";
import { hashOf } from "./row-buckets.ts";

type Side = Notation["side"];
type Texts = readonly (string | null)[];

export class RowDigests {
  /** The columns whose times have more digits than the copy can have. */
  readonly cutColumns = new Set<string>();
  readonly #columns: readonly ComparedColumn[];
  readonly #copy: CopiedRows;
  /** The positions of the key's columns, or of all if there is no key. */
  readonly #identity: readonly number[];
  readonly #values: Record<Side, readonly Canonicalizer[]>;
  readonly #keys: Record<Side, readonly Canonicalizer[]>;
  readonly #isPlaceholder: (value: unknown) => boolean;

  constructor({ columns, key }: ComparedTable, copy: CopiedRows, placeholder: string | undefined) {
    const identity = key.length > 0 ? key : columns;
    const { form, cutsTimes } = copy;
    const valuesOf = (side: Side): Canonicalizer[] =>
      columns.map(({ name, schema, sqlType }) => {
        const onCutTime = cutsTimes ? () => this.cutColumns.add(name) : undefined;
        return createCanonicalizer(schema, { form, side, onCutTime, isJsonParsed: sqlType === "jsonb" });
      });
    const keysOf = (side: Side): Canonicalizer[] =>
      identity.map(({ schema }) => createCanonicalizer(schema, { form, side }));
    this.#columns = columns;
    this.#copy = copy;
    this.#identity = identity.map((column) => columns.indexOf(column));
    this.#values = { source: valuesOf("source"), copy: valuesOf("copy") };
    this.#keys = { source: keysOf("source"), copy: keysOf("copy") };
    this.#isPlaceholder = placeholderPredicate(placeholder);
  }

  /** `name`: the row's name, if the copy has its own names. */
  ofSource(record: SourceRecord, name: string | undefined): SourceRow {
    const key = record.key?.value as PlainObject | undefined;
    const after = (record.value.value as PlainObject | null)?.after ?? key;
    // Debezium's envelope has a document of MongoDB in place of a row.
    const row = typeof after === "string" ? { ...key, document: after } : (after as PlainObject);
    const values = this.#ofSource(this.#columns.map((column) => getOwnField(row, column.name)));
    const texts = this.#textsOf(values, "source");
    const size = texts.reduce((sum, text) => sum + (text?.length ?? 0), 0);
    return { name: name ?? this.#nameOf(this.#keyOf(values), "source"), hashes: texts.map(hashOf), record, size };
  }

  ofCopy({ values, name, key = this.#keyOf(values), keyTexts, isUnfit, mayBeForeign }: StoredRow): CopyRow {
    const hashes = this.#textsOf(values, "copy").map(hashOf);
    if (isUnfit) hashes.push(0);
    return { name: name ?? this.#nameOf(key, "copy"), hashes, keyTexts, mayBeForeign };
  }

  ofChange({ key, row, before }: RowChange, name: string | undefined): RowVersion[] {
    const valuesOf = (given: Row): readonly unknown[] =>
      this.#ofSource(this.#columns.map(({ name, alias }) => (given.get(name) ?? given.get(alias))?.value));
    const nameOf = (values: readonly unknown[]): string | undefined => {
      const identity = this.#keyOf(values);
      return identity.includes(undefined) ? undefined : this.#nameOf(identity, "source");
    };
    if (key === undefined) {
      const rows = [before ?? [], row ?? []].flat();
      return rows.length === 0 ? [{ name: undefined }] : rows.map((each) => ({ name: nameOf(valuesOf(each)) }));
    }
    const values = valuesOf(row ?? key);
    const texts = row === undefined ? [] : this.#textsOf(values, "source");
    const hashes = texts.map((text, at) => (this.#isPlaceholder(values[at]) ? undefined : hashOf(text)));
    return [{ name: name ?? nameOf(values), hashes }];
  }

  keyTextsOf(name: string): readonly string[] {
    return this.#copy.names?.keyOf(name) ?? (JSON.parse(name) as Texts).map(String);
  }

  #ofSource(values: readonly unknown[]): readonly unknown[] {
    return this.#copy.rewriteSource?.(values) ?? values;
  }

  #keyOf(values: readonly unknown[]): unknown[] {
    return this.#identity.map((at) => values[at]);
  }

  #textsOf(values: readonly unknown[], side: Side): Texts {
    return this.#values[side].map((textOf, at) => textOf(values[at]));
  }

  #nameOf(key: readonly unknown[], side: Side): string {
    return JSON.stringify(this.#keys[side].map((textOf, at) => textOf(key[at])));
  }
}
