/** What the tests of keyed topics share: a node in virtual time, and loops that collect a key's values. */
import type { TestContext } from "node:test";
import { hideApis } from "@samsa/client/missing-apis";
import { OneNode } from "../client/one-node.ts";

/** The brokers of the mode `scan` look like Apache Kafka's. */
export const modes = ["index", "scan"] as const;

export async function onOneNode(
  t: TestContext,
  mode: (typeof modes)[number],
  play: (scene: OneNode) => Promise<void>,
): Promise<void> {
  if (mode === "scan") hideApis(t, /^(READ_KEY|APPEND_TO_KEYS)$/);
  const scene = new OneNode();
  await scene.start();
  await scene.play(() => play(scene));
  await scene.stop();
}

export function valuesOf<Value>(records: readonly { readonly value: Value }[]): Value[] {
  return records.map(({ value }) => value);
}

export interface Collected<Value> {
  readonly values: Value[];
  /** `ended` or the error's code, once the loop is over. */
  outcome: string | undefined;
}

/** `pause` is awaited after each record. */
export function collect<Value>(
  records: AsyncIterable<{ readonly value: Value }>,
  pause?: () => Promise<unknown> | undefined,
): Collected<Value> {
  const collected: Collected<Value> = { values: [], outcome: undefined };
  const loop = async (): Promise<string> => {
    for await (const { value } of records) {
      collected.values.push(value);
      await pause?.();
    }
    return "ended";
  };
  void loop()
    .catch((error: { readonly code?: string }) => error.code ?? String(error))
    .then((outcome) => {
      collected.outcome = outcome;
    });
  return collected;
}

export function requestAfter(lastEventId: string | undefined): Request {
  return new Request("http://localhost/", {
    headers: lastEventId === undefined ? {} : { "last-event-id": lastEventId },
  });
}

export interface Page {
  /** The type and the parsed data of each event. */
  readonly events: [string, unknown][];
  text: string;
  lastEventId: string | undefined;
  hasEnded: boolean;
}

/** Reads a response as an `EventSource` does. */
export function readEvents({ body }: Response): Page {
  const page: Page = { events: [], text: "", lastEventId: undefined, hasEnded: false };
  const read = async (): Promise<void> => {
    let fields: Record<string, string> = {};
    for await (const chunk of body ?? []) {
      const text = Buffer.from(chunk).toString();
      page.text += text;
      // Each chunk ends with a line break.
      for (const line of text.split(/\r\n|\r|\n/).slice(0, -1)) {
        const [, name = "", value = ""] = /^([^:]*): ?(.*)$/s.exec(line) ?? [];
        fields[name] = value;
        if (line !== "") continue;
        page.lastEventId = fields.id ?? page.lastEventId;
        if (fields.data !== undefined) page.events.push([fields.event ?? "message", JSON.parse(fields.data)]);
        fields = {};
      }
    }
    page.hasEnded = true;
  };
  void read();
  return page;
}
