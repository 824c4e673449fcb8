/** The server side of the console. */
export type {
  ConnectWorker,
  ConsoleContext,
  NodeInternals,
  RemoteStorageInfo,
  SchemaReader,
  SegmentInfo,
  SharedConsoleContext,
  SignedInUser,
  TablesCatalog,
} from "./context.ts";
export { liveFeeds } from "./live/index.ts";
export { buildOfflineIntroduction } from "./offline-introduction.ts";
export type { SchemaRegistry } from "./schema-registry.ts";
export { type ConsoleServerOptions, createConsoleServer } from "./server.ts";
export type { PersistentQuerySummary, SqlOutput, SqlRunOptions, SqlServer } from "./sql-server.ts";
