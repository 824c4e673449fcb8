/** `--add-scram` creates the same record as Kafka's tool, and its errors contain no secrets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { parseScramUserRecord } from "./scram-users.ts";

const { random } = createSimulation({ seed: 1 }).world("node");

test("--add-scram accepts a password or a salted password, and matches the example of RFC 7677", () => {
  const salt = "W22ZaJ0SNY7soEsUEjb6gQ==";
  const storedKey = "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=";
  const byPassword = parseScramUserRecord(
    `SCRAM-SHA-256=[name=user,password="pencil",salt=${salt},iterations=4096]`,
    random,
  );
  assert.equal(byPassword.type, "UserScramCredentialRecord");
  assert(byPassword.type === "UserScramCredentialRecord");
  assert.equal(byPassword.message.storedKey.toString("base64"), storedKey);
  const salted = "xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=";
  assert.deepEqual(
    parseScramUserRecord(`SCRAM-SHA-256=[name=user,saltedpassword=${salted},salt=${salt}]`, random),
    byPassword,
  );
});

test("an invalid --add-scram value is reported without its secret", () => {
  const wrong = [
    "secret",
    "SCRAM-SHA-1=[name=a,password=secret]",
    "SCRAM-SHA-256=[password=secret]",
    "SCRAM-SHA-256=[name=a,saltedpassword=secret]",
    "SCRAM-SHA-256=[name=a,password=a,secret]",
    "SCRAM-SHA-256=[name=a,password=a,secret=a]",
    "SCRAM-SHA-256=[name=a,password=secret,salt=!secret]",
    "SCRAM-SHA-512=[name=a,password=secret,iterations=4095]",
  ];
  for (const text of wrong)
    assert.throws(
      () => parseScramUserRecord(text, random),
      (error) => String(error).startsWith("StartError: ") && !String(error).includes("secret"),
      text,
    );
});
