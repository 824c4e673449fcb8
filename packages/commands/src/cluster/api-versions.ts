/**
 * `samsa api-versions`: kafka-broker-api-versions.sh, which is often used as a health check. Prints the API versions
 * that each broker supports, in the format of Kafka's tool.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { apis } from "@samsa/protocol";
import { apiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import type { Command } from "commander";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface ApiVersions {
  readonly name: string;
  readonly key: number;
  /** Null if the broker does not support the API. */
  readonly versions: { readonly lowest: number; readonly highest: number } | null;
  /** The highest version that both the broker and the emulated release of Kafka support. */
  readonly usable: number | null;
}

const versionsApi = { request: apiVersionsRequest, response: apiVersionsResponse };

export function defineCommand(command: Command, terminal: Terminal): void {
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa api-versions" });
  command.action((options: ClusterOptions) =>
    withKafka(options, async (kafka) => {
      const { brokers } = await kafka.admin().cluster.describe();
      const all = await Promise.all(
        brokers.map(async (broker) => ({ ...broker, apis: await apisOf(kafka, broker.id, options) })),
      );
      printResult(terminal, options, all, () =>
        all
          .map(({ host, port, id, rack, isFenced, apis }) => {
            const title = `${host}:${port} (id: ${id} rack: ${rack} isFenced: ${isFenced})`;
            return `${title} -> (\n${apis.map((api) => `\t${lineOf(api)}`).join(",\n")}\n)\n`;
          })
          .join(""),
      );
    }),
  );
}

async function apisOf(kafka: Kafka, broker: number, { timeout = 0 }: ClusterOptions): Promise<ApiVersions[]> {
  const { cluster } = kafka;
  const message = () => ({ clientSoftwareName: "samsa", clientSoftwareVersion: "admin" });
  const deadline = new Deadline(cluster.world.clock, timeout);
  const { apiKeys } = await cluster.send({ broker }, versionsApi, message, { deadline });
  const served = new Map(apiKeys.map((api) => [api.apiKey, api]));
  return apis
    .filter((api) => api.broker)
    .map(({ key, name, min, latestStable }) => {
      const theirs = served.get(key);
      const highest = Math.min(theirs?.maxVersion ?? -1, latestStable);
      const isUsable = theirs !== undefined && highest >= Math.max(theirs.minVersion, min);
      return {
        name: messageName(name),
        key,
        versions: theirs === undefined ? null : { lowest: theirs.minVersion, highest: theirs.maxVersion },
        usable: isUsable ? highest : null,
      };
    });
}

/** Converts `LIST_OFFSETS` to `ListOffsets`. */
function messageName(name: string): string {
  return name.toLowerCase().replaceAll(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
}

function lineOf({ name, key, versions, usable }: ApiVersions): string {
  if (versions === null) return `${name}(${key}): UNSUPPORTED`;
  const { lowest, highest } = versions;
  const range = lowest === highest ? lowest : `${lowest} to ${highest}`;
  return `${name}(${key}): ${range} [${usable === null ? "unusable" : `usable: ${usable}`}]`;
}
