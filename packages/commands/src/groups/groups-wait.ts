/** `samsa groups wait`: waits until a group has processed all records that its topics have now. */
import type { Action } from "../cluster-command/actions.ts";
import { type ClusterOptions, withKafka } from "../cluster-command/connection.ts";
import { type OutputOptions, printResult } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";

const progressIntervalMs = 2000;

export function waitAction(terminal: Terminal): Action<ClusterOptions & OutputOptions> {
  return {
    description: "wait until a group has processed all current records, at most for --timeout",
    arguments: { "<group>": "the group of consumers, a sink, a query, a streams application or a queue" },
    example: "samsa groups wait billing --timeout 600000",
    run: ([groupId = ""], options) =>
      withKafka(options, async (kafka) => {
        const { clock } = kafka.cluster.world;
        const startMs = clock.monotonicMs();
        let printedMs = startMs;
        await kafka.admin().groups.caughtUp(groupId, {
          onProgress(behind) {
            if (clock.monotonicMs() - printedMs < progressIntervalMs) return;
            printedMs = clock.monotonicMs();
            const records = behind.reduce((sum, each) => sum + each.records, 0);
            terminal.writeMessage(`Group ${groupId} is ${records} record${records === 1 ? "" : "s"} behind.`);
          },
        });
        const waitedMs = Math.round(clock.monotonicMs() - startMs);
        printResult(terminal, options, { groupId, waitedMs }, () => `Group ${groupId} has caught up.\n`);
      }),
  };
}
