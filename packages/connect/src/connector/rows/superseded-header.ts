/** Recognizes a record that lacks large values, and that a later record deletes. */
import { supersededHeaderName } from "@samsa/values";

/** Row sinks do not report the values that such a record lacks. A task reports it if its transforms may keep the row. */
export const hasSupersededHeader = (record: { readonly headers: readonly { readonly key: string }[] }): boolean =>
  record.headers.some(({ key }) => key === supersededHeaderName);
