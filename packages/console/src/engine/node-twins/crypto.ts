/**
 * `node:crypto` for the browser bundle. It is only needed for authentication and TLS, which the simulated cluster does
 * not use.
 */
function absent(): never {
  throw new Error("The simulated cluster does not support authentication or TLS.");
}

export const createDecipheriv: () => never = absent;
export const createHash: () => never = absent;
export const createHmac: () => never = absent;
export const createPrivateKey: () => never = absent;
export const pbkdf2: () => never = absent;
export const pbkdf2Sync: () => never = absent;
export const randomBytes: () => never = absent;
export { webcrypto } from "../../../../env/src/page/node/crypto.ts";
export const timingSafeEqual: () => never = absent;

export class X509Certificate {
  constructor() {
    absent();
  }
}
