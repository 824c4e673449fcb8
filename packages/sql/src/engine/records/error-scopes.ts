/**
 * Finds the *scope* of an error in a view: the rows and columns of the view's result that the error can make wrong. A
 * scope is the damage at the root of the view's plan (`damage.ts`), with the names of the view's columns, in a form
 * that a progress record can carry. An error without a scope can be anywhere in the result.
 */

import type { ErrorScope, FailedRows } from "@samsa/client/internals";
import { memoize } from "../../common/memoize.ts";
import { shortened } from "../../common/values/readable-text.ts";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { formatSqlValue } from "../../common/values/value-text.ts";
import { rowLayoutOf } from "../../language/planning/read-source.ts";
import type { StandardPlan } from "../../language/postgresql/plan-query.ts";
import {
  type Damage,
  damageOfExpression,
  damageOfResult,
  type Place,
  placesOf,
} from "../../language/postgresql/relations/damage.ts";
import type { Relation, Scan } from "../../language/postgresql/relations/relation.ts";
import { type Column, isSubset, type Scalar, tupleType } from "../../language/postgresql/relations/scalar.ts";
import { inputsOf } from "../../language/postgresql/relations/traverse.ts";
import { type DataSource, scaledColumnsOf } from "../../language/sources/source.ts";
import { decodeRowBytes } from "../../storage/formats/read-row.ts";
import { encodeRowBytes } from "../../storage/formats/write-row.ts";

/** The row for which an expression, or the call that computes a column, has failed. */
export interface FailedRow {
  readonly subject: Scalar | Column;
  readonly layout: readonly Column[];
  readonly row: Row;
}

/** The values of a record that could be read, by their positions in the layout of `ReadNode`. */
export type KnownValues = ReadonlyMap<number, SqlValue>;

export interface SourceFailure extends FailedRows {
  /** The topic of the view or table in whose rows a query can meet the failure. */
  readonly topic: string;
}

type ScanPlace = Place & { readonly node: Scan };

/** A longer value is left out of a scope. */
const encodedLengthMax = 200;
const shownColumnsMax = 4;
const shownLengthMax = 60;

export class ErrorScopes {
  readonly #plan: StandardPlan;
  readonly #view: DataSource;

  constructor(plan: StandardPlan, view: DataSource) {
    this.#plan = plan;
    this.#view = view;
  }

  ofRow(failed: FailedRow): ErrorScope | undefined {
    const sites = this.#sitesOf(failed.subject);
    const damages = sites.map(({ place, column, columnOf }) => {
      const known = failed.layout.flatMap((own, at) => {
        const twin = columnOf(own);
        return twin === undefined ? [] : [[twin, failed.row[at] ?? null] as const];
      });
      return damageOfResult(place, damageOfExpression(place.node, new Map(known), column));
    });
    return sites.length === 0 ? undefined : this.#scopeOf(damages);
  }

  /** The scope of a source's row that the view lacks, or has with a wrong value. */
  ofRecord(source: DataSource, values: KnownValues): ErrorScope | undefined {
    if (this.#view.stored === undefined) return this.#ofScans(source.topic, (scan) => damageOfValues(scan, values));
    const names = rowLayoutOf(source);
    const keys = source.columns.filter(({ role }) => role === "key");
    return { of: source.topic, where: whereOf(keys.map(({ name }) => [name, values.get(names.indexOf(name))])) };
  }

  /** The scope of an error in a view that this view reads. */
  ofInput(topic: string, scope: ErrorScope | undefined): ErrorScope | undefined {
    return this.#ofScans(topic, (scan) => damageOfScope(scan, scope));
  }

  /** Names the row by its key, or else by its first values, as in `id = 2`. */
  describe({ subject, layout, row }: FailedRow): string {
    const [input] = this.#nodesOf(subject).flatMap(inputsOf);
    const isShown = ({ definition, type }: Column): boolean => definition === undefined && type !== tupleType;
    const key = input?.keys.find((each) => each.length > 0 && isSubset(each, layout) && each.every(isShown));
    const textOf = (column: Column): string =>
      `${column.name} = ${shortened(formatSqlValue(row[layout.indexOf(column)] ?? null, column.type), shownLengthMax)}`;
    try {
      return (key ?? layout.filter(isShown)).slice(0, shownColumnsMax).map(textOf).join(", ");
    } catch {
      // A column that only operators read need not have a text, and must not stop the view.
      return "";
    }
  }

  #ofScans(topic: string, damageOf: (scan: Scan) => Damage): ErrorScope | undefined {
    const scans = scanPlacesOf(this.#plan.relation).filter(({ node }) => node.source.topic === topic);
    // Two streams can read one topic with different columns.
    if (new Set(scans.map(({ node }) => node.source.name)).size !== 1) return undefined;
    return this.#scopeOf(scans.map((place) => damageOfResult(place, damageOf(place.node))));
  }

  #nodesOf(subject: Scalar | Column): Relation[] {
    const nodes = new Set(placesOf(this.#plan.relation).map(({ node }) => node));
    return [...nodes].filter((node) => subjectsOf(node).some(([own]) => own === subject));
  }

  /** The places whose operator evaluates the subject. Twins can share one operator. */
  readonly #sitesOf = memoize((subject: Scalar | Column) => {
    const { relation, twins } = this.#plan;
    const places = placesOf(relation);
    // A row can stand for several hopping windows, of which it has only the first.
    const windows = places.flatMap(({ node }) => (node.type === "expand" && node.window?.slideMs ? node.added : []));
    const isOfWindow = (column: Column): boolean =>
      windows.includes(column) || column.definition?.inputs.some(isOfWindow) === true;
    const inputColumnsOf = (node: Relation): Column[] => inputsOf(node).flatMap(({ columns }) => columns);
    return this.#nodesOf(subject).flatMap((node) =>
      places
        .filter((place) => twins.originOf(place.node) === twins.originOf(node))
        .flatMap((place) => {
          const [own, other] = [inputColumnsOf(node), inputColumnsOf(place.node)];
          const columnOf = (column: Column) => (isOfWindow(column) ? undefined : other[own.indexOf(column)]);
          return subjectsOf(node).flatMap(([each], at) =>
            each === subject ? [{ place, column: subjectsOf(place.node)[at]?.[1], columnOf }] : [],
          );
        }),
    );
  });

  /** Returns one scope that covers all the damages. A scope without columns is harmless. */
  #scopeOf(given: readonly (Damage | undefined)[]): ErrorScope | undefined {
    const damages = given.filter((damage) => damage !== undefined);
    const fields = this.#plan.fields.map((field, at) => ({ ...field, name: this.#view.columns[at]?.name ?? "" }));
    const [first = {}, ...others] = damages.map(({ known }) =>
      whereOf(fields.map(({ name, column }) => [name, known.get(column)])),
    );
    const common = Object.entries(first).filter(([name, value]) => others.every((other) => other[name] === value));
    const scope = { of: this.#view.topic, where: Object.fromEntries(common) };
    if (damages.some(({ columns }) => columns === undefined)) return common.length === 0 ? undefined : scope;
    const wrong = damages.flatMap(({ columns = [] }) => columns);
    const names = fields.filter(({ column, scale }) => wrong.includes(column) || (scale && wrong.includes(scale)));
    return { ...scope, ...(names.length === 0 && { where: {} }), columns: names.map(({ name }) => name) };
  }
}

export const scanPlacesOf: (root: Relation) => readonly ScanPlace[] = memoize((root: Relation) =>
  placesOf(root).filter((place): place is ScanPlace => place.node.type === "scan"),
);

/** The damage of a scan whose source has an error with this scope. */
export function damageOfScope({ source, columns }: Scan, scope: ErrorScope | undefined): Damage {
  // A server of 0.13 passes on the scopes of a view's inputs as if they were the view's own.
  if (scope?.of !== source.topic) return { known: new Map(), columns: undefined };
  const names = rowLayoutOf(source);
  // The scan can have the scales of these columns after its other columns.
  const all = [...names, ...scaledColumnsOf(source).map(({ name }) => name)];
  return {
    known: new Map(Array.from(valuesOfScope(source, scope), ([at, value]) => [columns[at] as Column, value])),
    columns: scope.columns && columns.filter((_, at) => scope.columns?.includes(all[at] as string)),
  };
}

export function valuesOfScope(source: DataSource, scope: ErrorScope | undefined): KnownValues {
  if (scope?.of !== source.topic) return new Map();
  const names = rowLayoutOf(source);
  return new Map(
    decodedOf(scope).flatMap(([name, value]) => (names.includes(name) ? [[names.indexOf(name), value]] : [])),
  );
}

export function damageOfValues({ columns }: Scan, values: KnownValues): Damage {
  const known = [...values].flatMap(([at, value]) => (columns[at] ? [[columns[at], value] as const] : []));
  return { known: new Map(known), columns: undefined };
}

const decodedOf = memoize(({ where }: ErrorScope) =>
  Object.entries(where).map(([name, text]) => [name, decodeRowBytes(Buffer.from(text, "base64"))[0] ?? null] as const),
);

function whereOf(values: readonly (readonly [name: string, value: SqlValue | undefined])[]): ErrorScope["where"] {
  const encoded = values.flatMap(([name, value]) =>
    value === undefined ? [] : [[name, Buffer.from(encodeRowBytes([value])).toString("base64")] as const],
  );
  return Object.fromEntries(encoded.filter(([, text]) => text.length <= encodedLengthMax));
}

/** What can fail in the node, each with the column that it computes. */
function subjectsOf(node: Relation): (readonly [subject: Scalar | Column, computed?: Column])[] {
  switch (node.type) {
    case "extend":
      return [[node.definition, node.column]];
    case "expand":
      return [[node.tuples]];
    case "filter":
    case "join":
      return node.conditions.map((condition) => [condition]);
    case "aggregate":
      return node.calls.flatMap(({ value, column }) => [[value, column] as const, [column, column] as const]);
    case "ordered":
      return node.calls.map(({ column }) => [column, column]);
    default:
      return [];
  }
}
