/** What an instance tells its group about its program, so that tools can show it. Later releases may add fields. */
import { hasShape, type Shape } from "@samsa/client/internals";

export interface KeyFormat {
  /** A built-in type such as `int64`; undefined for JSON and for the program's own. */
  readonly type?: string | undefined;
  /** The bytes behind the key: the start, the start and a sequence number, or the end and the start. */
  readonly window?: "time" | "numbered" | "session" | undefined;
  readonly sizeMs?: number | undefined;
}

/** One call of the program. */
export interface DescribedStep {
  readonly method: string;
  readonly name?: string | undefined;
  readonly location?: string | undefined;
  /** The indexes of the steps whose records or rows it gets. */
  readonly parents: readonly number[];
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly stores: readonly string[];
}

export interface DescribedStore {
  readonly name: string;
  /** The topic that has its rows; undefined if there is none. */
  readonly topic?: string | undefined;
  /** The changelog of a `buffer` has a format of its own. */
  readonly layout: "rows" | "versions" | "buffer";
  readonly key: KeyFormat;
  readonly valueType?: string | undefined;
}

export interface DescribedOutput {
  readonly topic: string;
  readonly role: "results" | "dead letters" | "late records";
  readonly key: KeyFormat;
}

export interface ApplicationDescription {
  readonly guarantee: string;
  readonly hasWatermarks: boolean;
  /** Empty if there are too many. */
  readonly steps: readonly DescribedStep[];
  readonly stores: readonly DescribedStore[];
  readonly outputs: readonly DescribedOutput[];
  /** Whether a function chooses further topics. */
  readonly hasComputedOutputs: boolean;
  readonly tableTopics: readonly string[];
  readonly globalTopics: readonly string[];
}

/** The limit of a string in Kafka's protocol. */
const descriptionBytesMax = 32_767;

/** Returns undefined if it is too large even without its steps. */
export function encodeDescription(description: ApplicationDescription): string | undefined {
  return [description, { ...description, steps: [] }]
    .map((each) => JSON.stringify(each))
    .find((text) => Buffer.byteLength(text) <= descriptionBytesMax);
}

const texts: Shape = { list: "text" };
const key: Shape = {
  fields: { "type?": "text", "window?": { words: ["time", "numbered", "session"] }, "sizeMs?": "number" },
};
const step = { method: "text", "name?": "text", "location?": "text", parents: { list: "number" } } as const;
const shape: Shape = {
  fields: {
    guarantee: "text",
    hasWatermarks: "flag",
    steps: { list: { fields: { ...step, reads: texts, writes: texts, stores: texts } } },
    stores: { list: { fields: { name: "text", "topic?": "text", layout: "text", key, "valueType?": "text" } } },
    outputs: { list: { fields: { topic: "text", role: "text", key } } },
    hasComputedOutputs: "flag",
    tableTopics: texts,
    globalTopics: texts,
  },
};

/** A member can send any text, so an invalid one counts as missing. */
export function decodeDescription(text: string): ApplicationDescription | undefined {
  try {
    const description: ApplicationDescription = JSON.parse(text, (_, value: unknown) => value ?? undefined);
    if (!hasShape(shape, description)) return undefined;
    const { steps } = description;
    return steps.every(({ parents }) => parents.every((index) => index in steps)) ? description : undefined;
  } catch {
    return undefined;
  }
}
