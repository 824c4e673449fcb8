/** The URL of an application has its password, so it must not reach a page. */

export function applicationOptions(): never {
  throw new TypeError("applicationOptions is only for servers.");
}
