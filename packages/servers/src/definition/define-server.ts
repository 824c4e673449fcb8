/**
 * The definition of a server of a node. Its settings, flags, warnings, supervision and status follow from it. Each
 * start of a node loads all definitions, so they import nothing heavy: the server itself is in `open.ts` of its folder.
 */
import type { Socket } from "node:net";
import type { KafkaNode } from "@samsa/broker";
import type { World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import type { RemoteBrokerView } from "../cores/broker-view.ts";
import type { LoginListener } from "../http-security/login-listener.ts";
import type { Properties, SettingDefinition } from "../settings/setting-values.ts";
import type { MonitoringOptions } from "../watching/monitoring-server.ts";

/** `Settings` is sent to the server's process, so it must be plain data. */
export interface ServerDefinition<Settings = unknown> {
  /** As in `--NAME`, `samsa.NAME.port` and `startNode({ NAME: true })`. */
  readonly name: string;
  /** For messages, such as "schema registry". */
  readonly title: string;
  /** The folder whose `open.ts` exports `openServer`. */
  readonly folder: string;
  readonly processTitle: string;
  readonly defaultPort: number;
  /** The description of `samsa start --NAME`. A server without a flag runs by default. */
  readonly flag?: string;
  /** A port with another protocol. The server always opens it, and its flag or its key starts the server. */
  readonly secondPort?: { readonly name: string; readonly defaultPort: number; readonly protocol: string };
  /** Further options of `samsa start`. Each sets a key, and starts the server. */
  readonly options?: readonly ServerStartOption[];
  /** Its keys besides `port`, `host`, `hosts` and those of `options`. */
  readonly keys?: readonly SettingDefinition[];
  /** The servers of the same node whose addresses it needs. They are started before it. */
  readonly uses?: readonly string[];
  /** Whether it gets the node's own login for the cluster. */
  readonly actsAsNode: boolean;
  /** Whether it has work to do if its port is -1 or in use. */
  readonly runsWithoutPort?: true;
  /** The path of its WebSockets, if its address is `ws://…`. */
  readonly webSocketPath?: string;
  /** Returns undefined if the server does not run with these properties. Throws `StartError` for an invalid value. */
  settings(properties: Properties, context: ServerSettingsContext): Settings | undefined;
  /** Throws `StartError` if users could not log in safely. */
  access(config: BrokerConfig, address: ServerAddress, settings: Settings): ServerAccess;
  /** Returns a warning if the cluster has data of this server. It is only called if the server does not run. */
  missing?(node: KafkaNode): string | undefined;
  /** The part of the server that runs in the node's process. Rejects with `StartError` or a system error. */
  attach?(server: SidecarHookContext<Settings>): SidecarNodeHooks | Promise<SidecarNodeHooks>;
}

export interface ServerStartOption extends SettingDefinition {
  /** As for commander, such as `--files <folder>`. */
  readonly flags: string;
  /** Further sentences for the reference, which the help omits. */
  readonly details?: string;
  readonly isPath?: boolean;
  /** Whether the option may be repeated; the key then has a comma-separated list. */
  readonly isList?: boolean;
}

export interface ServerSettingsContext {
  /** The folder for files of the servers. It is not a log directory, because Kafka allows only partitions there. */
  readonly folder: string;
  readonly logDirectories: readonly string[];
  /** Whether a flag or `samsa.servers` names the server. */
  readonly isRequested: boolean;
}

export interface ServerAddress {
  /** The address to bind to; empty for all. */
  readonly host: string;
  /** 0 for a free port, -1 for none. */
  readonly port: number;
  /** 0 for a free port, undefined for none. */
  readonly secondPort?: number | undefined;
  /** The host names that requests may have, besides `localhost` and IP addresses. */
  readonly hosts: readonly string[];
  /** The host that its node advertises to other brokers, if one is configured. */
  readonly nodeHost?: string | undefined;
}

export interface ServerAccess {
  /** Where its users connect to the cluster; undefined if it has no users. */
  readonly listener: LoginListener | undefined;
  readonly isHttps: boolean;
}

/** A server as its attachment sees it. */
export interface SidecarHookContext<Settings> {
  readonly node: KafkaNode;
  /** The node with the metrics and the readiness of its servers. */
  readonly watched: MonitoringOptions["node"];
  /** The brokers of the node's other cores. */
  readonly furtherBrokers: readonly RemoteBrokerView[];
  readonly config: BrokerConfig;
  readonly world: World;
  readonly settings: Settings;
  readonly address: ServerAddress;
  readonly isRequested: boolean;
  /** Throws `StartError`. */
  access(): ServerAccess;
  /** Starts the process unless it runs. A failure is logged. */
  start(): void;
  /** Stops the process until the next `start`. */
  stop(): void;
  /** The message is dropped, and the connection closed, if no process runs. */
  send(message: object, connection?: Socket): void;
}

export interface SidecarNodeHooks {
  /** If true, the process does not run until the attachment calls `start`. */
  readonly isOnDemand?: boolean;
  /** The port, if the node listens for the server and passes the connections on. */
  readonly port?: number;
  /** Gets the messages of the server's process that are not in `messages.ts`. */
  receive?(message: never): void;
  /** Called for each process, when it is ready and when it has ended. */
  ready?(): void;
  ended?(): void;
  /** Called when the server has responded to that of another node. */
  usedByPeer?(): void;
  /** Metrics in Prometheus' text format, which the node serves with its own. */
  metrics?(): string | undefined;
  close?(): void;
}

/** Lets the compiler infer the type of the settings. */
export function defineServer<Settings>(definition: ServerDefinition<Settings>): ServerDefinition<Settings> {
  return definition;
}

/** The keys that every server has. */
export function serverAddressKeys({ name }: Pick<ServerDefinition, "name">): Record<"host" | "port" | "hosts", string> {
  return { host: `samsa.${name}.host`, port: `samsa.${name}.port`, hosts: `samsa.${name}.hosts` };
}

/** Returns `missing` for a server that stores its data in this topic. */
export function createMissingServerWarning(topic: string, warning: string): (node: KafkaNode) => string | undefined {
  return (node) => (node.inspect()?.image.topics.topic(topic) === undefined ? undefined : warning);
}
