/** `samsa dead-letters`: the dead letters of consumers, streams, connectors and share groups. */
import type { Kafka } from "@samsa/client";
import { Deadline, findDeadLetterTopics } from "@samsa/client/internals";
import { type Command, InvalidArgumentError, type Option } from "commander";
import { type Action, defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  parseWholeNumber,
  withKafka,
} from "../cluster-command/connection.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { defaultLettersMax, type ListOptions, listDeadLetters } from "./list.ts";
import { type ResolveAction, type ResolveOptions, resolveDeadLetters } from "./resolve.ts";

type DeadLettersOptions = ClusterOptions & ListOptions & ResolveOptions;

const letterArguments = { "<topic>": "the dead letter topic", "[ids...]": "only these letters, as PARTITION:OFFSET" };

const filterOptions = (): Option[] => [
  option("--error <text>", "only the letters whose error contains this text", parseFilter),
  option("--group <id>", "only the letters of this group", parseFilter),
  option("--origin <topic>", "only the letters from this topic", parseFilter),
];
const resolvedOption = (): Option => option("--resolved", "also the letters that were redriven or discarded before");

export function defineCommand(command: Command, terminal: Terminal): void {
  const resolving = (
    action: ResolveAction,
    own: readonly Option[],
  ): Omit<Action<DeadLettersOptions>, "description" | "example"> => ({
    arguments: letterArguments,
    options: [option("--all", "all letters of the topic"), ...filterOptions(), ...own, dryRunOption()],
    changes: true,
    run: (names, options) => withKafka(options, (kafka) => resolveDeadLetters(terminal, kafka, action, names, options)),
  });
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<DeadLettersOptions>(command, {
    withoutAction: {
      example: "samsa dead-letters",
      run: (_, options) => withKafka(options, (kafka) => showTopics(terminal, kafka, options)),
    },
    actions: {
      list: {
        description: "list the dead letters of a topic, with their errors",
        arguments: letterArguments,
        options: [
          ...filterOptions(),
          resolvedOption(),
          option("--max <count>", `the number of letters; ${defaultLettersMax} by default`, parseCount),
        ],
        example: "samsa dead-letters list orders-dead",
        run: (names, options) => withKafka(options, (kafka) => listDeadLetters(terminal, kafka, names, options)),
      },
      redrive: {
        description: "send dead letters back to their topic, and name the other groups that will read them",
        ...resolving("redrive", [
          resolvedOption(),
          option("--to <topic>", "send them to this topic instead"),
          option("--current-time", "give the records the current time instead of their original one"),
          option("--force", "also send those that a streams application would count twice or drop as late"),
        ]),
        example: "samsa dead-letters redrive orders-dead --error timeout",
      },
      discard: {
        description: "mark dead letters as resolved, without sending them",
        ...resolving("discard", []),
        example: "samsa dead-letters discard orders-dead --all",
      },
    },
  });
}

async function showTopics(terminal: Terminal, kafka: Kafka, options: DeadLettersOptions): Promise<void> {
  const deadline = (): Deadline => new Deadline(kafka.cluster.world.clock, options.timeout);
  const found = await findDeadLetterTopics(kafka, {
    admin: kafka.admin(),
    deadline,
    topicsMax: Number.POSITIVE_INFINITY,
  });
  const table = formatTable(found, {
    TOPIC: ({ topic }) => topic,
    "DEAD-LETTERS": ({ letters, isExact }) => (isExact ? letters : `up to ${letters}`),
  });
  printResult(terminal, options, found, () => table || "No dead letters.\n");
}

/** An empty text, as from a variable that is not set, would select all letters. */
function parseFilter(text: string): string {
  if (text === "") throw new InvalidArgumentError("Expected a text that is not empty.");
  return text;
}

function parseCount(text: string): number {
  const count = parseWholeNumber(text);
  if (count < 1) throw new InvalidArgumentError("Expected at least 1.");
  return count;
}
