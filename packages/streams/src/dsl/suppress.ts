/** `table.suppress`: buffers the updates of a table and emits fewer of them. */
import { KafkaError } from "@samsa/client";
import { checkWholeNumbers } from "../checks/whole-numbers.ts";
import type { TopologyBuilder } from "../graph/topology-builder.ts";
import { windowClosingOf } from "../graph/window-grace.ts";
import { type SuppressOperatorOptions, suppressedValueGetter, suppressOperator } from "../operators/suppress.ts";
import { defineSuppressBuffer } from "../stores/suppress-buffer.ts";
import type { Windowed } from "../stores/window-store.ts";
import { type Materialized, type Named, withDefaultTypes } from "./options.ts";
import type { TableStep } from "./table.ts";

/** `name` names the step, and `<name>-store` its buffer. */
interface Room extends Named, Pick<Materialized<unknown, unknown>, "changelog"> {
  /** The maximum number of buffered updates; unlimited by default. */
  readonly maxRecords?: number;
  /** The approximate maximum size of the buffer; unlimited by default. */
  readonly maxBytes?: number;
}

/** Emits one final result for each window, when the window closes. The application stops if the buffer is full. */
export interface UntilWindowCloses extends Room {
  /** Emits only the final result of each window. */
  readonly untilWindowCloses: true;
}

/** Emits the latest value of a row when `forMs` of stream time have passed since its first buffered update. */
export interface UntilTime extends Room {
  /** How long the updates of a key are buffered, in stream time. */
  readonly forMs: number;
  /**
   * What happens when the buffer is full: `emit` (the default) emits the oldest updates early, `stop` stops the
   * application.
   */
  readonly whenFull?: SuppressOperatorOptions<unknown>["whenFull"];
}

/** How long `table.suppress` holds updates back. */
export type SuppressOptions<Key> = Key extends Windowed<unknown> ? UntilWindowCloses | UntilTime : UntilTime;

export function addSuppression<Key, Value>(
  topology: TopologyBuilder,
  table: TableStep<Key, Value>,
  options: UntilWindowCloses | UntilTime,
): TableStep<Key, Value> {
  const { names } = topology;
  if (table.isVersioned === true)
    throw new KafkaError("BAD_OPTION", `${table.name} is a versioned table, so its updates cannot be suppressed`);
  const { maxRecords = Number.MAX_SAFE_INTEGER, maxBytes = Number.MAX_SAFE_INTEGER } = options;
  checkWholeNumbers({ maxRecords, maxBytes }, 0);
  // Unlike other steps, a named one uses up no number.
  const name = options.name ?? names.step("KTABLE-SUPPRESS-");
  const store = options.name === undefined ? names.store("KTABLE-SUPPRESS-") : `${options.name}-store`;
  const when = "forMs" in options ? afterTime(options) : afterWindow(topology, table.name);
  const types = withDefaultTypes(table, `the store ${store}`, topology);
  table.enableSendingOldValues(true);
  topology.addStore(store, defineSuppressBuffer(types), options);
  topology.addProcessor(name, [table.name], suppressOperator({ ...when, store, maxRecords, maxBytes }), store);
  const emitsOnce =
    !("forMs" in options) && (topology.watermarks !== undefined || !windowClosingOf(topology, table.name)?.includesEnd);
  topology.tableUses.set(name, emitsOnce ? "final-results" : "updates");
  return {
    ...types,
    name,
    enableSendingOldValues: (mustKeep) => table.enableSendingOldValues(mustKeep),
    rows: () => suppressedValueGetter(store, table.rows()),
  };
}

type When = Pick<
  SuppressOperatorOptions<unknown>,
  "timeOf" | "delayMs" | "emitsDeletions" | "whenFull" | "resultsFromMs"
>;

function afterTime({ forMs, whenFull = "emit" }: UntilTime): When {
  checkWholeNumbers({ forMs }, 0);
  return {
    timeOf: ({ timestamp }) => timestamp,
    delayMs: forMs,
    emitsDeletions: true,
    whenFull,
    resultsFromMs: (watermarkMs) => watermarkMs - forMs,
  };
}

function afterWindow(topology: TopologyBuilder, table: string): When {
  const windows = windowClosingOf(topology, table);
  if (windows === undefined)
    throw new KafkaError(
      "BAD_OPTION",
      `${table} has no windows that close, so untilWindowCloses would never emit its rows`,
    );
  return {
    timeOf: ({ key }) => (key as Windowed<unknown>).endMs,
    // Kafka Streams emits a window that includes its end a millisecond early, and again if it changes then.
    delayMs: windows.graceMs + (windows.includesEnd && topology.watermarks !== undefined ? 1 : 0),
    resultsFromMs: (watermarkMs) => windows.openFromMs(watermarkMs - windows.graceMs),
    emitsDeletions: false,
    whenFull: "stop",
  };
}
