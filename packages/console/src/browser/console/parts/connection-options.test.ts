/** The options for the connection in the commands of the page. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { connectionOptions } from "./connection-options.ts";

type Info = Parameters<typeof connectionOptions>[1];

const open: Info = {
  bootstrapServers: "kafka:9094",
  isReadOnly: false,
  userName: null,
  loginFile: null,
  commandPrefix: "samsa",
  isOfNode: false,
  isSuperUser: false,
  certificateLogin: null,
  hasSchemas: true,
  registryAddress: "http://registry:8081",
  sqlAddress: null,
  connectAddress: "http://worker:8083",
  tablesAddress: "http://catalog:8181",
};
const optionsOf = (command: string, info: Partial<Info> = {}, isForAdministrator = false): string =>
  connectionOptions(command.split(" "), { ...open, ...info }, isForAdministrator).join(" ");

test("a command gets the address of the server that it talks to", () => {
  assert.equal(optionsOf("topics delete a"), "--bootstrap-server kafka:9094");
  assert.equal(optionsOf("topics delete a", { bootstrapServers: "localhost:9092" }), "");
  assert.equal(optionsOf("schemas level a NONE"), "--registry http://registry:8081");
  assert.equal(optionsOf("tables rebuild a", { userName: "anna" }), "--url http://catalog:8181 --user anna");
  assert.equal(optionsOf("topics alter a --table"), "--tables-url http://catalog:8181 --bootstrap-server kafka:9094");
  assert.equal(optionsOf("connect stop a", { isOfNode: true }), "--bootstrap-server kafka:9094");
});

test("the administrator's certificate goes with its listener, and another user's file with that for passwords", () => {
  const certificateLogin = { bootstrapServers: "kafka:9092", file: "/secure/client.properties" };
  const secured = { isOfNode: true, certificateLogin, userName: "shop" };
  const ofAdministrator = "--bootstrap-server kafka:9092 --command-config /secure/client.properties";
  assert.equal(optionsOf("topics", secured), "--bootstrap-server kafka:9094 --command-config shop.properties");
  assert.equal(optionsOf("topics", { ...secured, isSuperUser: true }), ofAdministrator);
  assert.equal(optionsOf("acls add", secured, true), ofAdministrator);
});
