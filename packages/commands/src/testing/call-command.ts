/** Runs commands inside a test, with the arguments of a shell, and captures their output. */
import { messageOf } from "@samsa/env";
import { Command } from "commander";
import { addClusterCommands, type ClusterCommand } from "../cluster-commands.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface Call {
  /** Without it, the arguments say which cluster is meant. */
  readonly brokers?: string;
  readonly input?: string | Buffer;
  readonly isForEyes?: boolean;
  readonly isForKafkaScripts?: boolean;
  /** Called with each line of standard error, for commands that run until they are interrupted. */
  readonly onLine?: (line: string) => void;
  /** Resolves when the command is interrupted. */
  readonly interrupted?: Promise<void>;
}

export interface Ended {
  readonly code: number;
  readonly output: Buffer;
  readonly complaint: string;
}

export async function callCommand(
  { brokers, input = "", isForEyes = false, isForKafkaScripts = false, onLine, interrupted }: Call,
  args: readonly string[],
  commands?: Readonly<Record<string, ClusterCommand>>,
): Promise<Ended> {
  const output: Buffer[] = [];
  const said: string[] = [];
  let code = 0;
  const terminal: Terminal = {
    isForEyes,
    isForKafkaScripts,
    isTyped: false,
    input: (async function* () {
      yield Buffer.from(input);
    })(),
    write: (text) => void output.push(Buffer.from(text)),
    writeMessage(line) {
      said.push(line);
      onLine?.(line);
    },
    writeError(line) {
      said.push(line);
      code = 1;
    },
    onInterrupt(stop) {
      void interrupted?.then(stop);
      return () => {};
    },
  };
  const program = new Command("samsa").exitOverride().configureOutput({ writeErr: (text) => void said.push(text) });
  await addClusterCommands(program, terminal, (name) => name === args[0], commands);
  try {
    await program.parseAsync(brokers === undefined ? args : [...args, "--bootstrap-server", brokers], { from: "user" });
  } catch (error) {
    said.push(messageOf(error));
    code = 1;
  }
  return { code, output: Buffer.concat(output), complaint: said.join("\n") };
}
