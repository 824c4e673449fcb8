/** The server side of the console. */
export type {
  Administrators,
  BrokerStorageInspector,
  ConnectWorker,
  ConsoleContext,
  RemoteStorageInfo,
  SchemaReader,
  SegmentInfo,
  SharedConsoleContext,
  SignedInUser,
  TablesCatalog,
} from "./context.ts";
export { liveFeeds } from "./live/index.ts";
export { buildOfflineTutorialHtml } from "./offline-introduction.ts";
export type { SchemaRegistry } from "./schema-registry.ts";
export { type ConsoleServerOptions, createConsoleServer } from "./server.ts";
export type { SessionAction, SessionExchange, SessionLogin } from "./sign-in/cluster-sessions.ts";
export type { IdentityProviderSettings } from "./sign-in/identity-provider.ts";
export {
  type PersistentQuerySummary,
  previewLabel,
  type SqlLiveQueries,
  type SqlOutput,
  type SqlRunOptions,
  type SqlServer,
} from "./sql-server.ts";
