/**
 * Derives the *facts* of a plan's node from those of its inputs: its columns, its unique keys, whether its rows are
 * never retracted (`isAppendOnly`), and its `times`. A time fact says that a row is final once the watermark, which is
 * the progress of event time, has passed the value of that column plus `lagMs`.
 */
import { joinFacts } from "./join-facts.ts";
import type {
  Aggregate,
  Expand,
  Ordered,
  Relation,
  RelationFacts,
  RelationNode,
  Rename,
  TimeFact,
  Union,
  UniqueKey,
} from "./relation.ts";
import { type Column, distinctColumns, isSubset, readsClock, type Scalar } from "./scalar.ts";

export type DerivedFacts = Omit<RelationFacts, "keys"> & { readonly keys: readonly UniqueKey[] };

/** The most keys that a node keeps, because joins multiply their number. */
const keysMax = 8;

export function withFacts(node: RelationNode): Relation {
  const {
    columns,
    keys: all,
    isAppendOnly,
    times,
  } = followsClock(node) ? { ...factsOf(node), isAppendOnly: false, times: new Map() } : factsOf(node);
  const keys = all
    .toSorted((one, other) => one.length - other.length)
    .filter((key, index, sorted) => !sorted.slice(0, index).some((shorter) => isSubset(shorter, key)));
  return { ...node, columns, keys: [keys[0] as UniqueKey, ...keys.slice(1, keysMax)], isAppendOnly, times };
}

/** Whether the node reads the clock, and so changes its rows without input. No watermark makes such rows final. */
export function followsClock(node: RelationNode): boolean {
  if (node.type === "extend") return readsClock(node.definition);
  return (node.type === "filter" || node.type === "join") && node.conditions.some(readsClock);
}

/** Returns the window column among `columns` that has the least lag, and so closes its windows first. */
export function closingColumn({ times }: Pick<RelationFacts, "times">, columns: readonly Column[]): Column | undefined {
  const windows = [...times].filter(([column, { isWindow }]) => isWindow && columns.includes(column));
  return windows.sort((one, other) => one[1].lagMs - other[1].lagMs)[0]?.[0];
}

/** Whether the columns come from a row that the key identifies, and that never changes. */
export function areFixedByKey(columns: readonly Column[], key: UniqueKey, relation: Relation): boolean {
  if (relation.type === "rename" || !isSubset(columns, relation.columns)) return false;
  if (relation.isAppendOnly && relation.keys.some((own) => isSubset(own, key))) return true;
  const inputs =
    relation.type === "join" ? [relation.left, relation.right] : "input" in relation ? [relation.input] : [];
  return inputs.some((input) => areFixedByKey(columns, key, input));
}

function factsOf(node: RelationNode): DerivedFacts {
  switch (node.type) {
    case "scan":
      return node;
    case "filter":
      return node.input;
    case "extend": {
      const { input, column } = node;
      const time = timeOf(node.definition, input);
      return {
        ...input,
        columns: [...input.columns, column],
        times: time ? new Map(input.times).set(column, time) : input.times,
      };
    }
    case "rename":
      return renameFacts(node);
    case "expand":
      return expandFacts(node);
    case "union":
      return unionFacts(node);
    case "aggregate":
      return aggregateFacts(node);
    case "join":
      return joinFacts(node);
    case "ordered":
      return orderedFacts(node);
  }
}

function timeOf({ shift }: Scalar, { times }: Relation): TimeFact | undefined {
  const time = shift && times.get(shift.column);
  return time && { ...time, lagMs: time.lagMs - shift.ms };
}

function timesAmong({ times }: Relation, columns: readonly Column[]): Map<Column, TimeFact> {
  return new Map([...times].filter(([column]) => columns.includes(column)));
}

function renameFacts({ input, renamed }: Rename): DerivedFacts {
  const own = (column: Column): Column => renamed.get(column) ?? column;
  return {
    columns: input.columns.map(own),
    keys: input.keys.map((key) => key.map(own)),
    isAppendOnly: input.isAppendOnly,
    times: new Map([...input.times].map(([column, time]) => [own(column), time])),
  };
}

function expandFacts({ input, added, addedKey, window }: Expand): DerivedFacts {
  const times = new Map(input.times);
  const time = window && timeOf(window.time, input);
  if (time !== undefined) {
    const [start, end] = added as [Column, Column];
    times.set(start, { isWindow: true, lagMs: time.lagMs - 1 + (window?.sizeMsMax ?? 0) });
    times.set(end, { isWindow: true, lagMs: time.lagMs - 1 });
  }
  return {
    ...input,
    columns: [...input.columns, ...added],
    keys: input.keys.map((key) => [...key, ...addedKey]),
    times,
  };
}

function unionFacts({ branches, columns }: Union): DerivedFacts {
  const times = new Map<Column, TimeFact>();
  for (const [index, column] of columns.entries()) {
    const all = branches.map((branch) => branch.input.times.get(branch.columns[index] as Column));
    if (all.every((time) => time !== undefined))
      times.set(column, {
        lagMs: Math.max(...all.map(({ lagMs }) => lagMs)),
        isWindow: all.every(({ isWindow }) => isWindow),
      });
  }
  return { columns, keys: [columns.slice(-1)], isAppendOnly: branches.every(({ input }) => input.isAppendOnly), times };
}

function aggregateFacts({ input, groupBy, dependent = [], calls }: Aggregate): DerivedFacts {
  const columns = [...groupBy, ...calls.map(({ column }) => column)];
  const key = groupBy.filter((column) => !dependent.includes(column));
  const withoutEnds = key.filter((column) => !key.some(({ windowEnd }) => windowEnd === column));
  const withoutStarts = key.filter(({ windowEnd }) => windowEnd === undefined || !key.includes(windowEnd));
  return {
    columns,
    keys: [withoutEnds, withoutStarts],
    isAppendOnly: input.isAppendOnly && calls.length === 0,
    times: timesAmong(input, columns),
  };
}

function orderedFacts({ input, partitionBy, calls, session }: Ordered): DerivedFacts {
  const times = timesAmong(input, partitionBy);
  const time = session && input.isAppendOnly ? input.times.get(session.time) : undefined;
  if (session !== undefined && time !== undefined) times.set(session.end, { ...time, isWindow: true });
  const numbers = calls.filter(({ ranking }) => ranking === "unique");
  return {
    columns: [...input.columns, ...calls.map(({ column }) => column)],
    keys: [
      ...(numbers.some(({ limit }) => limit === 1) ? [partitionBy] : []),
      ...input.keys,
      ...numbers.map(({ column }) => distinctColumns(partitionBy, [column])),
    ],
    isAppendOnly: false,
    times,
  };
}
