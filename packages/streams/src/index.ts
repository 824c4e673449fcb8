/** Streams and tables over topics, as Kafka Streams has them. */
import "./checked-classes.ts";
import "./labelled-classes.ts";

export {
  bigint64,
  bytes,
  float32,
  float64,
  int16,
  int32,
  int64,
  json,
  KafkaError,
  nullable,
  text,
  uuid,
  type ValueType,
} from "@samsa/client";
export { type RebuildOptions, rebuild } from "./admin/rebuild.ts";
export type { RebuildInput, RebuildPlan, RebuildStart } from "./admin/rebuild-plan.ts";
export type { Application, TaskStatus, WaitOptions } from "./application/application.ts";
export type { ApplicationState } from "./application/application-state.ts";
export type { BadRecordChoice, OnBadRecord } from "./application/bad-records.ts";
export type { RunOptions, RunWithClientOptions } from "./application/options.ts";
export { run } from "./application/run.ts";
export type { Aggregate, DeciderOptions } from "./dsl/aggregate.ts";
export type { Aggregations } from "./dsl/aggregations/aggregations.ts";
export type { Cogrouped, CogroupedSessions, CogroupedWindows } from "./dsl/aggregations/cogrouped.ts";
export type { Grouped } from "./dsl/aggregations/grouped.ts";
export type { GroupedTable } from "./dsl/aggregations/grouped-table.ts";
export type { SessionAggregations } from "./dsl/aggregations/session-aggregations.ts";
export type { WindowOptions } from "./dsl/aggregations/windowed-aggregation.ts";
export { hopping, session, sliding, tumbling, unlimited } from "./dsl/aggregations/windows.ts";
export { Builder, type BuilderOptions, type SourceOptions, type TableTopicOptions } from "./dsl/builder.ts";
export { checkTopics } from "./dsl/check-topics.ts";
export { type CustomStore, sessionStore, windowStore } from "./dsl/custom-stores.ts";
export type { SinkTopic, SourceTopic } from "./dsl/declared-topics.ts";
export type { GlobalTable, LookupOptions } from "./dsl/global-table.ts";
export type { Graph } from "./dsl/graph.ts";
export type { ForeignKeyJoinOptions } from "./dsl/joins/foreign-key-join.ts";
export type { StreamJoinOptions } from "./dsl/joins/stream-join.ts";
export type { TableJoinOptions } from "./dsl/joins/stream-table-grace.ts";
export type { Materialized, MaterializedSource, Named, Partitioner, Produced, Typed } from "./dsl/options.ts";
export type { Stream } from "./dsl/stream.ts";
export type { SuppressOptions, UntilTime, UntilWindowCloses } from "./dsl/suppress.ts";
export type { Table } from "./dsl/table.ts";
export { sessionWindowed, timeWindowed } from "./dsl/windowed-types.ts";
export {
  CommandRefused,
  CommandSender,
  type CommandTarget,
  type SendOptions,
} from "./event-sourcing/command-sender.ts";
export type { DeciderTypes } from "./event-sourcing/decide-commands.ts";
export { type Decider, type Given, given } from "./event-sourcing/decider.ts";
export type { StoreSettings } from "./graph/topology-builder.ts";
export type { WatermarkOptions } from "./graph/watermark-settings.ts";
export type { Origin, TimerOptions } from "./operators/operator.ts";
export type {
  Processor,
  ProcessorContext,
  RecordContext,
  RecordToForward,
  StoreHandle,
  ValueContext,
  ValueToForward,
} from "./operators/process.ts";
export type { SessionWindows } from "./operators/session-aggregate.ts";
export type { SlidingWindows } from "./operators/sliding-aggregate.ts";
export type { TimeWindows } from "./operators/window-aggregate.ts";
export type { StreamRecord } from "./records/stream-record.ts";
export type { TopicRecord } from "./records/topic-record.ts";
export type { Reader, View } from "./runtime/queries.ts";
export { StepError } from "./runtime/step-error.ts";
export type { StoreRange } from "./stores/key-value-store.ts";
export { type KeyValueStore, keyValueStore, type ValueAndTimestamp } from "./stores/key-value-store.ts";
export { type VersionedStore, versionedStore } from "./stores/versioned-store.ts";
export type { StoreChange } from "./stores/watchers.ts";
export type { Windowed, WindowStore, WindowTimes } from "./stores/window-store.ts";
export { type TestDriver, type TestInput, type TestOptions, type TestRecord, test } from "./testing/test-driver.ts";
