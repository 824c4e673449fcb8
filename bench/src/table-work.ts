/** One measurement of `table.ts`, in its own process. It prints its figures as JSON. */
import assert from "node:assert/strict";
import { cpuSecondsOf, memoryMbOf } from "./cpu.ts";

// The packed client, because compiling the sources takes more memory than the table.
const { json, Kafka }: typeof import("@samsa/client") = await import(
  new URL("../../dist/client.js", import.meta.url).href
);
const [brokers = "", keys = "", records = ""] = process.argv.slice(2);
await using kafka = new Kafka({ brokers });
const before = cpuSecondsOf(process.pid);
const { rows } = await kafka.table("products", { value: json<{ readonly version: number }>() });
const cpuSeconds = cpuSecondsOf(process.pid) - before;
const peakMb = memoryMbOf(process.pid, "VmHWM");
assert.equal(rows.size, Number(keys));
assert([...rows.values()].every(({ version }) => version >= Number(records) - rows.size));
globalThis.gc?.();
const { heapUsed, arrayBuffers } = process.memoryUsage();
console.log(JSON.stringify({ cpuSeconds, peakMb, liveMb: (heapUsed + arrayBuffers) / 2 ** 20 }));
