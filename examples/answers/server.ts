/** The chat's web server. It keeps nothing in memory, so each instance can serve every request. */
import { hash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { text as readText } from "node:stream/consumers";
import { KafkaError } from "samsa/client";
import { chats, kafka } from "./chats.ts";

const port = Number(process.env.PORT ?? 3000);
const questionBytesMax = 10_000;
const page = readFileSync(new URL("index.html", import.meta.url));

/** Stands in for your login: a user is a browser with a random cookie. The topic gets only the hash of that secret. */
function userOf(request: IncomingMessage): string | undefined {
  const secret = /(?:^|; )chat-user=([\da-f-]{36})(?:;|$)/.exec(request.headers.cookie ?? "")?.[1];
  return secret === undefined ? undefined : hash("sha256", secret);
}

/** Resolves with the status of the response. */
async function ask(key: string, text: string): Promise<number> {
  const last = await chats.last(key);
  if (last !== undefined && last.value.type !== "end") return 409;
  try {
    await chats.append(key, [{ type: "question", text }], { after: last?.offset ?? null });
    return 204;
  } catch (error) {
    if (KafkaError.is(error) && error.code === "APPEND_CONFLICT") return 409;
    throw error;
  }
}

async function handle(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const { method, url = "", headers } = request;
  if (url === "/") return response.writeHead(303, { location: `/chats/${randomUUID()}` }).end();
  const [, conversation, part = ""] = /^\/chats\/([\w-]{1,64})(\/\w+)?$/.exec(url) ?? [];
  if (conversation === undefined) return response.writeHead(404).end();
  const route = `${method} ${part}`;
  const user = userOf(request);
  if (route === "GET ") {
    if (user === undefined)
      response.setHeader("set-cookie", `chat-user=${randomUUID()}; Path=/; Max-Age=31536000; HttpOnly; SameSite=Lax`);
    return response
      .writeHead(200, { "content-type": "text/html; charset=utf-8", "cache-control": "no-store" })
      .end(page);
  }
  if (user === undefined) return response.writeHead(401).end();
  const key = `${user}/${conversation}`;
  if (route === "GET /events") return chats.respond(request, response, key);
  if (route !== "POST /questions") return response.writeHead(404).end();
  // Another site's page cannot send this header.
  if (headers["x-requested-with"] !== "fetch") return response.writeHead(403).end();
  if (!(Number(headers["content-length"]) <= questionBytesMax)) return response.writeHead(413).end();
  return response.writeHead(await ask(key, await readText(request))).end();
}

const server = createServer((request, response) =>
  handle(request, response).catch((error: unknown) => {
    console.error(error);
    response.writeHead(503).end();
  }),
);
await once(server.listen(port, "127.0.0.1"), "listening");
console.log(`The chat listens on http://127.0.0.1:${port}`);

await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
await once(server.close(), "close");
await kafka.close();
