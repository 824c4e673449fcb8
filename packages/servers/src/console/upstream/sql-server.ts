/**
 * Lets the console use a SQL server, Samsa's or ksqlDB's.
 *
 * Invariant: a user who has signed in never gets more permissions than their own. If the server does not authenticate
 * them, statements have the server's permissions, so the user needs ALTER on the cluster, as for connectors.
 */

import { type Kafka, KafkaError } from "@samsa/client";
import type { NodeCredential } from "@samsa/client/connections";
import { StartError } from "@samsa/commands/calling";
import { type ServerAccess, serverUrl } from "@samsa/commands/connect-service";
import { createProblemsClient } from "@samsa/commands/problems-client";
import { formatSqlType, SqlRestClient, sendServerRequest, sqlKeywords } from "@samsa/commands/sql-service";
import type { PersistentQuerySummary, SharedConsoleContext, SqlServer } from "@samsa/console/server";
import type { TlsOptions } from "@samsa/env";
import { applicationIdOf } from "@samsa/sql/application-id";
import type {
  DescribedQuery,
  FunctionNames,
  QueryDescriptions,
  SourceDescriptions,
  SourcesEntity,
} from "@samsa/sql/entities";
import { createConnectAuthorizer } from "../../connect-server/permissions.ts";
import { createServerAccessResolver } from "../../http-security/upstream-access.ts";
import { forwardedHeaders } from "./forwarded-headers.ts";
import { runSqlStatements } from "./run-statements.ts";
import { createViewClient } from "./views.ts";

export interface ConsoleSqlOptions {
  /** May contain a login, which then all users share. */
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** Lets the server trust the IP addresses of users. */
  readonly voucher?: NodeCredential | undefined;
}

type Listing = readonly [QueryDescriptions, SourcesEntity, SourcesEntity];

const timeoutMs = 10_000;
const noSession = { properties: new Map(), variables: new Map(), commandSequenceNumber: -1 };

/** Throws `StartError` if the address is invalid. */
export function createConsoleSqlClient({
  url: written,
  tls,
  voucher,
}: ConsoleSqlOptions): Pick<SharedConsoleContext, "sqlFor"> {
  const url = serverUrl(written);
  if (url === null)
    throw new StartError("The address of the SQL server is invalid; expected a URL such as http://localhost:8088");
  const accessOf = createServerAccessResolver(url, tls);
  return {
    sqlFor(kafka, user) {
      const access = accessOf(user);
      if (user === undefined) return sqlServerAt([url.origin, access], async () => {});
      const hasOwnLogin = url.username === "" && (access.login ?? access.token) !== undefined;
      return sqlServerAt([url.origin, access, hasOwnLogin ? forwardedHeaders(voucher, user) : {}], async () => {
        if (!hasOwnLogin || !(await requiresLogin(url, accessOf()))) await requireAlter(user.name, kafka);
      });
    },
  };
}

/** Sends a request without a login. */
async function requiresLogin(url: URL, anonymous: ServerAccess): Promise<boolean> {
  const probe = new URL("/is_valid_property/auto.offset.reset", url);
  const response = await sendServerRequest(probe, anonymous, { method: "GET", responseMsMax: timeoutMs }).catch(
    (error: NodeJS.ErrnoException) => {
      throw new StartError(
        `No SQL server responds at ${url.origin}: ${error.message || error.code}. samsa start --sql starts one with a node, and samsa sql server for any cluster.`,
      );
    },
  );
  return response.status === 401;
}

async function requireAlter(userName: string, kafka: Kafka): Promise<void> {
  await createConnectAuthorizer(
    userName,
    kafka,
  )("ALTER").catch((error: unknown) => {
    throw KafkaError.is(error) ? error : new KafkaError("CLUSTER_AUTHORIZATION_FAILED", String(error));
  });
}

function sqlServerAt(connection: Parameters<typeof createProblemsClient>, authorize: () => Promise<void>): SqlServer {
  const service = new SqlRestClient(...connection);
  const problems = createProblemsClient(...connection);
  let serviceId: string | undefined;
  const show = async <Entities>(statements: string): Promise<Entities> => {
    await authorize();
    return (await service.execute(statements, noSession, AbortSignal.timeout(timeoutMs))) as Entities;
  };
  // Pages ask for the queries and for the stored tables at the same time.
  let listing: Promise<Listing> | undefined;
  const list = (): Promise<Listing> =>
    (listing ??= show<Listing>("SHOW QUERIES EXTENDED; SHOW STREAMS; SHOW TABLES;").finally(() => {
      listing = undefined;
    }));
  return {
    ...createViewClient(service, authorize),
    address: service.address,
    problems: {
      list: () => authorize().then(problems.list),
      acknowledge: (name, filter) => authorize().then(() => problems.acknowledge(name, filter)),
    },
    async names() {
      const [streams, tables, { functions }] = await show<[SourceDescriptions, SourceDescriptions, FunctionNames]>(
        "DESCRIBE STREAMS; DESCRIBE TABLES; SHOW FUNCTIONS;",
      );
      const described = [streams, tables].flatMap(({ sourceDescriptions = [] }) => sourceDescriptions);
      return {
        sources: described.map(({ name, type, topic, fields }) => ({
          name,
          topic,
          kind: type === "TABLE" ? "table" : "stream",
          columns: fields.map((field) => ({ name: field.name, type: formatSqlType(field.schema) })),
        })),
        functions: functions.map(({ name }) => name),
        keywords: sqlKeywords,
        hasPostgresql: await service.hasPostgresqlDialect(),
      };
    },
    async queries() {
      const [{ queryDescriptions }, { streams = [] }, { tables = [] }] = await list();
      serviceId ??= (await service.fetchInfo()).serviceId;
      const topics = new Map([...streams, ...tables].map(({ name, topic }) => [name, topic]));
      return queryDescriptions
        .filter(({ queryType }) => queryType === "PERSISTENT")
        .map((query) => summaryOf(query, topics, `_samsa-sql-${serviceId}query_`));
    },
    async storedTables() {
      const [{ storedTables = [] }, , { tables = [] }] = await list();
      const copies = new Map(storedTables.map((copy) => [copy.name, copy]));
      return tables.flatMap(({ name, stored, topic }) => {
        const { queryId, completeMs } = copies.get(name) ?? {};
        return stored ? { ...stored, topic, queryId, completeMs: completeMs && Number(completeMs) } : [];
      });
    },
    async *run(statements, options) {
      await authorize();
      yield* runSqlStatements(service, statements, options);
    },
  };
}

/** Only ksqlDB reports `consumerGroupId`, and its tasks have no `lag`. */
function summaryOf(
  query: DescribedQuery & { readonly consumerGroupId?: string },
  topics: ReadonlyMap<string, string>,
  groupPrefix: string,
): PersistentQuerySummary {
  const { id, statementText, state, sources, sinks, queryErrors = [], tasksMetadata = [] } = query;
  const topicsOf = (names: readonly string[]) => [...new Set(names.flatMap((name) => topics.get(name) ?? []))];
  const lags = tasksMetadata.map(({ lag }) => lag).filter(Number.isFinite);
  const failure = queryErrors.findLast(({ type }) => type !== "USER") ?? queryErrors.at(-1);
  return {
    id,
    ...(query.view !== undefined && { view: query.view }),
    statement: statementText,
    state: state ?? "RUNNING",
    groupId: query.consumerGroupId ?? applicationIdOf(groupPrefix, id),
    inputTopics: topicsOf(sources),
    outputTopics: topicsOf(sinks),
    lag: lags.length === 0 ? null : lags.reduce((sum, lag) => sum + lag),
    ...(query.completeMs !== undefined && { completeMs: Number(query.completeMs) }),
    failure: state === "ERROR" ? (failure?.errorMessage ?? null) : null,
    rowErrors: queryErrors
      .filter(({ type }) => type === "USER")
      .map(({ timestamp, errorMessage }) => ({ timestamp, message: errorMessage }))
      .toReversed(),
  };
}
