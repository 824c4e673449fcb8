/**
 * Validates the form for a new topic, and converts it to input for the server and to arguments of `samsa topics
 * create`.
 */
import { parseSettingValue } from "../../../look/amounts.ts";
import type { ApiInput } from "../../api.ts";
import { findMissingUnit } from "../../parts/retention-change.ts";

interface Form {
  readonly name: string;
  readonly partitions: string;
  readonly replicas: string;
  /** How long records are kept, such as `3 days`. */
  readonly keeps: string;
  readonly settings: string;
}

interface NewTopic {
  readonly input: ApiInput<"createTopic">;
  readonly command: readonly string[];
  /** What is invalid, as a sentence. */
  readonly problem: string | undefined;
}

export function parseNewTopicForm({ name, partitions, replicas, keeps, settings }: Form): NewTopic {
  const lines = settings.split("\n").filter((line) => line.trim() !== "");
  const written = lines.map((line) => {
    const equals = line.indexOf("=");
    return [line.slice(0, Math.max(0, equals)).trim(), line.slice(equals + 1).trim()] as const;
  });
  const texts = [...(keeps.trim() === "" ? [] : [["retention.ms", keeps.trim()] as const]), ...written];
  const pairs = texts.map(([key, text]) => [key, parseSettingValue(key, text)] as const);
  const wrong = lines.find((_, index) => written[index]?.[0] === "");
  const counts = {
    ...(partitions.trim() !== "" && { partitions: Number(partitions) }),
    ...(replicas.trim() !== "" && { replicationFactor: Number(replicas) }),
  };
  return {
    input: { name, ...counts, configs: Object.fromEntries(pairs) },
    command: [
      ...["topics", "create", name === "" ? "NAME" : name],
      ...(partitions.trim() === "" ? [] : ["--partitions", partitions.trim()]),
      ...(replicas.trim() === "" ? [] : ["--replication-factor", replicas.trim()]),
      ...pairs.flatMap(([key, value]) => ["--config", `${key}=${value}`]),
    ],
    problem:
      problemOf(name, Object.values(counts), wrong) ??
      findMissingUnit("retention.ms", keeps) ??
      problemOfSettings(texts),
  };
}

/** Lines are often pasted from Kafka's tools, which know no units. Less than this many ms or bytes keeps next to nothing. */
const plainRetentionMin = 60_000;

function problemOfSettings(texts: readonly (readonly [key: string, text: string])[]): string | undefined {
  const keys = new Set<string>();
  for (const [key, text] of texts) {
    if (keys.has(key)) return `The form sets ${key} twice.`;
    keys.add(key);
    const missingUnit = Number(text) < plainRetentionMin ? findMissingUnit(key, text) : undefined;
    if (missingUnit !== undefined) return `${key}: ${missingUnit}`;
    if (key === "retention.ms" && !/^(-1|\d+)$/.test(parseSettingValue(key, text)))
      return "Enter a duration with a unit, such as 3 days or 12 h.";
  }
  return undefined;
}

function problemOf(name: string, counts: readonly number[], wrong: string | undefined): string | undefined {
  if (name === "" || name === "." || name === ".." || !/^[\w.-]+$/.test(name))
    return "A topic name may only contain letters, digits, dots, hyphens and underscores.";
  if (counts.some((count) => !Number.isInteger(count) || count < 1))
    return "Partitions and replicas must be whole numbers of at least 1.";
  return wrong === undefined ? undefined : `“${wrong}” is not a setting. Expected name=value.`;
}
