/** Requests to the HTTP servers of a node that may still be starting. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

const pollMs = 100;

export async function post(port: number, path: string, body: object): Promise<string> {
  const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`http://127.0.0.1:${port}/${path}`, request);
  const text = await response.text();
  assert(response.ok, text);
  return text;
}

export async function retry<Result>(call: () => Promise<Result>, timeoutMs = 60_000): Promise<Result> {
  for (const endMs = performance.now() + timeoutMs; ; await sleep(pollMs)) {
    try {
      return await call();
    } catch (error) {
      if (performance.now() > endMs) throw error;
    }
  }
}
