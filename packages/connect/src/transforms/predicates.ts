/** Kafka's predicates, which decide for which records a transform is applied. */
import { compileRegex, regexSyntaxError } from "./patterns.ts";
import { definePredicatePlugin, type PredicatePlugin } from "./transform.ts";

const kafkaPredicates = "org.apache.kafka.connect.transforms.predicates.";

export const builtInPredicates: readonly PredicatePlugin[] = [
  definePredicatePlugin({
    names: ["HasHeaderKey", `${kafkaPredicates}HasHeaderKey`],
    doc: "Matches records that have a header with this name.",
    config: { name: { type: "string", importance: "medium", doc: "The name of the header." } },
    create:
      ({ name }) =>
      ({ headers }) =>
        headers.some(({ key }) => key === name),
  }),
  definePredicatePlugin({
    names: ["RecordIsTombstone", `${kafkaPredicates}RecordIsTombstone`],
    doc: "Matches records whose value is null.",
    config: {},
    create:
      () =>
      ({ value }) =>
        value.value === null,
  }),
  definePredicatePlugin({
    names: ["TopicNameMatches", `${kafkaPredicates}TopicNameMatches`],
    doc: "Matches records whose topic matches a regular expression.",
    config: {
      pattern: { type: "string", importance: "medium", doc: "Matches the whole name.", check: regexSyntaxError },
    },
    create({ pattern }) {
      const compiled = compileRegex(pattern);
      return ({ topic }) => compiled.matches(topic);
    },
  }),
];
