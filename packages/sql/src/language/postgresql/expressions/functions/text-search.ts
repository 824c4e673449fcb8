/**
 * PostgreSQL's functions and operators of full-text search. A `tsvector` (a document's words) and a `tsquery` are texts
 * in a row. A *configuration*, `english` or `simple`, turns words into lexemes. The default is that of the database, or
 * `english`.
 *
 * `simple(names, parameters, result, code)` defines a function of values that is NULL if an argument is. `prepared`
 * defines one that gets its compiled arguments once, and builds a `strict` (NULL for NULL) or `lenient` expression.
 */

import { conditionError } from "../../../../common/parser/sql-state.ts";
import { opaqueType, postgresqlTypes } from "../../../../common/values/postgresql-types.ts";
import type { Argument, Overload } from "../../../expressions/calls/overload.ts";
import { type CompiledExpression, compiledLiteral } from "../../../expressions/compiled.ts";
import { memoizeLast } from "../../../functions/collections/memoize-last.ts";
import { type DatabaseSettings, searchConfigurationOf } from "../../../settings/database-settings.ts";
import { headlineOf } from "../../text-search/headline.ts";
import { parseHeadlineOptions } from "../../text-search/headline-options.ts";
import { findDictionary, findSearchConfiguration, type SearchConfiguration } from "../../text-search/lexemes.ts";
import { matchesSearch } from "../../text-search/match.ts";
import { type Rank, rankByCovers, rankByFrequency } from "../../text-search/rank.ts";
import {
  distanceMax,
  parseSearchQuery,
  parseWebSearch,
  printSearchQuery,
  queryOfLexemes,
  type SearchQuery,
} from "../../text-search/tsquery.ts";
import { parseVector, printVector, readVector, vectorOfLexemes } from "../../text-search/tsvector.ts";
import { compareStandard } from "../comparisons.ts";
import { cast } from "../conversions.ts";
import { prepareOnce, strict } from "../evaluation.ts";
import { byDatabaseSettings, onlyPostgresql, prepared, simple, unlessUserDefined } from "../overloads.ts";
import { types } from "../types.ts";

type Conversion = (text: string, configuration: SearchConfiguration) => string;

const textArgument = (text: string): Argument => ({ ...compiledLiteral(types.text, text), type: types.text });
const defaultOf = (database: DatabaseSettings): Argument => textArgument(searchConfigurationOf(database));
const toVector: Conversion = (text, lexemesOf) => printVector(vectorOfLexemes(lexemesOf(text)));
const toQuery: Conversion = (text, lexemesOf) => printSearchQuery(parseSearchQuery(text, lexemesOf));
const toWebQuery: Conversion = (text, lexemesOf) => printSearchQuery(parseWebSearch(text, lexemesOf));
const toPhraseQuery: Conversion = (text, lexemesOf) => printSearchQuery(queryOfLexemes(lexemesOf(text), "<").query);
const toPlainQuery: Conversion = (text, lexemesOf) => printSearchQuery(queryOfLexemes(lexemesOf(text), "&").query);

function converting(
  name: string,
  result: "tsvector" | "tsquery",
  convert: Conversion,
  database: DatabaseSettings,
): Overload[] {
  const compile: Overload["compile"] = (configuration, value) => {
    // A query is mostly a parameter, which is the same for all rows.
    const converterOf = prepareOnce(configuration, (given) => {
      const found = findSearchConfiguration(given, database);
      return memoizeLast((text: string) => convert(text, found));
    });
    return strict(opaqueType(result), [value, configuration], (text: string, given: string) =>
      converterOf(given)(text),
    );
  };
  return [
    prepared(name, "text text", compile),
    prepared(name, "text", (value) => compile(defaultOf(database), value)),
  ].map((each) => ({ ...each, result }));
}

function matching(document: CompiledExpression, search: CompiledExpression): CompiledExpression {
  const queryOf = prepareOnce(search, parseSearchQuery);
  return strict(types.boolean, [document, search], (vector: string, text: string) => {
    const query = queryOf(text);
    return query !== undefined && matchesSearch(readVector(vector), query);
  });
}

const defaultWeights = [0.1, 0.2, 0.4, 1];

function weightsOf(given: readonly (number | null)[]): number[] {
  if (given.length < defaultWeights.length) throw conditionError("array_subscript_error", "There must be 4 weights.");
  if (given.includes(null)) throw conditionError("null_value_not_allowed", "A weight cannot be NULL.");
  return defaultWeights.map((usual, at) => {
    const weight = Math.fround(given[at] as number);
    if (weight > 1) throw conditionError("invalid_parameter_value", "A weight can be at most 1.");
    return weight >= 0 ? weight : Math.fround(usual);
  });
}

function ranking(name: string, rank: Rank): Overload[] {
  const weightsType = { kind: "ARRAY", items: types.double } as const;
  const compile = (
    weights: CompiledExpression,
    document: CompiledExpression,
    search: CompiledExpression,
    norms: CompiledExpression = compiledLiteral(types.integer, 0),
  ): CompiledExpression => {
    const queryOf = prepareOnce(search, parseSearchQuery);
    const values = [cast(weights, weightsType), document, search, norms];
    const result = strict(types.double, values, (given: number[], text: string, searched: string, bits: number) => {
      const [own, vector, query] = [weightsOf(given), readVector(text), queryOf(searched)];
      return query === undefined || vector.size === 0 ? 0 : rank(vector, query, own, bits);
    });
    return cast(result, postgresqlTypes.real);
  };
  const usual = compiledLiteral(weightsType, defaultWeights);
  return unlessUserDefined([
    prepared(name, '"tsvector" "tsquery" integer?', (document, search, norms) =>
      compile(usual, document, search, norms),
    ),
    prepared(name, 'array "tsvector" "tsquery" integer?', compile),
  ]);
}

function headlines(database: DatabaseSettings): Overload[] {
  const compile: Overload["compile"] = (configuration, document, search, options = textArgument("")) => {
    const dictionaryOf = prepareOnce(configuration, (name) => findDictionary(name, database));
    const queryOf = prepareOnce(search, parseSearchQuery);
    const optionsOf = prepareOnce(options, parseHeadlineOptions);
    const values = [configuration, document, search, options];
    return strict(types.text, values, (name: string, text: string, query: string, given: string) =>
      headlineOf(text, queryOf(query), dictionaryOf(name), optionsOf(given)),
    );
  };
  const compileByDefault: Overload["compile"] = (...values) => compile(defaultOf(database), ...values);
  return [
    prepared("ts_headline", 'text text "tsquery" text?', compile),
    prepared("ts_headline", 'text "tsquery" text?', compileByDefault),
    prepared("ts_headline", "text text", compileByDefault),
  ];
}

/** An empty operand is left out. */
function joined(operator: "&" | "<", one: string, other: string, distance: number): string {
  if (distance < 0 || distance > distanceMax)
    throw conditionError("invalid_parameter_value", `The distance in a phrase is between 0 and ${distanceMax}.`);
  const [left, right] = [parseSearchQuery(one), parseSearchQuery(other)];
  return printSearchQuery(left && right ? { operator, left, right, distance } : (left ?? right));
}

const phrase = (one: string, other: string, distance = 1): string => joined("<", one, other, distance);

function nodesOf(query: SearchQuery | undefined): number {
  if (query === undefined) return 0;
  if (query.operator === "term") return 1;
  return 1 + (query.operator === "!" ? nodesOf(query.operand) : nodesOf(query.left) + nodesOf(query.right));
}

const lexemesIn = (vector: string): string[] => [...readVector(vector).keys()].sort(compareStandard);
const withoutPositions = (lexemes: readonly string[]): string =>
  printVector(new Map(lexemes.map((each) => [each, []])));

function byDefault(value: CompiledExpression, convert: Conversion, database: DatabaseSettings): CompiledExpression {
  const configuration = findSearchConfiguration(searchConfigurationOf(database), database);
  return strict(types.text, [value], (text: string) => convert(text, configuration));
}

export const textSearchFunctions: readonly Overload[] = byDatabaseSettings((database) =>
  onlyPostgresql([
    ...converting("to_tsvector", "tsvector", toVector, database),
    ...converting("to_tsquery", "tsquery", toQuery, database),
    ...converting("plainto_tsquery", "tsquery", toPlainQuery, database),
    ...converting("phraseto_tsquery", "tsquery", toPhraseQuery, database),
    ...converting("websearch_to_tsquery", "tsquery", toWebQuery, database),
    ...ranking("ts_rank", rankByFrequency),
    ...ranking("ts_rank_cd", rankByCovers),
    prepared("@@", '"tsvector" "tsquery"', matching),
    prepared("@@", '"tsvector" text', matching),
    prepared("@@", '"tsquery" "tsvector"', (search, document) => matching(document, search)),
    prepared("@@", 'text "tsquery"', (text, search) => matching(byDefault(text, toVector, database), search)),
    prepared("@@", "text text", (text, words) =>
      matching(byDefault(text, toVector, database), byDefault(words, toPlainQuery, database)),
    ),
    simple("||", '"tsvector" "tsvector"', 0, (one: string, other: string) =>
      printVector(parseVector(other, parseVector(one))),
    ),
    simple("setweight", '"tsvector" text', 0, (vector: string, weight: string) => {
      if (/^[a-d]$/i.test(weight)) return printVector(parseVector(vector), weight.toUpperCase());
      throw conditionError("invalid_parameter_value", "A weight is A, B, C or D.");
    }),
    simple("||", '"tsquery" "tsquery"', 0, (...texts: (string | undefined)[]) => texts.filter(Boolean).join(" | ")),
    simple("&&", '"tsquery" "tsquery"', 0, (one: string, other: string) => joined("&", one, other, 0)),
    simple("<->", '"tsquery" "tsquery"', 0, phrase),
    simple("!!", '"tsquery"', 0, (text: string) => {
      const operand = parseSearchQuery(text);
      return printSearchQuery(operand && { operator: "!", operand });
    }),
    simple("length", '"tsvector"', "integer", (vector: string) => readVector(vector).size),
    ...unlessUserDefined([
      ...headlines(database),
      simple("tsquery_phrase", '"tsquery" "tsquery"', 0, phrase),
      simple("tsquery_phrase", '"tsquery" "tsquery" integer', 0, phrase),
      simple("numnode", '"tsquery"', "integer", (text: string) => nodesOf(parseSearchQuery(text))),
      simple("strip", '"tsvector"', 0, (vector: string) => withoutPositions(lexemesIn(vector))),
      simple("tsvector_to_array", '"tsvector"', "text[]", lexemesIn),
    ]),
  ]),
);
