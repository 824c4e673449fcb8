/** `samsa streams`: shows streams applications and their stores, and rebuilds them. */
import { type Command, InvalidArgumentError } from "commander";
import { defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withKafka,
} from "../cluster-command/connection.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { describeApplication, listApplications } from "./describe.ts";
import { defaultRowsMax, type LookupOptions, lookUpKey } from "./lookup.ts";
import { parseTime, type RebuildOptions, rebuildApplication } from "./rebuild.ts";

const application = { "<application>": "the application id" };
const rowsMax = 100_000;

export function defineCommand(command: Command, terminal: Terminal): void {
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<LookupOptions & RebuildOptions>(command, {
    withoutAction: {
      example: "samsa streams",
      run: (_, options) => withKafka(options, (kafka) => listApplications(terminal, kafka, options)),
    },
    actions: {
      describe: {
        description: "show the inputs, steps, stores and outputs of an application, its watermark and its late records",
        arguments: application,
        example: "samsa streams describe shop",
        run: ([id = ""], options) => withKafka(options, (kafka) => describeApplication(terminal, kafka, id, options)),
      },
      lookup: {
        description: "show what a store has for a key",
        arguments: { ...application, "<store>": "the name of the store", "[key]": "any key by default" },
        options: [option("--max <count>", `the number of rows; ${defaultRowsMax} by default`, parseCount)],
        example: "samsa streams lookup shop totals ann",
        run: (names, options) => withKafka(options, (kafka) => lookUpKey(terminal, kafka, names, options)),
      },
      rebuild: {
        description:
          "reset the offsets of a stopped application and delete its stores, so that it computes everything again",
        arguments: application,
        options: [
          option("--from <time>", "read streams from this time, such as 2026-12-31T23:00; UTC by default", parseTime),
          option("--from-start <topic>", "read this input completely; may be repeated", collectRepeatedOption),
          option(
            "--from-end <topic>",
            "skip the present records of this input; may be repeated",
            collectRepeatedOption,
          ),
          option("--state-directory <path>", "where killed instances are recognized; ./samsa-streams by default"),
          option(
            "--accept-moved-keys",
            "rebuild although an input has got more partitions; the program must repartition it",
          ),
          option("--accept-lost-records", "rebuild although an input has deleted records, which the stores will lack"),
          option("--yes", "do not prompt for confirmation"),
          dryRunOption(),
        ],
        example: "samsa streams rebuild shop --yes",
        changes: true,
        run: ([id = ""], options) => withKafka(options, (kafka) => rebuildApplication(terminal, kafka, id, options)),
      },
    },
  });
}

function parseCount(text: string): number {
  const count = parseWholeNumber(text);
  if (count < 1 || count > rowsMax) throw new InvalidArgumentError(`Expected a number from 1 to ${rowsMax}.`);
  return count;
}
