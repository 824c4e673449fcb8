/**
 * `storage format --add-scram`: the initial users of a new cluster, so that brokers can log in to each other with SCRAM
 * from the first start. The format is that of Kafka's tool: `SCRAM-SHA-256=[name=shop,password=secret]`.
 *
 * Invariant: no error contains a password or a salt.
 */
import assert from "node:assert";
import { pbkdf2Sync } from "node:crypto";
import { StartError } from "@samsa/commands/calling";
import type { Random } from "@samsa/env";
import { deriveScramKeys, type MetadataRecord, scramHashes, scramIterationRange } from "@samsa/metadata";

const saltBytes = 24;
const known: readonly string[] = ["name", "password", "saltedpassword", "salt", "iterations"];

/** Throws `StartError`. */
export function parseScramUserRecord(text: string, random: Random): MetadataRecord {
  const [, name = "", inside] = /^\s*([^=]*)=\[(.*)\]\s*$/s.exec(text) ?? [];
  if (inside === undefined) throw new StartError("--add-scram: expected SCRAM-SHA-256=[name=USER,password=PASSWORD].");
  const [mechanism, hash] = [...scramHashes].find(([, each]) => each.name === name) ?? [];
  if (mechanism === undefined || hash === undefined)
    throw new StartError(`--add-scram: mechanism ${name} is not supported; expected SCRAM-SHA-256 or SCRAM-SHA-512.`);
  const parts = new Map(inside.split(",").map(partOf));
  const unknown = [...parts.keys()].filter((key) => !known.includes(key));
  if (unknown.length > 0)
    throw new StartError(`--add-scram accepts ${known.join(", ")}; found ${unknown.length} unknown keys.`);
  const user = parts.get("name");
  if (user === undefined || user === "") throw new StartError("You must supply 'name' to add-scram");
  const iterations = Number(parts.get("iterations") ?? scramIterationRange.min);
  if (!(Number.isInteger(iterations) && iterations >= scramIterationRange.min && iterations <= scramIterationRange.max))
    throw new StartError(
      `--add-scram: iterations must be a whole number from ${scramIterationRange.min} to ${scramIterationRange.max}.`,
    );
  const givenSalt = parts.get("salt");
  const salt = givenSalt === undefined ? random.bytes(saltBytes) : bytesOf("salt", givenSalt);
  const password = parts.get("password");
  const salted = parts.get("saltedpassword");
  if (password === undefined && (salted === undefined || givenSalt === undefined))
    throw new StartError("You must supply 'password', or 'saltedpassword' with its 'salt', to add-scram");
  const saltedPassword =
    password === undefined
      ? bytesOf("saltedpassword", salted ?? "")
      : pbkdf2Sync(password, salt, iterations, hash.bytes, hash.digest);
  const message = { name: user, mechanism, salt, ...deriveScramKeys(hash, saltedPassword), iterations };
  return { type: "UserScramCredentialRecord", version: 0, message };
}

export interface ScramLogin {
  readonly mechanism: string;
  readonly username: string;
  readonly password: string;
}

/** `mechanism` must be supported. */
export function scramUserRecordForLogin({ mechanism, username, password }: ScramLogin, random: Random): MetadataRecord {
  const [code, hash] = [...scramHashes].find(([, { name }]) => name === mechanism) ?? [];
  assert(code !== undefined && hash !== undefined, `${mechanism} is not a SCRAM mechanism`);
  const salt = random.bytes(saltBytes);
  const iterations = scramIterationRange.min;
  const saltedPassword = pbkdf2Sync(password, salt, iterations, hash.bytes, hash.digest);
  const message = { name: username, mechanism: code, salt, ...deriveScramKeys(hash, saltedPassword), iterations };
  return { type: "UserScramCredentialRecord", version: 0, message };
}

function partOf(part: string): [string, string] {
  const equals = part.indexOf("=");
  if (equals < 0) throw new StartError("--add-scram: expected comma-separated name=value pairs.");
  const value = part.slice(equals + 1);
  return [part.slice(0, equals), /^".*"$/s.test(value) && value.length > 1 ? value.slice(1, -1) : value];
}

function bytesOf(name: string, text: string): Buffer {
  const bytes = Buffer.from(text, "base64");
  const isWhole = text !== "" && bytes.toString("base64").replace(/=+$/, "") === text.replace(/=+$/, "");
  if (!isWhole) throw new StartError(`--add-scram: ${name} must be base64.`);
  return bytes;
}
