/** Keyboard navigation between records: along a log, and to the same position in the next log. */
import type { PartitionLogViewModel } from "./shown-log.ts";

export interface HoveredRecord {
  readonly log: PartitionLogViewModel;
  readonly offset: number;
}

/** The number of key presses that cross the view. */
const stepsAcross = 100;
const largeStep = 10;

interface KeyPressed {
  readonly key: string;
  readonly shiftKey: boolean;
}

/** Returns undefined if the key does not move the cursor. The first key selects the newest record of the first log. */
export function moveCursorByKeyboard(
  logs: readonly PartitionLogViewModel[],
  pointed: HoveredRecord | undefined,
  { key, shiftKey }: KeyPressed,
  span: number,
): HoveredRecord | undefined {
  const full = logs.filter(({ start, end }) => end > start);
  const at = full.findIndex(({ id }) => id === pointed?.log.id);
  const log = full[at];
  const step = Math.max(1, Math.round(span / stepsAcross)) * (shiftKey ? largeStep : 1);
  const rows: Readonly<Record<string, number>> = { ArrowUp: -1, ArrowDown: 1 };
  const records: Readonly<Record<string, number>> = {
    ArrowLeft: -step,
    ArrowRight: step,
    Home: Number.NEGATIVE_INFINITY,
    End: Number.POSITIVE_INFINITY,
  };
  const [row, distance] = [rows[key], records[key]];
  if (row === undefined && distance === undefined) return undefined;
  if (log === undefined || pointed === undefined) return full[0] && within(full[0], full[0].end - 1);
  if (distance !== undefined) return within(log, pointed.offset + distance);
  const next = full[at + (row ?? 0)] ?? log;
  return within(next, next.end - (log.end - pointed.offset));
}

function within(log: PartitionLogViewModel, offset: number): HoveredRecord {
  return { log, offset: Math.max(log.start, Math.min(log.end - 1, offset)) };
}
