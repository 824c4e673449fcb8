/** Earlier names of public types, which released programs may import. */
import type { Aggregations } from "./dsl/aggregations/aggregations.ts";
import type { SessionAggregations } from "./dsl/aggregations/session-aggregations.ts";
import type { CustomStore } from "./dsl/custom-stores.ts";
import type { Produced } from "./dsl/options.ts";
import type { DeciderTypes } from "./event-sourcing/decide-commands.ts";
import type { ValueAndTimestamp } from "./stores/key-value-store.ts";

/** @deprecated Use `Aggregations`. */
export type Totals<Key, Value, RowKey> = Aggregations<Key, Value, RowKey>;
/** @deprecated Use `SessionAggregations`. */
export type SessionTotals<Key, Value> = SessionAggregations<Key, Value>;
/** @deprecated Use `CustomStore`. */
export type OwnStore<Key, Value, Store> = CustomStore<Key, Value, Store>;
/** @deprecated Use `Produced`. */
export type Written<Key, Value> = Produced<Key, Value>;
/** @deprecated Use `DeciderTypes`. */
export type DecidedTypes<Id, Command, Event, State> = DeciderTypes<Id, Command, Event, State>;
/** @deprecated Use `ValueAndTimestamp`. */
export type Stored<Value> = ValueAndTimestamp<Value>;
