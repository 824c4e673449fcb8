/** Reads the options of `ts_headline`, such as `MaxWords=20, StartSel="<em class=""hit"">"`. */
import { conditionError } from "../../../common/parser/sql-state.ts";

const defaults = {
  MaxWords: 35,
  MinWords: 15,
  /** In bytes. A headline avoids such words at its ends. */
  ShortWord: 3,
  MaxFragments: 0,
  HighlightAll: false,
  StartSel: "<b>",
  StopSel: "</b>",
  FragmentDelimiter: " ... ",
};

export type HeadlineOptions = Readonly<typeof defaults>;

const names = Object.keys(defaults) as (keyof HeadlineOptions)[];
/** PostgreSQL's limit for the texts that a headline repeats. */
const valueBytesMax = 32_767;
const optionPattern =
  /[\s,]*(?:"(?<quotedName>[^"]*)"|(?<name>[^\s,"][^\s=]*))\s*=\s*(?:E?'(?<single>(?:[^']|'')*)'|"(?<double>(?:[^"]|"")*)"|(?<plain>[^\s'"][^\s,]*))/gy;

const invalid = (message: string): Error => conditionError("invalid_parameter_value", message);

export function parseHeadlineOptions(text: string): HeadlineOptions {
  const matches = [...text.matchAll(optionPattern)];
  if (/[^\s,]/.test(text.slice(matches.reduce((end, [whole]) => end + whole.length, 0))))
    throw conditionError("syntax_error", "The options of ts_headline must have the form 'MaxWords=20, MinWords=5'.");
  let options = defaults;
  for (const { groups = {} } of matches) {
    const { quotedName = "", name: given = quotedName, single, double, plain = "" } = groups;
    const name = names.find((each) => each.toLowerCase() === given.toLowerCase());
    if (name === undefined)
      throw invalid(`ts_headline has no option ${given.slice(0, 100)}. It has ${names.join(", ")}.`);
    const value = single?.replaceAll(/(['\\])\1/g, "$1") ?? double?.replaceAll('""', '"') ?? plain;
    options = { ...options, [name]: converted(name, value) };
  }
  const { HighlightAll, MinWords, MaxWords, ShortWord, MaxFragments } = options;
  if (HighlightAll) return options;
  if (MinWords >= MaxWords) throw invalid(`MinWords (${MinWords}) must be less than MaxWords (${MaxWords}).`);
  if (MinWords <= 0) throw invalid("MinWords must be positive.");
  if (ShortWord < 0 || MaxFragments < 0) throw invalid("ShortWord and MaxFragments cannot be negative.");
  return options;
}

function converted(name: keyof HeadlineOptions, value: string): string | number | boolean {
  if (name === "HighlightAll") return /^(?:1|on|t|true|y|yes)$/i.test(value);
  if (typeof defaults[name] === "string") {
    if (Buffer.byteLength(value) > valueBytesMax) throw invalid(`${name} can have at most ${valueBytesMax} bytes.`);
    return value;
  }
  if (!/^[+-]?\d+$/.test(value.trim()))
    throw conditionError("invalid_text_representation", `${name} must be an integer.`);
  const number = Number(value);
  if ((number | 0) !== number) throw conditionError("numeric_value_out_of_range", `${name} is out of range.`);
  return number;
}
