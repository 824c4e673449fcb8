/** `samsa queues add`: adds jobs whose values are given as JSON. */
import { isUtf8 } from "node:buffer";
import { type AddJobOptions, type Kafka, text } from "@samsa/client";
import { findQueueNames } from "@samsa/client/internals";
import { mapConcurrently, messageOf } from "@samsa/env";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { type Action, option } from "../cluster-command/actions.ts";
import { type ClusterOptions, parseWholeNumber, withKafka } from "../cluster-command/connection.ts";
import { readLines, stripBom } from "../terminal/lines.ts";
import { printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type AddJobsOptions = ClusterOptions &
  Pick<AddJobOptions, "delayMs" | "id" | "group" | "priority" | "replace"> & { readonly create?: true };

/** All values are checked before the first job is added, so they are held in memory. */
const inputBytesMax = 64 * 1024 * 1024;
const jobsAtOnce = 1000;

export function addJobsAction(terminal: Terminal): Action<AddJobsOptions> {
  return {
    description: "add a job, or one for each line of the input, and print their ids",
    arguments: { "<name>": "the queue", "[value]": "the job's value as JSON" },
    options: [
      option("--delay-ms <ms>", "start the jobs after this time", parseWholeNumber),
      option("--id <id>", "the job's id; while a job with this id waits, no second one is added"),
      option("--replace", "give a waiting job with this id the new value, due time and priority"),
      option("--group <group>", "the jobs' group; groups take turns"),
      option("--priority <number>", "jobs with a lower number start first; 0 by default", parseWholeNumber),
      option("--create", "create the queue although a topic has its name, or another queue a similar one"),
    ],
    example: "samsa queues add invoices 1042",
    changes: true,
    run: async ([name = "", value], options) => {
      const { delayMs = 0, id, group, priority, replace } = options;
      if (delayMs < 0) throw new StartError("--delay-ms must not be negative.");
      const values = value === undefined ? await readValues(terminal) : [checkedJson(value, "The value")];
      if (id !== undefined && values.length > 1)
        throw new StartError(`--id names one job, but the input has ${values.length} values. No job was added.`);
      const jobOptions = { delayMs, id, group, priority, replace } as AddJobOptions;
      await withKafka(options, async (kafka) => {
        if (options.create !== true) await checkName(kafka, name);
        // The text is stored as it is, so that long numbers keep their digits.
        const queue = kafka.queue(name, { value: text });
        let addedCount = 0;
        const add = async (each: string): Promise<string> => {
          const added = await queue.add(each, jobOptions);
          addedCount++;
          return added;
        };
        const ids = await mapConcurrently(values, jobsAtOnce, add).catch((error: unknown) => {
          if (addedCount > 0) terminal.writeMessage(`${addedCount} of ${values.length} jobs were added.`);
          throw error;
        });
        printResult(terminal, options, { name, ids }, () => ids.map((each) => `${each}\n`).join(""));
      });
    },
  };
}

async function readValues(terminal: Terminal): Promise<string[]> {
  if (terminal.isTyped) terminal.writeMessage("Each line is the JSON value of a job; Ctrl-D adds them.");
  const values: string[] = [];
  let [number, bytes] = [0, 0];
  for await (const line of readLines(terminal.isTyped ? terminal.input : stripBom(terminal.input))) {
    const where = `Line ${++number}`;
    bytes += line.length;
    if (bytes > inputBytesMax)
      throw new StartError(`The input exceeds ${inputBytesMax / 2 ** 20} MB. No job was added.`);
    if (!isUtf8(line)) throw new StartError(`${where} is not valid UTF-8. No job was added.`);
    if (line.toString().trim() !== "") values.push(checkedJson(line.toString(), where));
  }
  if (values.length > 0) return values;
  throw new StartError(
    `Missing value. Usage: samsa queues add NAME '{"to":"anna"}', or one value in each line of the input.`,
  );
}

function checkedJson(value: string, where: string): string {
  const trimmed = value.trim();
  try {
    JSON.parse(trimmed);
    return trimmed;
  } catch (error) {
    throw new StartError(
      `${where} is not valid JSON: ${messageOf(error)}. A text needs double quotes, such as '"hello"'. No job was added.`,
    );
  }
}

/** A mistyped name would create a queue that has no worker, or put jobs among the records of a topic. */
async function checkName(kafka: Kafka, name: string): Promise<void> {
  const topics = new Map((await kafka.admin().topics.list()).map((topic) => [topic.name, topic.partitions.length]));
  const queues = findQueueNames(topics);
  if (queues.includes(name)) return;
  if (topics.has(name)) throw new StartError(`${name} is a topic, not a queue. --create makes it one.`);
  const nearest = findMostSimilarName(name, queues);
  if (nearest !== undefined)
    throw new StartError(`Queue ${name} does not exist; did you mean ${nearest}? --create creates it.`);
}
