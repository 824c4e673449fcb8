/** `samsa delete-records`: kafka-delete-records.sh. Deletes the records before an offset. */
import type { TopicPartition } from "@samsa/client";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { readJsonList } from "../cluster-command/json-file.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface DeleteRecordsOptions extends ClusterOptions {
  readonly offsetJsonFile?: string;
}

type Before = TopicPartition & { readonly offset: number };

export function defineCommand(command: Command, terminal: Terminal): void {
  command
    .argument(
      "[places...]",
      "delete records before this offset, such as orders:0:100 (topic:partition:offset); -1 deletes all",
    )
    .option(
      "--offset-json-file <file>",
      'the same as a JSON file: {"partitions": [{"topic": …, "partition": …, "offset": …}]}',
      (path) => resolveFromCallerDirectory(path),
    );
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (args: readonly string[], options: DeleteRecordsOptions) => {
    const ofFile =
      options.offsetJsonFile === undefined
        ? []
        : readJsonList(options.offsetJsonFile, {
            list: "partitions",
            isItem: isBefore,
            fields: "topic, partition and offset",
          });
    const offsets = [...ofFile, ...args.map(parseOffsetArgument)];
    if (offsets.length === 0)
      throw new StartError("Missing offsets. Usage: samsa delete-records TOPIC:PARTITION:OFFSET");
    await withAdmin(options, async (admin) => {
      const outcomes = await admin.records.delete(offsets);
      const deleted = successfulOutcomes(terminal, outcomes);
      printResult(terminal, options, outcomes, () =>
        formatTable(deleted, {
          TOPIC: ({ topic }) => topic,
          PARTITION: ({ partition }) => partition,
          "LOW-WATERMARK": ({ lowWatermark }) => lowWatermark,
        }),
      );
    });
  });
}

function parseOffsetArgument(text: string): Before {
  const [, topic, partition, offset] = /^([^:]+):(\d+):(\d+|-1)$/.exec(text) ?? [];
  if (topic === undefined) throw new StartError(`${text}: expected topic:partition:offset`);
  return { topic, partition: Number(partition), offset: Number(offset) };
}

function isBefore(value: unknown): value is Before {
  if (typeof value !== "object" || value === null) return false;
  const { topic, partition, offset } = value as Partial<Before>;
  return typeof topic === "string" && Number.isInteger(partition) && Number.isInteger(offset);
}
