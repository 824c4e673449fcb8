/** `samsa delete-records`: kafka-delete-records.sh. Deletes the records before an offset. */
import type { Admin, TopicPartition } from "@samsa/client";
import type { Command } from "commander";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { setUsage } from "../calling/usage.ts";
import { addClusterOptions, addOutputOptions, type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { type DryRunOptions, dryRunOption, printDryRun } from "../cluster-command/dry-run.ts";
import { readJsonList } from "../cluster-command/json-file.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface DeleteRecordsOptions extends ClusterOptions, DryRunOptions {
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
  command.addOption(dryRunOption());
  addClusterOptions(command);
  addOutputOptions(command);
  setUsage(command, { example: "samsa delete-records orders:0:1", changes: true });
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
      if (options.dryRun) return showDeletions(terminal, admin, offsets, options);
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

async function showDeletions(
  terminal: Terminal,
  admin: Admin,
  offsets: readonly Before[],
  options: DryRunOptions,
): Promise<void> {
  const ends = successfulOutcomes(
    terminal,
    await admin.records.offsets(
      offsets.map(({ topic, partition }) => ({ topic, partition })),
      "latest",
    ),
  );
  const planned = offsets.flatMap(({ topic, partition, offset }) => {
    const end = ends.find((each) => each.topic === topic && each.partition === partition)?.offset;
    if (end === undefined) return [];
    if (offset <= end) return [{ topic, partition, lowWatermark: offset === -1 ? end : offset }];
    terminal.writeError(`${topic}-${partition} ends at offset ${end}, before ${offset}.`);
    return [];
  });
  printDryRun(
    terminal,
    options,
    planned,
    planned.map((each) => `delete the records of ${each.topic}-${each.partition} before offset ${each.lowWatermark}`),
  );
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
