/** A prepared statement, with what the protocol needs for each of its runs. */
import { messageOf } from "@samsa/env";
import { type PreparedStatement, type SqlType, sqlStateOf } from "@samsa/sql";
import {
  binaryFormatOf,
  oidOfType,
  type SqlValue,
  textFormatOf,
  typeOfOid,
  type ValueFormat,
} from "@samsa/sql/wire-formats";
import { PgError } from "./pg-error.ts";
import { describeRows, isBinaryAt, type RowDescription, type StatementSource } from "./responses.ts";

/** The OIDs with which a client leaves a type to the server: none, and `unknown`. */
const untypedOids: readonly number[] = [0, 705];

/** An estimate of the memory of a plan. */
const planBytesOf = (text: string): number => 4096 + 8 * text.length;

export class Statement {
  readonly prepared: PreparedStatement;
  readonly source: StatementSource;
  /** The first word, in upper case. */
  readonly verb: string;
  readonly parameterOids: readonly number[];
  readonly fields: RowDescription;
  readonly sizeBytes: number;
  readonly columnFormats: FormatChoice;
  readonly #parameterFormats: FormatChoice;

  constructor(prepared: PreparedStatement, source: StatementSource, givenOids: readonly number[]) {
    this.prepared = prepared;
    this.source = source;
    this.verb = /^\w*/.exec(source.text.slice(source.start))?.[0].toUpperCase() ?? "";
    this.parameterOids = prepared.parameterTypes.map((type, index) => {
      const given = givenOids[index] ?? 0;
      return untypedOids.includes(given) ? oidOfType(type) : given;
    });
    this.fields = describeRows(prepared);
    this.sizeBytes = planBytesOf(source.text) + 256 * (this.parameterOids.length + (this.fields?.length ?? 0));
    this.columnFormats = formatChoiceOf(prepared.columns?.map(({ type }) => type) ?? []);
    this.#parameterFormats = formatChoiceOf(prepared.parameterTypes);
  }

  decodeParameters(
    values: readonly (Buffer | null)[],
    formatCodes: readonly number[],
    zone: string | undefined,
  ): SqlValue[] {
    const oids = this.parameterOids;
    if (values.length !== oids.length)
      throw new PgError("protocol_violation", `The statement has ${oids.length} parameters, but got ${values.length}.`);
    return this.#parameterFormats(formatCodes).map(({ decode }, index) => {
      const [bytes = null, isBinary] = [values[index], isBinaryAt(formatCodes, index)];
      if (bytes === null) return null;
      if (isBinary && typeOfOid(oids[index] ?? 0) === undefined)
        throw new PgError(
          "feature_not_supported",
          `The type ${oids[index]} of $${index + 1} has only the text format.`,
        );
      try {
        return decode(bytes, zone);
      } catch (error) {
        // The class 22 has the errors of data.
        if (sqlStateOf(error).startsWith("22")) throw error;
        const condition = isBinary ? "invalid_binary_representation" : "invalid_text_representation";
        throw new PgError(condition, `The parameter $${index + 1} is invalid: ${messageOf(error)}`);
      }
    });
  }
}

/** Returns the format of each value for the codes of a Bind. */
type FormatChoice = (codes: readonly number[]) => readonly ValueFormat[];

/** A client nearly always repeats its codes, so the last formats are kept. */
function formatChoiceOf(types: readonly SqlType[]): FormatChoice {
  let last: { readonly codes: readonly number[]; readonly formats: readonly ValueFormat[] } | undefined;
  return (codes) => {
    if (last?.codes.length === codes.length && last.codes.every((code, at) => code === codes[at])) return last.formats;
    if ((codes.length > 1 && codes.length !== types.length) || codes.some((code) => code > 1))
      throw new PgError("protocol_violation", `Expected 0, 1 or ${types.length} format codes, each of them 0 or 1.`);
    last = { codes, formats: types.map((type, at) => (isBinaryAt(codes, at) ? binaryFormatOf : textFormatOf)(type)) };
    return last.formats;
  };
}
