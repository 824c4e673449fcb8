/** `npm run bench -- keys`: a keyed topic beside NATS JetStream, the cost of its index, and the cost of a chat's token. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { install, natsVersion, paths } from "@samsa/interop-tests/install";
import { startDaemon } from "@samsa/interop-tests/processes";
import { freePorts, setUpNode } from "@samsa/interop-tests/targets";
import { choose, parseOrExit } from "../arguments.ts";
import { bundleSamsa, printComparison } from "../beside-kafka.ts";
import { Broker, withoutSyncs, withSyncs } from "../brokers.ts";
import { cpuSecondsOf, memoryMbOf } from "../cpu.ts";
import { median, type Rounds } from "../report.ts";
import { writeResults } from "../results.ts";
import type { BenchmarkRow } from "../rows.ts";
import { ClientProcess } from "./client-process.ts";
import type { KeyLibraryName } from "./key-libraries.ts";
import type { KeyCalls } from "./keys-work.ts";
import type { TokenCalls } from "./tokens-work.ts";
import { asSamsa, type Cost, measureInTurns, type Participant } from "./turns.ts";

interface Server extends AsyncDisposable {
  readonly address: string;
  readonly pid: number;
}

interface Size {
  readonly isShort: boolean;
  readonly keys: number;
  readonly activeChats: number;
  readonly idleChats: number;
}

const fullSize: Size = { isShort: false, keys: 100_000, activeChats: 1000, idleChats: 10_000 };
const shortSize: Size = { isShort: true, keys: 1000, activeChats: 100, idleChats: 100 };
const recordsPerKey = 50;
const tokensPerSecondOfChat = 30;
const roundMs = 1000;
const chatRoundSeconds = 3;
const tokenMethods = ["send", "append"] as const;

const nats = { key: "nats", title: `NATS JetStream ${natsVersion}` };
const serverCpu = "CPU-µs of the server";
const rowsBesideNats: Readonly<Record<string, BenchmarkRow>> = {
  "cpu history": { work: `a history of ${recordsPerKey} records`, unit: serverCpu, own: { needed: 2000, aim: 500 } },
  "cpu last": { work: "the last record", unit: serverCpu, ratio: { needed: 1, aim: 0.5 } },
  "rate append": {
    work: "64 writers",
    unit: "conditional appends/s",
    higherIsBetter: true,
    ratio: { needed: 1, aim: 2 },
  },
  "cpu append": { work: "a conditional append", unit: serverCpu },
  "loaded memory": { work: "the server's memory after the load", unit: "MB", ratio: { needed: 0.5, aim: 0.25 } },
  "final memory": { work: "the server's memory after the rounds", unit: "MB" },
};
const rowsOfIndex: Readonly<Record<string, BenchmarkRow>> = {
  "rate send": { work: "sending", unit: "records/s", higherIsBetter: true, ratio: { needed: 0.8, aim: 1 } },
  "cpu send": { work: "a record", unit: serverCpu },
};
const rowsOfChat: Readonly<Record<string, BenchmarkRow>> = Object.fromEntries(
  tokenMethods.flatMap((method) => [
    [`cpu ${method}`, { work: `a token with \`${method}\``, unit: "CPU-µs", own: { needed: 50, aim: 25 } }],
    [`cpu ${method}, broker`, { work: "the broker's part of that", unit: "CPU-µs" }],
    [`rate ${method}`, { work: `delivered with \`${method}\``, unit: "tokens/s" }],
  ]),
);

const parts = { nats: compareWithNats, index: measureIndex, chat: measureChat };

export async function runKeysBench(words: string[]): Promise<void> {
  const { isShort, names } = parseOrExit(() => {
    const { values } = parseArgs({ args: words, options: { short: { type: "boolean" }, parts: { type: "string" } } });
    return { isShort: values.short, names: choose(["nats", "index", "chat"] as const, values.parts) };
  }, "npm run bench -- keys [--short] [--parts nats,index,chat]");
  if (names.includes("nats")) install(["nats"]);
  bundleSamsa();
  const pages: string[] = [];
  for (const name of names) pages.push(await parts[name](isShort ? shortSize : fullSize));
  // The limits are for warm processes at the full size.
  if (isShort) process.exitCode = 0;
  else if (names.length === Object.keys(parts).length) writeResults("keys", "Keys as streams", pages.join("\n"));
}

async function compareWithNats({ isShort, keys }: Size): Promise<string> {
  await using started = new AsyncDisposableStack();
  const servers = { samsa: started.use(await startSamsa(withoutSyncs)), nats: started.use(await startNats()) };
  const participants: (Participant & { readonly pid: number; readonly loadedMb: number })[] = [];
  for (const key of ["samsa", "nats"] as const) {
    const { pid } = servers[key];
    const client = started.use(startClient(key, servers[key], keys));
    const { seconds } = await client.call("send", keys * recordsPerKey);
    console.log(`loaded ${key} in ${seconds.toFixed(1)} s`);
    const takeTurn = async (share: number): Promise<Map<string, Cost>> => {
      const costs = new Map<string, Cost>();
      for (const work of ["history", "last", "append"] as const)
        costs.set(work, await withCpuOf(pid, () => client.call(work, roundMs * share)));
      return costs;
    };
    participants.push({ key, warmUpShare: 0.5, takeTurn, pid, loadedMb: memoryMbOf(pid, "VmRSS") });
  }
  const timed = await measureInTurns(participants, isShort);
  const withMemory = participants.map(({ key, pid, loadedMb }) => {
    const memory = Object.entries({ "loaded memory": loadedMb, "final memory": memoryMbOf(pid, "VmRSS") });
    return { key, memory };
  });
  const rounds: Rounds = timed.map(
    (round) => new Map(withMemory.map(({ key, memory }) => [key, new Map([...round.get(key)!, ...memory])])),
  );
  const heading = `${count(keys * recordsPerKey)} records of ${count(keys)} keys, both without syncs`;
  return `## ${heading}\n\n${printComparison("keys", rounds, rowsBesideNats, nats).markdown}`;
}

async function measureIndex({ isShort, keys }: Size): Promise<string> {
  await using started = new AsyncDisposableStack();
  const server = started.use(await startSamsa(withoutSyncs));
  const participants = (["indexed", "plain"] as const).map((key): Participant => {
    const client = started.use(startClient(key, server, keys));
    const send = (share: number) => withCpuOf(server.pid, () => client.call("send", keys * Math.round(10 * share)));
    return { key, warmUpShare: 0.2, takeTurn: async (share) => new Map([["send", await send(share)]]) };
  });
  const rounds = asSamsa(await measureInTurns(participants, isShort), "indexed");
  const { markdown } = printComparison("keys", rounds, rowsOfIndex, { key: "plain", title: "Samsa without an index" });
  return `## The cost of the index, without syncs\n\n${markdown}`;
}

async function measureChat({ isShort, activeChats, idleChats }: Size): Promise<string> {
  await using started = new AsyncDisposableStack();
  const broker = started.use(await startSamsa(withSyncs));
  const start = () => started.use(new ClientProcess<TokenCalls>("tokens-work.ts", [broker.address]));
  const [worker, webServer, pages] = [start(), start(), start()];
  await worker.call("begin", activeChats + idleChats);
  await pages.call("open", { port: await webServer.call("serve", undefined), conversations: activeChats + idleChats });
  const tokensPerSecond = activeChats * tokensPerSecondOfChat;
  const takeTurn = async (share: number): Promise<Map<string, Cost>> => {
    const costs = new Map<string, Cost>();
    const tokens = Math.round(tokensPerSecond * chatRoundSeconds * share);
    for (const method of tokenMethods) {
      const webSecondsBefore = await webServer.call("cpuSeconds", undefined);
      const ofBroker = await withCpuOf(broker.pid, async () => {
        const startedMs = performance.now();
        await worker.call("write", { method, conversations: activeChats, tokensPerSecond, tokens });
        await pages.call("receive", tokens);
        return { amount: tokens, seconds: (performance.now() - startedMs) / 1000 };
      });
      const webSeconds = (await webServer.call("cpuSeconds", undefined)) - webSecondsBefore;
      costs.set(method, { ...ofBroker, cpuSeconds: ofBroker.cpuSeconds + webSeconds });
      costs.set(`${method}, broker`, ofBroker);
    }
    return costs;
  };
  const rounds = await measureInTurns([{ key: "samsa", warmUpShare: 0.4, takeTurn }], isShort);
  const { caption } = printComparison("keys", rounds, rowsOfChat, nats);
  const lines = Object.entries(rowsOfChat).map(([name, { work, unit }]) => {
    const figure = median(rounds.map((round) => round.get("samsa")!.get(name)!));
    return `| ${work}, ${unit} | ${figure.toFixed(figure < 100 ? 1 : 0)} |`;
  });
  const heading = `A chat with ${count(activeChats)} active and ${count(idleChats)} idle conversations, with syncs`;
  return `## ${heading}\n\n| work | the broker and the web server |\n|---|---|\n${lines.join("\n")}\n\n${caption}\n`;
}

const count = (number: number): string => number.toLocaleString("en-US");

async function withCpuOf(pid: number, work: () => Promise<Omit<Cost, "cpuSeconds">>): Promise<Cost> {
  const before = cpuSecondsOf(pid);
  return { ...(await work()), cpuSeconds: cpuSecondsOf(pid) - before };
}

function startClient(library: KeyLibraryName, { address }: Server, keys: number): ClientProcess<KeyCalls> {
  return new ClientProcess("keys-work.ts", [library, address, String(keys)]);
}

async function startSamsa(properties: Readonly<Record<string, string>>): Promise<Server> {
  const broker = new Broker("samsa", await setUpNode({ formatBy: "samsa", properties }));
  await broker.ready();
  return { address: broker.setup.bootstrap, pid: broker.pid, [Symbol.asyncDispose]: () => broker.kill() };
}

/** By default NATS writes to files, and responds without a sync. */
async function startNats(): Promise<Server> {
  const [port] = await freePorts(1);
  const directory = mkdtempSync(join(tmpdir(), "nats-"));
  const options = ["--jetstream", "--addr", "127.0.0.1", "--port", String(port), "--store_dir", directory];
  const daemon = startDaemon(join(paths.nats, "nats-server"), options);
  await daemon.printed(/Server is ready/);
  return {
    address: `127.0.0.1:${port}`,
    pid: daemon.process.pid!,
    [Symbol.asyncDispose]: async () => void (await daemon.end("SIGKILL")),
  };
}
