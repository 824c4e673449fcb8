/** A load balancer between clients of live queries and the SQL servers. Each request goes to a random server. */
import assert from "node:assert/strict";
import type { Random } from "@samsa/env";
import {
  createLiveQuery,
  decodeRequest,
  eventStreamHeaders,
  HttpSource,
  OpenStreams,
  RetainedRows,
  SharedQueries,
  streamHeader,
} from "@samsa/sql/live-internals";
import type { OneNode } from "../client/one-node.ts";
import type { SqlServers } from "./sql-servers.ts";

export class LiveNetwork {
  /** Aborting one cuts it. Those of a killed server just fall silent. */
  readonly connections: Set<AbortController> = new Set();
  readonly client: SharedQueries;
  readonly #node: OneNode;
  readonly #servers: SqlServers;
  readonly #random: Random;
  readonly #streams = new WeakMap<object, OpenStreams>();

  constructor(node: OneNode, servers: SqlServers, random: Random) {
    const { clock } = node.simulation.world("client");
    this.#node = node;
    this.#servers = servers;
    this.#random = random;
    const source = new HttpSource(
      ["balancer"],
      (_, body, signal) => this.#post(body, signal!),
      clock,
      () => random.integer(100) / 100,
    );
    this.client = new SharedQueries(source, clock);
  }

  query(text: string): ReturnType<typeof createLiveQuery<Record<string, unknown>>> {
    return createLiveQuery(this.client, { sql: [text], values: [] });
  }

  async #post(body: string, signal: AbortSignal): Promise<Response> {
    await this.#delay();
    signal.throwIfAborted();
    const { running } = this.#servers;
    const [host, { live }] = [...running][this.#random.integer(running.size)]!;
    live.ended.throwIfAborted();
    const streams =
      this.#streams.get(live) ?? new OpenStreams(live, this.#node.simulation.world(host).clock, new RetainedRows());
    this.#streams.set(live, streams);
    const request = decodeRequest(JSON.parse(body));
    if ("freshEpochs" in request) return Response.json(await live.freshEpochs(request.freshEpochs, signal));
    assert("add" in request);
    const changed = streams.change(request);
    if (changed !== undefined) {
      await this.#delay();
      if (this.#random.integer(8) === 0) throw new Error("The response is lost.");
      return new Response(null, { status: 204, headers: { [streamHeader]: changed } });
    }
    const [id, connection] = [this.#random.bytes(8).toString("hex"), new AbortController()];
    for (const each of [signal, live.ended]) each.addEventListener("abort", () => connection.abort());
    const stream = streams.open(id, request, connection.signal);
    this.connections.add(connection);
    const events = new ReadableStream({
      start: (controller) =>
        connection.signal.addEventListener("abort", () => {
          this.connections.delete(connection);
          controller.error(new Error("The connection is lost."));
        }),
      pull: async (controller) => {
        const event = Buffer.from((await stream.next()) ?? "");
        const split = this.#random.integer(event.length + 1);
        controller.enqueue(event.subarray(0, split));
        await this.#delay();
        controller.enqueue(event.subarray(split));
      },
    });
    return new Response(events, { headers: { ...eventStreamHeaders, [streamHeader]: id } });
  }

  #delay(): Promise<void> {
    return this.#node.sleep(this.#random.integer(this.#random.integer(10) === 0 ? 500 : 5));
  }
}
