/**
 * Builds sort keys by the Unicode Collation Algorithm, with ICU's weights. `Intl.Collator` cannot serve an index,
 * because it only compares two texts, and its order changes with Node.
 *
 * A text is split into *units*: single characters, or *contractions* such as the Czech "ch". A unit has weights at
 * three levels: primary for the letter, secondary for the accent, and tertiary for the case. A key has all primary
 * weights, then all secondary ones, then all tertiary ones. A *tailoring* overrides the root weights for one language.
 *
 * Keys are stored, so their format may only change together with `weightsVersion`.
 */

import { inflateSync } from "node:zlib";
import { languageWeights, rootWeights } from "./weights.ts";

/** The first code and the first weight of an entry are differences from the entry before. */
type PackedEntries = readonly (readonly [codes: number[], weights: number[]])[];

interface Tailoring {
  readonly entries: PackedEntries;
  /** For a language that puts its script first: the lowest primary weight of each range, and its position. */
  readonly groups: readonly (readonly [primary: number, position: number])[];
  readonly isUpperFirst?: true;
}

/** The weights of a character, or of several that sort as one. */
interface Unit {
  readonly primary: string;
  readonly secondary: readonly number[];
  readonly tertiary: readonly number[];
  /** Set for a symbol that only breaks ties: its weight in a fourth level. */
  readonly symbol?: string;
}

/** By the text of a unit, its weights as a flat list of triples: primary, secondary, tertiary. */
type Entries = ReadonlyMap<string, readonly number[]>;

/** 1 tells only letters apart, 2 also accents, and 3 also their case. */
export type Strength = 1 | 2 | 3;

const commonWeight = 0x500;
const caseBits = 0xc000;
const unlistedPrimary = 0xfe00_0000;
const runLengthMax = 40;
export const levelEnd = "\x01";

let root: Entries | undefined;
let tailorings: Readonly<Record<string, Tailoring | null>> | undefined;

const unpack = (packed: string): unknown => JSON.parse(inflateSync(Buffer.from(packed, "base64")).toString());

function entriesOf(packed: PackedEntries): Entries {
  const entries = new Map<string, readonly number[]>();
  let [code, primary] = [0, 0];
  for (const [[first = 0, ...others], weights] of packed) {
    code += first;
    if (weights[0] !== undefined) weights[0] = primary += weights[0];
    entries.set(String.fromCodePoint(code, ...others), weights);
  }
  return entries;
}

/** Returns the language whose rules a locale has, `und` for the root's, and undefined if the weights lack them. */
export function findLanguage(locale: string): string | undefined {
  tailorings ??= unpack(languageWeights) as Record<string, Tailoring | null>;
  for (let name = locale; name !== ""; name = name.replace(/-?[^-]*$/, ""))
    if (Object.hasOwn(tailorings, name)) return tailorings[name] === null ? undefined : name;
  return "und";
}

export class UnicodeKeys {
  readonly #tailoring: Tailoring | undefined;
  readonly #entries: readonly Entries[];
  /** By the code of a first character, the length of the longest contraction that begins with that character. */
  readonly #contractions = new Map<number, number>();
  /** The characters that another character follows in some contraction. */
  readonly #continued = new Set<string>();
  /** By UTF-16 code, 1 if the code can continue a contraction, or is a surrogate. */
  readonly #joins = new Uint8Array(0x1_0000).fill(1, 0xd800, 0xe000);
  /** A cache of the units of single characters, by UTF-16 code. */
  readonly #units: (Unit | undefined)[] = new Array(0x1_0000);

  /** A unit whose first primary weight is lower is a symbol. */
  readonly #primaryMin: number;

  /** Takes a result of `findLanguage`. */
  constructor(language: string, ignoresSymbols: boolean) {
    root ??= entriesOf(unpack(rootWeights) as PackedEntries);
    this.#primaryMin = ignoresSymbols ? (root.get("¤")?.[0] as number) : 0;
    this.#tailoring = tailorings?.[language] ?? undefined;
    this.#entries = [entriesOf(structuredClone(this.#tailoring?.entries ?? [])), root];
    for (const text of this.#entries.flatMap((each) => [...each.keys()])) {
      const leading = text.length > 1 ? [...text].slice(0, -1) : [];
      const first = leading[0]?.codePointAt(0);
      if (first !== undefined) this.#contractions.set(first, Math.max(text.length, this.#contractions.get(first) ?? 0));
      for (const each of leading) this.#continued.add(each);
      for (let at = 1; at < text.length; at++) this.#joins[text.charCodeAt(at)] = 1;
    }
  }

  keyOf(text: string, strength: Strength): string {
    const units = this.#unitsOf(text);
    let key = "";
    for (const { primary } of units) key += primary;
    if (strength > 1) key += levelEnd + levelOf(units, "secondary");
    if (strength < 3) return key;
    key += levelEnd + levelOf(units, "tertiary");
    return this.#primaryMin === 0 ? key : key + levelEnd + units.map(({ symbol = "\x7f" }) => symbol).join("");
  }

  /** The keys of all texts that begin with this one begin with the result. */
  prefixOf(text: string): string {
    const characters = [...text];
    return this.keyOf(
      characters.slice(0, characters.findLastIndex((each) => !this.#continued.has(each)) + 1).join(""),
      1,
    );
  }

  /** Compares without building keys, since most texts differ in a letter. Returns 0 if only the keys can decide. */
  compareLetters(one: string, other: string): number {
    for (let at = 0; at < one.length && at < other.length; at++) {
      if (!this.#isUnit(one, at) || !this.#isUnit(other, at)) return 0;
      const own = this.#unitOfCode(one.charCodeAt(at)).primary;
      const given = this.#unitOfCode(other.charCodeAt(at)).primary;
      if (own !== given) return own.startsWith(given) || given.startsWith(own) ? 0 : own < given ? -1 : 1;
    }
    return 0;
  }

  /** A quick test: true if the code at this position is surely a unit by itself, and false if that is unknown. */
  #isUnit(text: string, at: number): boolean {
    if (at + 1 === text.length || this.#joins[text.charCodeAt(at + 1)] === 0) return true;
    const code = text.codePointAt(at) as number;
    return code <= 0xffff && !this.#contractions.has(code);
  }

  #unitsOf(text: string): Unit[] {
    const units: Unit[] = [];
    for (let at = 0; at < text.length;) {
      const code = text.codePointAt(at) as number;
      const own = code > 0xffff ? 2 : 1;
      let length = this.#isUnit(text, at) ? 1 : Math.min(this.#contractions.get(code) ?? own, text.length - at);
      while (length > own && this.#find(text.slice(at, at + length)) === undefined) length--;
      units.push(length > own ? this.#unitOf(text.slice(at, at + length)) : this.#unitOfCode(code));
      at += length;
    }
    return units;
  }

  #unitOfCode(code: number): Unit {
    const known = this.#units[code];
    if (known !== undefined) return known;
    const unit = this.#unitOf(String.fromCodePoint(code));
    if (code < this.#units.length) this.#units[code] = unit;
    return unit;
  }

  #find(text: string): readonly number[] | undefined {
    return this.#entries[0]?.get(text) ?? this.#entries[1]?.get(text);
  }

  #weightsOf(text: string): readonly number[] {
    const listed = this.#find(text);
    if (listed !== undefined) return listed;
    if (/[\uac00-\ud7a3]/.test(text)) return [...text.normalize("NFD")].flatMap((each) => this.#weightsOf(each));
    // No byte of a weight may be 0 or `levelEnd`.
    const code = text.codePointAt(0) as number;
    const digits = ((code >> 14) << 16) | (((code >> 7) & 127) << 8) | (code & 127);
    return [unlistedPrimary + 0x80_8080 + digits, commonWeight, commonWeight];
  }

  #unitOf(text: string): Unit {
    const weights = this.#weightsOf(text);
    if (weights[0] && weights[0] < this.#primaryMin)
      return { primary: "", secondary: [], tertiary: [], symbol: text < "~" ? text : `~${text}` };
    const { groups = [], isUpperFirst } = this.#tailoring ?? {};
    const level = (first: number): number[] => weights.filter((weight, at) => at % 3 === first && weight !== 0);
    const bytes = level(0).flatMap((weight) => {
      const group = groups.findLast(([lowest]) => lowest <= weight)?.[1];
      const own = [24, 16, 8, 0].map((shift) => (weight >>> shift) & 255).filter((byte) => byte !== 0);
      return group === undefined ? own : [0x20 + (weight < unlistedPrimary ? group : groups.length), ...own];
    });
    const tertiary = level(2).map((weight) => (isUpperFirst ? weight ^ caseBits : weight & ~caseBits));
    return { primary: String.fromCharCode(...bytes), secondary: level(1), tertiary };
  }
}

/**
 * Encodes one level. Most weights are `commonWeight`, so one character stands for a run of them. That character counts
 * up from 0x21 before a lower weight or the end, and down from 0x7e before a higher weight, which keeps the order.
 */
function levelOf(units: readonly Unit[], level: "secondary" | "tertiary"): string {
  let [key, run] = ["", 0];
  for (const unit of units)
    for (const weight of unit[level]) {
      if (weight !== commonWeight) {
        key += String.fromCharCode(weight < commonWeight ? 0x21 + run : 0x7e - run, weight >> 8, (weight & 255) + 1);
        run = 0;
      } else if (++run === runLengthMax) {
        key += String.fromCharCode(0x21 + run);
        run = 0;
      }
    }
  return key + String.fromCharCode(0x21 + run);
}
