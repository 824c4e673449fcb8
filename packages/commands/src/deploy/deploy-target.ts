/** Where `samsa deploy` deploys to: the cluster of an application's deploy key, or one that the usual options name. */
import { Kafka } from "@samsa/client";
import { kafkaOptionsOf, parseApplicationUrl } from "@samsa/client/internals";
import { StartError } from "../calling/start-error.ts";
import { openKafka } from "../cluster-command/connection.ts";
import { findServer, type ServerOptions, sidecarServerKinds } from "../servers/find-server.ts";
import { SqlRestClient } from "../sql-prompt/sql-service.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { VariableLookup } from "./description.ts";

export const deployUrlVariable = "SAMSA_DEPLOY_URL";

export interface DeployTarget extends AsyncDisposable {
  readonly sql: SqlRestClient;
  /** It connects with its first request, so a deploy without topics needs only the SQL server's port. */
  readonly kafka: Kafka;
}

/** There is no default, because the node on this machine is usually that of `samsa dev`. Rejects with `StartError`. */
export async function openDeployTarget(
  options: ServerOptions & { readonly url?: string },
  lookUp: VariableLookup,
  terminal: Terminal,
): Promise<DeployTarget> {
  const { bootstrapServer, url } = options;
  const key = lookUp(deployUrlVariable);
  if (key && (bootstrapServer ?? url) !== undefined)
    throw new StartError(
      `${deployUrlVariable} names the cluster, so leave out --url, --bootstrap-server and its variable.`,
    );
  if (key) {
    const address = parseApplicationUrl(key);
    const { login, ca } = address;
    const access = { ...(login && { login: `${login.username}:${login.password}` }), ...(ca && { ca: [ca] }) };
    const kafka = new Kafka({ ...kafkaOptionsOf(address), clientId: "samsa", allowAutoTopicCreation: false });
    return { sql: new SqlRestClient(address.sqlUrl, access), kafka, [Symbol.asyncDispose]: () => kafka.close() };
  }
  if (bootstrapServer === undefined)
    throw new StartError(
      `Name the cluster: with --key and the file that samsa setup has written, with the variable ${deployUrlVariable}, or with --bootstrap-server.`,
    );
  await using stack = new AsyncDisposableStack();
  const kafka = stack.use(await openKafka({ ...options, bootstrapServer }));
  const found = stack.use(
    await findServer(url, { kind: sidecarServerKinds.sql, options, terminal, urlOption: "--url" }),
  );
  const owned = stack.move();
  return { sql: new SqlRestClient(found.url, found.access), kafka, [Symbol.asyncDispose]: () => owned.disposeAsync() };
}
