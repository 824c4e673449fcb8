/**
 * Ports for tests whose programs are started later, or killed and started again.
 *
 * A port that the system has chosen could go to another suite while nobody listens on it. So the ports are below the
 * system's range, in blocks, and a process owns a block as long as it listens on its first port.
 */
import { randomInt } from "node:crypto";
import { createServer, type Server } from "node:net";

const blocks = { firstPort: 20_000, ports: 50, count: 240 };
/** `samsa start --brokers` has its controllers and its second listeners this far from its first port. */
const clusterOffsets = [0, 1000, 2000];
const unused: number[] = [];

/** Never returns a port twice. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = unused.shift();
    if (port === undefined) unused.push(...(await takeBlocks([0])));
    else if (await isFree(port)) return port;
  }
}

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort());
  return ports;
}

/** Returns a value for `--port`. The 48 ports after it are reserved too, and those that a cluster derives from them. */
export async function firstPortOfCluster(): Promise<number> {
  for (;;) {
    const ports = await takeBlocks(clusterOffsets);
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return Math.min(...ports);
  }
}

async function takeBlocks(offsets: readonly number[]): Promise<number[]> {
  const count = blocks.count - Math.max(...offsets) / blocks.ports;
  const start = randomInt(count);
  for (let tried = 0; tried < count; tried++) {
    const firsts = offsets.map((offset) => blocks.firstPort + ((start + tried) % count) * blocks.ports + offset);
    const owners = await Promise.all(firsts.map(listenOn));
    if (!owners.includes(undefined)) {
      for (const owner of owners) owner?.unref();
      return firsts.flatMap((first) => Array.from({ length: blocks.ports - 1 }, (_, index) => first + 1 + index));
    }
    for (const owner of owners) await owner?.[Symbol.asyncDispose]();
  }
  throw new Error("all blocks of ports are taken");
}

async function isFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  await server?.[Symbol.asyncDispose]();
  return server !== undefined;
}

function listenOn(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(undefined));
    server.listen(port, "127.0.0.1", () => resolve(server));
  });
}
