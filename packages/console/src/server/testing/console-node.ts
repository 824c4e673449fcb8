/** For tests: a node in this process, and the context of a console for it. */
import { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { type RunningNode, type StartNodeOptions, startNode } from "samsa";
import type { ConsoleContext } from "../context.ts";

export interface ConsoleTestNode extends AsyncDisposable {
  readonly node: RunningNode;
  readonly context: ConsoleContext;
}

export async function startConsoleTestNode(options: StartNodeOptions = {}): Promise<ConsoleTestNode> {
  const node = await startNode(options);
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  return {
    node,
    context: {
      kafka,
      admin: kafka.admin(),
      clock: createRealWorld({ logger: silentLogger }).clock,
      bootstrapServers: node.bootstrapServers,
      inside: undefined,
      isReadOnly: false,
    },
    async [Symbol.asyncDispose]() {
      await kafka.close();
      await node.stop();
    },
  };
}
