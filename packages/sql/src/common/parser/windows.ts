/**
 * Parses and prints ksqlDB's clauses with durations: the windows of an aggregation, as in `WINDOW TUMBLING (SIZE 1
 * HOUR)`, and how far apart two joined rows may be, as in `WITHIN 10 SECONDS`.
 */
import type { TokenReader } from "./token-reader.ts";
import type { SyntaxNode, WithoutTextRange } from "./tree.ts";

/** `10 SECONDS`. */
export interface Duration extends SyntaxNode {
  readonly count: string;
  readonly unit: TimeUnit;
}

export type TimeUnit = (typeof timeUnits)[number];

export type WindowClause = SyntaxNode &
  WindowLimits &
  (
    | { readonly type: "TUMBLING"; readonly size: Duration }
    | { readonly type: "HOPPING"; readonly size: Duration; readonly advanceBy: Duration }
    | { readonly type: "SESSION"; readonly gap: Duration }
  );

interface WindowLimits {
  readonly retention?: Duration;
  readonly grace?: Duration;
}

/** `WITHIN size`, or `WITHIN (before, after)`. */
export interface WithinClause extends SyntaxNode {
  readonly before: Duration;
  readonly after: Duration;
  readonly grace?: Duration;
}

const timeUnits = ["MILLISECOND", "SECOND", "MINUTE", "HOUR", "DAY", "MONTH", "YEAR"] as const;

const unitsByWord: ReadonlyMap<string, TimeUnit> = new Map(
  timeUnits.flatMap((unit) => [[unit, unit] as const, [`${unit}S`, unit] as const]),
);

export function readDuration(reader: TokenReader): Duration {
  const { start } = reader.next;
  const count = reader.takeKind("number") ?? reader.fail();
  reader.expecting("a unit of time", [...unitsByWord.keys()]);
  const unit = reader.next.kind === "word" ? unitsByWord.get(reader.next.value) : undefined;
  if (unit === undefined) reader.fail();
  reader.advance();
  return { count, unit, at: reader.since(start) };
}

export function printDuration({ count, unit }: Omit<Duration, "at">): string {
  return `${count} ${unit}${count === "1" ? "" : "S"}`;
}

const windowTypes = ["TUMBLING", "HOPPING", "SESSION"] as const;

/** `WINDOW TUMBLING (SIZE …)`, `HOPPING (SIZE …, ADVANCE BY …)` or `SESSION (…)`, each with optional limits. */
export function tryReadWindow(reader: TokenReader): WindowClause | undefined {
  if (!reader.takeWord("WINDOW")) return undefined;
  // An optional name, which is ignored.
  if (!windowTypes.some((word) => reader.isWord(word)) && reader.isName())
    reader.readName(undefined, new Set(windowTypes));
  const { start } = reader.next;
  const type = windowTypes.find((word) => reader.takeWord(word)) ?? reader.fail();
  return { ...reader.inParentheses(() => readWindowParts(reader, type)), at: reader.since(start) };
}

function readWindowParts(reader: TokenReader, type: WindowClause["type"]): WithoutTextRange<WindowClause> {
  if (type === "SESSION") return { type, gap: readDuration(reader), ...takeLimits(reader) };
  reader.expectWord("SIZE");
  const size = readDuration(reader);
  if (type === "TUMBLING") return { type, size, ...takeLimits(reader) };
  reader.expectSymbol(",");
  reader.expectWord("ADVANCE", "BY");
  return { type, size, advanceBy: readDuration(reader), ...takeLimits(reader) };
}

/** `[, RETENTION …] [, GRACE PERIOD …]`, in any order. */
function takeLimits(reader: TokenReader): WindowLimits {
  let limits: WindowLimits = {};
  while (reader.takeSymbol(",")) {
    if (limits.retention === undefined && reader.takeWord("RETENTION")) {
      limits = { ...limits, retention: readDuration(reader) };
    } else if (limits.grace === undefined && reader.takeWord("GRACE", "PERIOD")) {
      limits = { ...limits, grace: readDuration(reader) };
    } else reader.fail();
  }
  return limits;
}

export function printWindow(window: WindowClause): string {
  const parts = [
    window.type === "SESSION" ? printDuration(window.gap) : `SIZE ${printDuration(window.size)}`,
    ...(window.type === "HOPPING" ? [`ADVANCE BY ${printDuration(window.advanceBy)}`] : []),
    ...(window.retention === undefined ? [] : [`RETENTION ${printDuration(window.retention)}`]),
    ...(window.grace === undefined ? [] : [`GRACE PERIOD ${printDuration(window.grace)}`]),
  ];
  return `WINDOW ${window.type} (${parts.join(", ")})`;
}

export function tryReadWithinClause(reader: TokenReader): WithinClause | undefined {
  const { start } = reader.next;
  if (!reader.takeWord("WITHIN")) return undefined;
  const span = reader.isSymbol("(") ? reader.inParentheses(() => readSpan(reader)) : readEvenSpan(reader);
  const grace = reader.takeWord("GRACE", "PERIOD") ? { grace: readDuration(reader) } : {};
  return { ...span, ...grace, at: reader.since(start) };
}

function readSpan(reader: TokenReader): { before: Duration; after: Duration } {
  const before = readDuration(reader);
  reader.expectSymbol(",");
  return { before, after: readDuration(reader) };
}

function readEvenSpan(reader: TokenReader): { before: Duration; after: Duration } {
  const size = readDuration(reader);
  return { before: size, after: size };
}

export function printWithinClause({ before, after, grace }: WithinClause): string {
  const [first, second] = [printDuration(before), printDuration(after)];
  const span = first === second ? first : `(${first}, ${second})`;
  return `WITHIN ${span}${grace === undefined ? "" : ` GRACE PERIOD ${printDuration(grace)}`}`;
}
