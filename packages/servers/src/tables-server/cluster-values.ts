/**
 * Decodes the records of tables with the registry of another node. Any node may write a table, but often only one runs
 * a registry, and without it a record with a schema becomes a row of nulls.
 */
import type { Kafka, KafkaOptions } from "@samsa/client";
import { listFencedBrokers } from "@samsa/commands/connection";
import { ServerNotFoundError, sidecarServerKinds, waitForServer } from "@samsa/commands/servers";
import { messageOf, type World } from "@samsa/env";
import { createRegistryValueReader, LakeError, type ValueReader } from "@samsa/lake";
import { RegistryApi, type RegistryOptions, resolveRegistryOptions } from "@samsa/registry/api";
import { SchemaStore } from "@samsa/registry/values";
import { isLoopback } from "../http-security/open-listener.ts";
import { type SiblingServer, siblingRegistryOptions } from "../server-setup/setup.ts";

/** How long it is remembered that the cluster has no registry: binary records may look as if they had a schema. */
const missingMs = 1000;

/**
 * `url`, the value of `samsa.tables.registry`, takes precedence: in the node's own registry, the same ids belong to other
 * schemas. If it names that registry, the node logs in with its token.
 */
export function configuredRegistryOptions(
  url: string | undefined,
  own: SiblingServer | undefined,
): RegistryOptions | undefined {
  if (url === undefined) return own && siblingRegistryOptions(own);
  if (own === undefined) return { url };
  const originOf = (text: string) => URL.parse(text)?.origin.replace("//localhost", "//127.0.0.1");
  const ownOrigins = [own.url, own.publicUrl].map(originOf);
  // The setting may be a list, and its URLs may omit the scheme.
  const named = resolveRegistryOptions({ url }).urls.find(({ href }) => ownOrigins.includes(originOf(href)));
  if (named === undefined) return { url };
  // The path may name a context, which has its own ids.
  return { ...siblingRegistryOptions(own), url: own.url + named.pathname.replace(/\/$/, "") };
}

export function valueReaderForRegistry(options: RegistryOptions, world: World): ValueReader {
  const api = new RegistryApi(world, world.logger, resolveRegistryOptions(options));
  return createRegistryValueReader(new SchemaStore(api, world.clock));
}

/** `own`: the node's login. `load` rejects with `LakeError` while the cluster has a registry that is unusable. */
export function clusterRegistryValueReader(kafka: Kafka, own: KafkaOptions, world: World): ValueReader {
  let found: ValueReader | undefined;
  let searching: Promise<void> | undefined;
  let missingUntilMs = Number.NEGATIVE_INFINITY;

  function search(): Promise<void> | undefined {
    if (found !== undefined || world.clock.monotonicMs() < missingUntilMs) return undefined;
    searching ??= findRegistry(kafka, own)
      .then((options) => {
        found = options && valueReaderForRegistry(options, world);
        missingUntilMs = world.clock.monotonicMs() + missingMs;
      })
      .finally(() => {
        searching = undefined;
      });
    return searching;
  }

  // A table that has used a registry waits without calling `load`, so its check starts the search.
  const hasRegistry = (): boolean => {
    search()?.catch(() => {});
    return found !== undefined;
  };
  hasRegistry();
  return {
    get hasRegistry() {
      return hasRegistry();
    },
    load: (reference) => search()?.then(() => found?.load(reference)) ?? found?.load(reference),
    decode: (reference) => found?.decode(reference),
  };
}

async function findRegistry(kafka: Kafka, { sasl, tls }: KafkaOptions): Promise<RegistryOptions | undefined> {
  try {
    const search = { kind: sidecarServerKinds.registry, urlOption: "samsa.tables.registry" };
    const server = await waitForServer(kafka, search).catch(async (error: unknown) => {
      if (!(error instanceof ServerNotFoundError) || error.reason !== "none") throw error;
      await refuseFencedBrokers(kafka);
      return undefined;
    });
    if (server === undefined) return undefined;
    const { url, requiresLogin } = server;
    if (!requiresLogin) return { url };
    if (sasl === undefined || !("username" in sasl || "token" in sasl))
      throw new Error(`${url} requires a password or a token, and this node has none. Start the node with --registry.`);
    if (!url.startsWith("https:") && !isLoopback(new URL(url).hostname))
      throw new Error(`${url} does not use HTTPS, so no password is sent to it. Start the node with --registry.`);
    const login = "token" in sasl ? { token: sasl.token } : { username: sasl.username, password: sasl.password };
    return { url, ...login, ...(typeof tls === "object" ? { tls } : {}) };
  } catch (error) {
    throw new LakeError("waiting", `The table waits for the schema registry of the cluster: ${messageOf(error)}`);
  }
}

/** A broker that is down reports no servers, so it may be the one with the registry. */
async function refuseFencedBrokers(kafka: Kafka): Promise<void> {
  const [schemas] = await kafka.admin().topics.describe(["_schemas"]);
  if (schemas?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") return;
  const [fenced] = await listFencedBrokers(kafka.admin());
  if (fenced !== undefined)
    throw new Error(
      `broker ${fenced.id} is down, and no other broker runs a registry. Set samsa.tables.registry to use another.`,
    );
}
