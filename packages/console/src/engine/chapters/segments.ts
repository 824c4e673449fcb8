/**
 * Chapter 8: a diary is stored in small files, and the oldest one is deleted when the log is too large. A second log is
 * compacted to the last entry of each key. A consumer that stays away too long misses deleted entries.
 */
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";
import {
  type Base64SegmentFile,
  compactionExampleTopic,
  hiddenProducerHostName,
  LogRetentionScenario,
  retentionCheckIntervalMs,
  retentionExampleTopic,
} from "./diary.ts";

/** The days that one action writes. They fit into one file. */
const daysOfAction = 3;
const daysAway = 12;

export interface SegmentsChapterState {
  /** The topic that is shown. */
  readonly topic: string;
  /** The next offset of the slow consumer. */
  readonly next: number | undefined;
  /** The log's files, after the user has requested them. */
  readonly files: readonly Base64SegmentFile[];
}

export const segmentsChapter: TutorialChapter<SegmentsChapterState> = {
  cluster: {
    nodes: 1,
    settings: {
      "log.retention.check.interval.ms": String(retentionCheckIntervalMs),
      "log.segment.delete.delay.ms": "0",
      "log.cleaner.backoff.ms": "300",
      "group.consumer.heartbeat.interval.ms": "200",
      "group.consumer.min.heartbeat.interval.ms": "200",
    },
  },
  shows: ({ api, from, to, values }) =>
    (api === "Produce" || values.length > 0) && from !== hiddenProducerHostName && to !== hiddenProducerHostName,
  async begin(stage) {
    const kept = new LogRetentionScenario(stage);
    await kept.begin();
    stage.explain(
      "This log is a diary. It is stored in files with room for three entries each, and new entries go into the last file.",
    );
    let topic = retentionExampleTopic;
    let files: readonly Base64SegmentFile[] = [];
    const about =
      (shown: string, work: () => Promise<void>): (() => Promise<void>) =>
      () => {
        topic = shown;
        files = [];
        return work();
      };
    return {
      actions: runActionsInSequence({
        write: about(retentionExampleTopic, () => write(stage, kept)),
        leave: about(retentionExampleTopic, () => leave(stage, kept)),
        compact: about(compactionExampleTopic, () => compact(stage, kept)),
        async save() {
          files = kept.files(topic);
          stage.finish("save");
          stage.explain("These are the files of the broker’s disk. Kafka’s own tools can read them.", {
            code: { file: "packages/log/src/partition-log.ts", name: "append" },
            command: `samsa dump-log --print-data-log --files ${files[0]?.name}`,
          });
        },
      }),
      state: () => ({ topic, next: kept.next, files }),
    };
  },
};

async function write(stage: SimulationEnvironment, kept: LogRetentionScenario): Promise<void> {
  const before = kept.start;
  stage.explain("You write one entry after the other.");
  await kept.write(daysOfAction);
  stage.finish("segment");
  if (kept.start === 0) {
    stage.explain(
      "The last file was full, so the broker has started a new one. Its name is the number of its first entry.",
      {
        code: { file: "packages/log/src/partition-state.ts", name: "roll" },
        command: `samsa configs alter topic ${retentionExampleTopic} --add-config segment.bytes=1048576`,
      },
    );
    return;
  }
  // A whole file has gone if the first entry that is left is the first one of a file.
  stage.finish("retention", kept.isAtFileStart ? "file" : "entry");
  stage.explain(
    kept.start === before
      ? "There is room for all of it."
      : `The diary had more than 500 bytes even without its oldest file, so the broker has deleted that file. Entry ${kept.start} is the first one now.`,
    {
      code: { file: "packages/log/src/retention/log-start.ts", name: "enforceRetention" },
      command: `samsa configs alter topic ${retentionExampleTopic} --add-config retention.bytes=500`,
    },
  );
}

async function leave(stage: SimulationEnvironment, kept: LogRetentionScenario): Promise<void> {
  stage.explain("The reader reads an entry.");
  const last = await kept.readOne();
  await stage.pause(`The reader has read entry ${last}, and goes on holiday. It will continue with entry ${last + 1}.`);
  stage.explain("You write one day after the other.");
  await kept.writeUnseen(daysAway);
  await stage.pause(`${daysAway} days have passed. The reader comes back, and asks for entry ${last + 1}.`);
  const found = await kept.readOne();
  stage.finish("leave", found === last + 1 ? "next" : "oldest");
  stage.explain(
    `Entry ${last + 1} is deleted. So the reader has continued with entry ${found}, the oldest one left. It has missed ${found - last - 1} entries.`,
    {
      code: { file: "packages/client/src/consumer/consumer.ts", name: "startOver" },
      command: `samsa groups describe --group visitor`,
    },
  );
}

async function compact(stage: SimulationEnvironment, kept: LogRetentionScenario): Promise<void> {
  await stage.pause("This is another log. It says who has moved where. Each person has a colour.");
  stage.explain("The broker looks for entries that are out of date.");
  await kept.compact();
  stage.finish("compact", "replaced");
  stage.explain(
    "The broker has deleted every entry for which there is a newer one about the same person. The others keep their numbers.",
    {
      code: { file: "packages/log/src/compaction/compaction.ts", name: "run" },
      command: `samsa configs alter topic ${compactionExampleTopic} --add-config cleanup.policy=compact`,
    },
  );
}
