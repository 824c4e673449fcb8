/** Opens the SQL server: joins its service, and runs the queries of its statements. */

import { completenessWaitMs } from "@samsa/client/internals";
import { resolveFromCallerDirectory } from "@samsa/commands/calling";
import { loadCustomFunctions } from "@samsa/commands/custom-functions";
import { formatAddress } from "@samsa/commands/terminal";
import { loadMallocTrim } from "@samsa/env/platform";
import { openSqlService } from "@samsa/sql";
import { listenOnAddress } from "../http-security/api-server.ts";
import type { OpenedServer, ServerContext } from "../server-setup/setup.ts";
import { resolveAdvertisedHost } from "../settings/machine-name.ts";
import { type MetricSample, problemSamples } from "../watching/server-metrics.ts";
import type { SqlServerOptions } from "./command.ts";
import { createConnectClientFactory } from "./connect-requester.ts";
import { setV8FlagsForSqlServer } from "./engine-flags.ts";
import { startHeapGrowthTuning } from "./heap-growth.ts";
import { type OpenedPgPort, openPgPort } from "./pg/open.ts";
import { resolveRegistryOptions } from "./registry-options.ts";
import { createSqlServer } from "./server.ts";
import { createQueryForwarder } from "./sql-requester.ts";
import { loadAcls } from "./users/load-acls.ts";
import { createAuthenticator } from "./users/login.ts";

/** A backlog leaves hundreds of megabytes of freed buffers. Returning a hundred takes about 20 ms. */
const trimIntervalMs = 10_000;

export async function openServer(context: ServerContext, options: SqlServerOptions): Promise<OpenedServer> {
  const { world, own, sessions, certificate, siblings, http } = context;
  const { serviceId, endpoint } = options;
  const tls = certificate && (() => certificate.clientTls);
  const registry = await resolveRegistryOptions(options, siblings.get("registry"), world);
  const connectRequesterFor = createConnectClientFactory(options, siblings.get("connect"));
  const engine = await openSqlService({
    ...own,
    serviceId,
    dialect: options.dialect,
    awaitsImport: options.awaitsImport === true,
    stateDirectory: resolveFromCallerDirectory(options.stateDirectory),
    functions: options.functions === undefined ? [] : await loadCustomFunctions(options.functions),
    forwardQuery: createQueryForwarder({ tls }),
    readRules: loadAcls,
    logger: world.logger,
    ...(endpoint === undefined ? { viewEndpoint: await defaultEndpointOf(context) } : { endpoint }),
    ...(registry === undefined ? {} : { registry }),
    ...(connectRequesterFor === undefined ? {} : { sendToConnect: connectRequesterFor() }),
  });
  // A node announces its own server to `samsa health`.
  if (options.bootstrapServer !== undefined) engine.reportProblems("server");
  const authenticate = sessions && createAuthenticator(engine, sessions, { tls, connectRequesterFor });
  const server = createSqlServer({ ...http, engine, authenticate });
  const pgPort = options.pg ?? context.secondPort;
  let pg: OpenedPgPort | undefined;
  setV8FlagsForSqlServer();
  // A node tunes its heap for the latency of its broker.
  const stopHeapTuning = options.bootstrapServer === undefined ? undefined : startHeapGrowthTuning();
  const trim = loadMallocTrim();
  const trimming = trim && setInterval(trim, trimIntervalMs).unref();
  return {
    async listen(address) {
      if (pgPort !== undefined) pg ??= await openPgPort(context, pgPort, { engine, authenticate });
      return listenOnAddress(server, address);
    },
    ready: async () => ({
      message: "The SQL server is ready",
      ...(pg && { pg: pg.url }),
      service: serviceId,
      signIn: sessions !== undefined,
    }),
    metrics: async () => [
      ...problemSamples(await engine.problems.list()),
      ...[...engine.runningQueries].flatMap(([query, { state, tasks, problems }]): MetricSample[] => [
        ["samsa_query_status", { query, status: state.toLowerCase() }, 1],
        ["samsa_query_lag_records", { query }, tasks.reduce((sum, { lag }) => sum + (lag ?? 0), 0)],
        ["samsa_query_row_errors_total", { query }, problems.count],
      ]),
      ...(await viewSamples(new Map([...engine.runningQueries, ...engine.tableCopies]))),
    ],
    async close() {
      clearInterval(trimming);
      stopHeapTuning?.();
      await Promise.all([server.close(), pg?.close()]);
      await engine[Symbol.asyncDispose]();
    },
  };
}

/** The queries join their groups before the server listens, so a free port is not known in time. */
async function defaultEndpointOf({ host, port, nodeHost, certificate }: ServerContext): Promise<string | undefined> {
  if (port <= 0) return undefined;
  return formatAddress({ host: await resolveAdvertisedHost(host, nodeHost, certificate?.options.cert), port });
}

function viewSamples(queries: Awaited<ReturnType<typeof openSqlService>>["runningQueries"]): Promise<MetricSample[]> {
  const views = [...queries].filter(([, { watch, query }]) => watch !== undefined && !query.replacement);
  return Promise.all(
    views.map(async ([query, { target, completeness }]): Promise<MetricSample> => {
      // Without a sample, an alert would miss a view that has rows of an unknown age.
      const completeMs =
        (await completeness.completeMs(completenessWaitMs.list)) ?? (completeness.isStale ? 0 : undefined);
      return ["samsa_view_complete_timestamp_seconds", { query, view: target.name }, completeMs && completeMs / 1000];
    }),
  );
}
