/** Lets the console list and change the connectors of a Connect worker, Samsa's or Kafka's. */

import { KafkaError } from "@samsa/client";
import type { NodeCredential } from "@samsa/client/connections";
import { StartError } from "@samsa/commands/calling";
import {
  type ConnectorConfig,
  ConnectRestClient,
  connectorFailureReasons,
  connectorPath,
  countTasksByWorker,
  type ListedConnector,
  mostSevereConnectorState,
  oldestUnwrittenRecordAgeMs,
  type PluginSetting,
  pluginConfigPath,
  removeConnector,
  repairSource,
  type ServerAccess,
  serverUrl,
  WorkerResponseError,
} from "@samsa/commands/connect-service";
import { createProblemsClient } from "@samsa/commands/problems-client";
import {
  type ConfigValidationResult,
  type ConnectError,
  hasSecretName,
  isSecretReference,
  type ListedPlugin,
  toPostgresIdentifier,
} from "@samsa/connect";
import type { ConnectWorker, SharedConsoleContext } from "@samsa/console/server";
import type { TlsOptions } from "@samsa/env";
import type { TableCopies } from "@samsa/health/verification";
import {
  allowAllAuthorizer,
  type ConnectAuthorizer,
  type ConnectPermission,
  createConnectAuthorizer,
  deferToWorker,
} from "../../connect-server/permissions.ts";
import { redactSecretsForViewer } from "../../connect-server/viewer-responses.ts";
import { createServerAccessResolver } from "../../http-security/upstream-access.ts";
import { ConnectorTopics } from "./connector-topics.ts";
import { forwardedHeaders } from "./forwarded-headers.ts";

export interface ConsoleConnectOptions {
  /** May contain a login, which then all users share. */
  readonly url: string;
  readonly tls?: TlsOptions | undefined;
  /** Lets the worker trust the IP addresses of users. */
  readonly voucher?: NodeCredential | undefined;
}

type Shown = Awaited<ReturnType<ConnectWorker["list"]>>[number];
type Setting = Awaited<ReturnType<ConnectWorker["check"]>>[number];
type Edited = Parameters<ConnectWorker["edit"]>[0];
type Action = Parameters<ConnectWorker["change"]>[1];

type ExpandedConnector = ListedConnector & { readonly info?: { readonly config?: ConnectorConfig } };

const stalledMs = 15_000;
/** These sinks collect records for minutes by design. */
const batchingSinks = /s3/i;

const requests: Readonly<Record<Exclude<Action, "remove" | "repair">, readonly [method: string, path: string]>> = {
  resume: ["PUT", "/resume"],
  stop: ["PUT", "/stop"],
  restart: ["POST", "/restart?includeTasks=true"],
};

/**
 * `signsIn`: users need the permissions on the cluster that Samsa's workers require, whatever the worker checks itself.
 * Throws `StartError` if the address is invalid.
 */
export function createConsoleConnectClient(
  { url: written, tls, voucher }: ConsoleConnectOptions,
  signsIn: boolean,
): Pick<SharedConsoleContext, "connect" | "connectFor"> {
  const url = serverUrl(written);
  if (url === null)
    throw new StartError("The address of the Connect worker is invalid; expected a URL such as http://localhost:8083");
  const accessOf = createServerAccessResolver(url, tls);
  if (!signsIn) return { connect: workerAt(url.origin, accessOf(), allowAllAuthorizer) };
  return {
    connectFor: (user, kafka) =>
      workerAt(
        url.origin,
        accessOf(user),
        createConnectAuthorizer(user.name, kafka),
        user.name,
        forwardedHeaders(voucher, user),
      ),
  };
}

function workerAt(
  url: string,
  access: ServerAccess,
  permissions: ConnectAuthorizer,
  userName?: string,
  headers: Readonly<Record<string, string>> = {},
): ConnectWorker {
  const service = new ConnectRestClient(url, access, headers);
  const problems = createProblemsClient(url, access, headers);
  const connectorTopics = new ConnectorTopics(service);
  const permitted = async <Result>(permission: ConnectPermission, run: () => Promise<Result>): Promise<Result> => {
    try {
      await deferToWorker(permissions, service, userName)(permission);
      return await run();
    } catch (error) {
      throw explained(error);
    }
  };
  return {
    address: service.address,
    problems: {
      list: () => permitted("DESCRIBE", async () => redactSecretsForViewer(permissions, await problems.list())),
      acknowledge: (name, filter) => permitted("ALTER", () => problems.acknowledge(name, filter)),
    },
    list: () =>
      permitted("DESCRIBE", async () => {
        const path = "/connectors?expand=status&expand=info&expand=progress&expand=completeness";
        // With a login in the URL the worker does not know the user.
        const response = await redactSecretsForViewer(
          permissions,
          await service.request<Record<string, ExpandedConnector>>("GET", path),
        );
        const nowMs = Date.now();
        const connectors = Object.values(response);
        const configured = connectors.map(({ status: { name, type }, info }) => ({
          name,
          type,
          config: info?.config ?? {},
        }));
        const topics = await connectorTopics.of(configured, performance.now());
        return connectors.map((connector) => shownConnector(connector, topics.get(connector.status.name) ?? [], nowMs));
      }),
    change: (connector, action, keptSlot) =>
      permitted("ALTER", async () => {
        if (action === "remove") return removeConnector(service, connector, keptSlot);
        if (action === "repair") return repairSource(service, connector);
        const [method, path] = requests[action];
        await service.request(method, `${connectorPath(connector)}${path}`);
        return [];
      }),
    plugins: () =>
      permitted("DESCRIBE", async () => {
        const plugins = await service.request<readonly ListedPlugin[]>("GET", "/connector-plugins");
        return plugins.map(({ class: name, type }) => ({ name, type }));
      }),
    check: (requested) =>
      permitted("ALTER", async () => {
        const { connector: name, plugin, settings: given } = requested;
        const config =
          "kept" in requested ? await editedConfiguration(service, requested) : { ...given, "connector.class": plugin };
        const named = name === "" ? config : { ...config, name };
        const { configs } = await service.request<ConfigValidationResult>(
          "PUT",
          `${pluginConfigPath(plugin)}/validate`,
          named,
        );
        return configs.map(shownSetting);
      }),
    add: ({ connector: name, plugin, settings: given }) =>
      permitted("ALTER", async () => {
        await service.request("POST", "/connectors", { name, config: { ...given, "connector.class": plugin } });
      }),
    copies: (name) =>
      permitted("DESCRIBE", () =>
        service.request<TableCopies[]>("GET", `${connectorPath(name)}/copies`).catch((error: unknown) => {
          if (error instanceof WorkerResponseError && [400, 404].includes(error.status)) return [];
          throw error;
        }),
      ),
    verify: (name, id) =>
      permitted("ALTER", () => {
        const path = `${connectorPath(name)}/verifications`;
        return id === undefined ? service.request("POST", path, {}) : service.request("GET", `${path}/${id}`);
      }),
    slot: (name) => permitted("ALTER", () => readSlot(service, name)),
    read: (name) => permitted("ALTER", () => readConnector(service, name)),
    edit: (requested) =>
      permitted("ALTER", async () => {
        await service.request("PUT", configPath(requested.connector), await editedConfiguration(service, requested));
      }),
  };
}

function configPath(connector: string): string {
  return `${connectorPath(connector)}/config`;
}

async function readSlot(service: ConnectRestClient, connector: string): ReturnType<ConnectWorker["slot"]> {
  const config = await service.request<ConnectorConfig>("GET", configPath(connector));
  const plugin = config["connector.class"] ?? "";
  if (!/^postgresql$|PostgresConnector$/.test(plugin)) return null;
  const { commit } = await service.request<{ readonly commit?: string }>("GET", "/");
  const defaultName = plugin === "postgresql" ? toPostgresIdentifier(connector) : "debezium";
  return { name: config["slot.name"] ?? defaultName, isDroppedWithConnector: commit?.startsWith("samsa-") === true };
}

async function readConnector(service: ConnectRestClient, connector: string): Promise<Edited> {
  const {
    "connector.class": plugin = "",
    name: _,
    ...given
  } = await service.request<ConnectorConfig>("GET", configPath(connector));
  const known = await service.request<readonly PluginSetting[]>("GET", pluginConfigPath(plugin));
  const typeOf = new Map(known.map((setting) => [setting.name, setting.type]));
  const isSecret = (setting: string): boolean => {
    const type = typeOf.get(setting);
    // Settings that the worker does not describe, such as those of transforms, may be secrets, too.
    return type === undefined ? hasSecretName(setting) : type === "PASSWORD";
  };
  const kept = Object.keys(given).filter((setting) => isSecret(setting) && !isSecretReference(given[setting] ?? ""));
  const settings = Object.fromEntries(Object.entries(given).filter(([setting]) => !kept.includes(setting)));
  return { connector, plugin, settings, kept };
}

async function editedConfiguration(
  service: ConnectRestClient,
  { connector, plugin, settings, kept }: Edited,
): Promise<ConnectorConfig> {
  const before = await service.request<ConnectorConfig>("GET", configPath(connector));
  const passwords = Object.entries(before).filter(([setting]) => kept.includes(setting));
  return { ...Object.fromEntries(passwords), ...settings, "connector.class": plugin };
}

function shownConnector(connector: ExpandedConnector, topics: readonly string[], nowMs: number): Shown {
  const { status, progress, info: { config = {} } = {} } = connector;
  const plugin = config["connector.class"] ?? "";
  const isSink = status.type === "sink";
  const state = mostSevereConnectorState(connector);
  return {
    name: status.name,
    type: status.type,
    plugin,
    topics,
    deadLetterTopic: config["errors.deadletterqueue.topic.name"] || null,
    groupId: isSink ? (config["consumer.override.group.id"] ?? `connect-${status.name}`) : null,
    isStalled: isSink && state === "RUNNING" && !batchingSinks.test(plugin) && (progress?.behind_ms ?? 0) >= stalledMs,
    state,
    ...(connector.complete_ms != null && { completeMs: connector.complete_ms }),
    tasks: status.tasks.length,
    workers: Array.from(countTasksByWorker(connector), ([worker, tasks]) => ({ worker, tasks })),
    reasons: connectorFailureReasons(connector),
    progress:
      progress === undefined
        ? null
        : {
            records: progress.records,
            skipped: progress.skipped,
            behindRecords: progress.behind_records,
            behindBytes: progress.behind_bytes,
            waitingMs: oldestUnwrittenRecordAgeMs(connector, nowMs) ?? null,
            ...(progress.snapshot && {
              snapshot: {
                rows: progress.snapshot.rows,
                estimatedRows: progress.snapshot.estimated_rows,
                leftMs: progress.snapshot.left_ms,
              },
            }),
          },
  };
}

function shownSetting({ definition, value }: ConfigValidationResult["configs"][number]): Setting {
  const { name, type, group, required, importance, documentation } = definition;
  return {
    name,
    type,
    documentation,
    group: group ?? "Clients",
    isRequired: required,
    isImportant: importance === "HIGH",
    value: value.value ?? "",
    values: type === "STRING" ? value.recommended_values : [],
    mistakes: value.errors.map((message) => message.replace(/^The '.*?' value is invalid: /, "")),
  };
}

/** A missing permission gets the error code by which the page shows the command that grants it. */
function explained(error: unknown): unknown {
  const status = error instanceof WorkerResponseError ? error.status : (error as Partial<ConnectError>).statusCode;
  if (status === 401)
    return new StartError(
      "The Connect worker requires a login. Write it into the worker's address: https://NAME:PASSWORD@HOST",
    );
  return status === 403 ? new KafkaError("CLUSTER_AUTHORIZATION_FAILED", String(error)) : error;
}
