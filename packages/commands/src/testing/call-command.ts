/** Runs commands inside a test, with the arguments of a shell, and captures their output. */
import { messageOf, type World } from "@samsa/env";
import { Command } from "commander";
import { addClusterCommands, type ClusterCommand } from "../cluster-commands.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface CallCommandOptions {
  /** Without it, the arguments specify which cluster is meant. */
  readonly brokers?: string;
  /** For a simulated cluster. */
  readonly world?: World;
  readonly input?: string | Buffer;
  readonly isTyped?: boolean;
  readonly isOutputTty?: boolean;
  readonly isForKafkaScripts?: boolean;
  /** Called with each line of standard error, for commands that run until they are interrupted. */
  readonly onLine?: (line: string) => void;
  /** Resolves when the command is interrupted. */
  readonly interrupted?: Promise<void>;
}

export interface CommandResult {
  readonly code: number;
  readonly output: Buffer;
  readonly stderr: string;
}

export async function callCommand(
  {
    brokers,
    world,
    input = "",
    isTyped = false,
    isOutputTty = false,
    isForKafkaScripts = false,
    onLine,
    interrupted,
  }: CallCommandOptions,
  args: readonly string[],
  commands?: Readonly<Record<string, ClusterCommand>>,
): Promise<CommandResult> {
  const output: Buffer[] = [];
  const messages: string[] = [];
  let code = 0;
  const terminal: Terminal = {
    isOutputTty,
    isForKafkaScripts,
    isTyped,
    input: (async function* () {
      yield Buffer.from(input);
    })(),
    write: (text) => void output.push(Buffer.from(text)),
    writeMessage(line) {
      messages.push(line);
      onLine?.(line);
    },
    writeError(line) {
      messages.push(line);
      code = 1;
    },
    onInterrupt(stop) {
      void interrupted?.then(stop);
      return () => {};
    },
  };
  const program = new Command("samsa").exitOverride().configureOutput({ writeErr: (text) => void messages.push(text) });
  program.hook("preAction", (_, called) => void called.setOptionValue("world", world));
  await addClusterCommands(program, terminal, (name) => name === args[0], commands);
  try {
    await program.parseAsync(brokers === undefined ? args : [...args, "--bootstrap-server", brokers], { from: "user" });
  } catch (error) {
    messages.push(messageOf(error));
    code = 1;
  }
  return { code, output: Buffer.concat(output), stderr: messages.join("\n") };
}
