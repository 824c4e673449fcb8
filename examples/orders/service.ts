/** An HTTP service with a decider, projections, a cache and a queue. Each instance can serve every request. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { json, Kafka, type TableOptions, type TopicTable, text } from "samsa/client";
import { Builder, CommandRefused, type Decider, run } from "samsa/streams";
import type { Command, Event } from "./order.ts";

export interface Release<State> {
  readonly version: number;
  readonly order: Decider<Command, Event, State>;
  readonly projections: Readonly<Record<string, TableOptions<string, Event, number>>>;
}

type Reply = readonly [status: number, body: unknown];

const { BROKERS: brokers = "127.0.0.1:9092", PORT: port = "3000" } = process.env;

export async function serve<State>({ version, order, projections }: Release<State>): Promise<void> {
  const kafka = new Kafka({ brokers });
  const prices = kafka.topic("prices", { value: json<number>() });
  const events = kafka.topic("orders-events", { value: json<Event>() });

  // A job can run twice, so a real mail would have the order's id as its idempotency key.
  const receipts = kafka.queue<{ id: string; cents: number }>("receipts");
  const working = receipts.work(({ value }) => console.log(`Receipt for ${value.id}: ${value.cents} cents`));

  const builder = new Builder();
  const types = { id: text, command: json<Command>(), event: events.value, state: json<State>() };
  const orders = builder.decider("orders", order, types, { version, partitions: 4 });
  orders.events.forEach(async ({ type, cents }, id) => {
    if (type === "placed") await receipts.add({ id, cents });
  });
  const stateDirectory = `samsa-streams/${port}`;
  const application = await run(builder, { applicationId: "shop", kafka, stateDirectory });

  const views = new Map<string, Pick<TopicTable<string, unknown>, "rows" | "caughtUp">>();
  views.set("prices", await prices.table());
  views.set("orders", await events.table({ initial: order.initial, evolve: order.evolve }));
  for (const [name, projection] of Object.entries(projections)) views.set(name, await events.table(projection));

  async function read(name: string, key: string): Promise<Reply> {
    const view = views.get(name);
    await view?.caughtUp();
    return view?.rows.has(key) ? [200, view.rows.get(key)] : [404, `there is no /${name}/${key}`];
  }

  async function handle({ method, url = "", headers }: IncomingMessage): Promise<Reply> {
    const [, name = "", key = "", action, product = ""] = url.split("/");
    if (method === "GET") return read(name, key);
    if (method === "PUT" && name === "prices") {
      if (!/^\d{1,9}$/.test(action ?? "")) return [400, "a price is a whole number of cents"];
      await prices.send({ key, value: Number(action) });
      return read(name, key);
    }
    if (method !== "POST" || name !== "orders" || (action !== "add" && action !== "place"))
      return [404, "no such route"];
    const options = { commandId: String(headers["idempotency-key"] ?? crypto.randomUUID()) };
    if (action === "place") await application.send(orders, key, { type: "place" }, options);
    else {
      const [, cents] = await read("prices", product);
      if (typeof cents !== "number") return [404, `${product} has no price`];
      await application.send(orders, key, { type: "add", product, cents }, options);
    }
    return read(name, key);
  }

  const server = createServer(async (request, response) => {
    const [status, body] = await handle(request).catch(replyToError);
    response.writeHead(status, {
      "content-type": "application/json",
      ...(!server.listening && { connection: "close" }),
    });
    response.end(`${JSON.stringify(body)}\n`);
  });
  await once(server.listen(Number(port), "127.0.0.1"), "listening");
  console.log(`Version ${version} listens on http://127.0.0.1:${port}`);

  await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM"), application.ended, working]);
  await once(server.close(), "close");
  await kafka.close();
}

function replyToError(error: unknown): Reply {
  if (!(error instanceof CommandRefused)) return [503, String(error)];
  return [error.isUnexpected ? 500 : 409, { code: error.code, message: error.message }];
}
