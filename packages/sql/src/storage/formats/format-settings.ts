/** The format of a source's keys or values, with the options that its WITH properties give. */
import type { RegistrySubject } from "./registry/subject.ts";
import type { FormatName } from "./row-format.ts";
import type { ProtobufNullRepresentation } from "./typed/generated-schema.ts";

export interface FormatSettings {
  readonly name: FormatName;
  /** The delimiter of DELIMITED; a comma by default. */
  readonly delimiter?: string;
  /** Whether a single value column is wrapped in an object or a record; true by default. */
  readonly isWrapped?: boolean;
  /** The spelling of the fields that JSON is written with; see `language/sources/field-names.ts`. */
  readonly fieldNames?: readonly string[];
  /** The schema that is written, instead of the newest one of the subject. */
  readonly schemaId?: number | undefined;
  /** The name of the Avro record or the Protobuf message. */
  readonly fullName?: string | undefined;
  readonly nullable?: ProtobufNullRepresentation | undefined;
  /** Set if the schemas are in a registry. */
  readonly schemas?: RegistrySubject;
}
