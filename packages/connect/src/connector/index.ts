export {
  type OpenSink,
  type SinkConnector,
  type SinkDefinition,
  type SinkPartition,
  type SourceConnector,
  type SourceDefinition,
  sink,
  source,
} from "./connector.ts";
export type {
  ConnectorContext,
  ListenAddress,
  MachineAccess,
  ObjectStoreLocation,
  PartitionOffset,
  SinkContext,
  SnapshotRequest,
  SnapshotRequestCheck,
  SourceContext,
  SourceLag,
  TaskSettings,
  TopicRouting,
} from "./context.ts";
export {
  ConfigurationRefused,
  type Header,
  RecordRefused,
  type SinkRecord,
  type SourceBatch,
  type SourceOffset,
  type SourcePartition,
  type SourceRecord,
} from "./records.ts";
export type { Data, Schema, SchemaField, SchemaType } from "./schema.ts";
export type {
  SettingDefinition,
  SettingDefinitions,
  SettingError,
  SettingRules,
  Settings,
  SettingType,
} from "./settings.ts";
