/** Runs the server of a node's tables in a separate process, from the moment when a topic is a table. */
import type { ChildProcess } from "node:child_process";
import type { Node, TopicTable } from "@samsa/broker";
import { type BrokerConfig, logDirectories } from "@samsa/metadata/configuration";
import { type BesideNodeOptions, runBesideNode } from "../server-setup/run-beside-node.ts";
import { type TablesSettings, tablesHostKey } from "../settings/server-keys.ts";
import type { TopicsMessage, WrittenMessage } from "./messages.ts";

export interface TablesBesideOptions extends Pick<BesideNodeOptions, "log" | "world"> {
  readonly settings: TablesSettings;
  /** The URL of the registry beside the same node; undefined if there is none. */
  readonly registry: string | undefined;
  readonly siblingToken: string;
}

/** Returns a function that stops the server. */
export function runTablesBesideNode(
  node: Node,
  config: BrokerConfig,
  { settings, registry, siblingToken, log, world }: TablesBesideOptions,
): () => Promise<void> {
  const { host, port, place, catalog, commitIntervalMs } = settings;
  const catalogArgs = catalog === undefined ? [] : ["--catalog", JSON.stringify(catalog)];
  const directoryArgs = logDirectories(config).map((directory) => `--log-directories=${directory}`);
  const registryArgs =
    registry !== undefined
      ? ["--registry", registry, "--own-registry"]
      : settings.registry === undefined
        ? []
        : ["--registry", settings.registry];
  let tables: readonly TopicTable[] = [];
  let child: ChildProcess | undefined;
  let stop: Promise<() => Promise<void>> | undefined;
  let isStopping = false;
  const send = () => {
    const message: TopicsMessage = { kind: "table topics", tables };
    if (child?.connected === true) child.send(message, () => {});
  };
  const start = () =>
    runBesideNode(node, config, {
      server: {
        ...{ host, port, siblingToken },
        hostKey: tablesHostKey,
        clients: "the clients of Iceberg's catalogs",
        remedy: "set samsa.tables.port=-1, which writes the tables without a catalog",
      },
      name: "server of the tables",
      args: ["tables", "serve", place, String(commitIntervalMs), ...registryArgs, ...catalogArgs, ...directoryArgs],
      log,
      world,
      begun(begun) {
        child = begun;
        begun.on("message", ({ kind, topicId, offsets }: Partial<WrittenMessage>) => {
          if (kind === "table written" && topicId !== undefined && offsets !== undefined)
            node.tables.written(topicId, offsets);
        });
        send();
      },
    });
  node.tables.follow((changed) => {
    tables = changed;
    if (tables.length > 0 && !isStopping) stop ??= start();
    send();
  });
  return async () => {
    isStopping = true;
    await (await stop)?.();
  };
}
