/**
 * The input for encoding a message of type T: every field is optional at all levels (omitted fields get their
 * defaults), arrays are read-only, and bytes may also be a list of buffers. The list may contain `External` bytes,
 * which are not in memory, such as the ranges of a file.
 */
export type Encodable<T, External = never> = T extends Buffer
  ? Buffer | readonly (Buffer | External)[]
  : T extends readonly (infer Element)[]
    ? readonly Encodable<Element, External>[]
    : T extends object
      ? { readonly [Field in keyof T]?: Encodable<T[Field], External> | undefined }
      : T;
