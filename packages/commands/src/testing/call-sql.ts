/** Runs `samsa sql` inside a test, in a pipe or on a terminal, with a fake SQL server whose responses are given. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { PassThrough } from "node:stream";
import { json } from "node:stream/consumers";
import { messageOf } from "@samsa/env";
import { Command } from "commander";
import { defineCommand } from "../sql/sql.ts";
import type { Terminal } from "../terminal/terminal.ts";

interface Request {
  readonly path: string;
  readonly ksql?: string;
  readonly streamsProperties?: Readonly<Record<string, string>>;
  readonly sessionVariables?: Readonly<Record<string, string>>;
  readonly commandSequenceNumber?: number;
}

/**
 * The JSON of a response, with status 400 if it is an object with `error_code`; or a function that writes the response
 * itself.
 */
type ResponseBody = string | ((response: ServerResponse, request: IncomingMessage) => void);

export interface FakeSqlServer extends AsyncDisposable {
  readonly address: string;
  readonly requests: readonly Request[];
}

/** `responses`: the response to each statement. */
export async function startFakeSqlServer(responses: Readonly<Record<string, ResponseBody>>): Promise<FakeSqlServer> {
  const requests: Request[] = [];
  const server = createServer(async (request, response) => {
    const path = request.url ?? "";
    const body = request.method === "POST" ? ((await json(request)) as Omit<Request, "path">) : {};
    // ksqlDB refuses the question for the dialects, with which each session begins.
    if (!body.ksql?.includes("samsa.sql.dialect")) requests.push({ path, ...body });
    const statement = (body.ksql ?? "").trim().replaceAll("\n", " ");
    const reply = path === "/info" ? info : path.startsWith("/is_valid") ? "true" : responses[statement];
    if (typeof reply === "function") return reply(response, request);
    const text = reply ?? JSON.stringify({ error_code: 40001, message: `line 1:1: what is ${statement}` });
    response.statusCode = text.includes('"error_code"') ? 400 : 200;
    response.end(text);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    address: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
    },
  };
}

const info = '{"KsqlServerInfo":{"version":"1.2","kafkaClusterId":"c","ksqlServiceId":"default_"}}';

interface Ended {
  readonly code: number;
  readonly output: string;
  readonly stderr: string;
}

/** Runs the command with piped input. */
export async function callSqlCommand(args: readonly string[], input: string | Buffer = ""): Promise<Ended> {
  const messages: string[] = [];
  const output: string[] = [];
  const terminal: Terminal = {
    isOutputTty: false,
    isTyped: false,
    input: (async function* () {
      yield Buffer.from(input);
    })(),
    write: (text) => void output.push(String(text)),
    writeMessage: (line) => void messages.push(line),
    writeError: (line) => void messages.push(line),
    onInterrupt: () => () => {},
  };
  const code = await run(terminal, args).catch((error: unknown) => {
    messages.push(messageOf(error));
    return 1;
  });
  return { code, output: output.join(""), stderr: messages.join("\n") };
}

async function run(terminal: Terminal, args: readonly string[]): Promise<number> {
  const command = new Command("sql").exitOverride().configureOutput({ writeErr: () => {} });
  defineCommand(command, terminal);
  await command.parseAsync([...args], { from: "user" });
  return 0;
}

export interface SqlPromptTestSession {
  /** Everything that has been written to the screen. */
  readonly screen: string;
  press(keys: string): void;
  /**
   * Resolves when the text appears on the screen after the previously awaited one. Returns the output up to its end.
   */
  until(text: string): Promise<string>;
  readonly ended: Promise<number>;
}

/** Runs the command on a terminal of the given width. */
export function startSqlPrompt(args: readonly string[], columns = 80): SqlPromptTestSession {
  const keys = new PassThrough();
  const screen = Object.assign(new PassThrough({ encoding: "utf8" }), { columns });
  let shown = "";
  let seen = 0;
  screen.on("data", (text: string) => {
    shown += text;
  });
  const terminal: Terminal = {
    isOutputTty: true,
    isTyped: true,
    input: keys,
    keyboard: { keys, screen },
    columns,
    write: (text) => void screen.write(text),
    writeMessage: (line) => void screen.write(`${line}\n`),
    writeError: (line) => void screen.write(`${line}\n`),
    onInterrupt: () => () => {},
  };
  return {
    get screen() {
      return shown;
    },
    press: (typed) => void keys.write(typed),
    async until(text) {
      let at = shown.indexOf(text, seen);
      for (; at < 0; at = shown.indexOf(text, seen)) await once(screen, "data");
      const part = shown.slice(seen, at + text.length);
      seen = at + text.length;
      return part;
    },
    ended: run(terminal, args),
  };
}
